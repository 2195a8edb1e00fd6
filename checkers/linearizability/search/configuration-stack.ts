import { growArray, getRowStride } from './configuration.ts';

/** A stack of configurations with their levels. */
export interface ConfigurationStack {
  readonly height: number;
  bytes(): number;
  readonly rows: Int32Array;
  levelAt(index: number): number;
  push(from: Int32Array, at: number, level: number): void;
  /** Removes the top configuration, copies it into a row, and returns its level. */
  pop(row: Int32Array): number;
  clear(): void;
}

/** Creates a growable stack of search configurations (partial linearizations) in a typed array. */
export function createConfigurationStack(words: number): ConfigurationStack {
  const stride = getRowStride(words);
  let levels = new Int32Array(16);
  const self = {
    height: 0,
    rows: new Int32Array(16 * stride),
    bytes(): number {
      return levels.byteLength + self.rows.byteLength;
    },
    levelAt: (index: number): number => levels[index] as number,
    push(from: Int32Array, at: number, level: number): void {
      if (self.height === levels.length) {
        levels = growArray(levels, self.height + 1);
        self.rows = growArray(self.rows, levels.length * stride);
      }
      const { rows } = self;
      const start = self.height * stride;
      for (let field = 0; field < stride; field++) rows[start + field] = from[at + field] as number;
      levels[self.height++] = level;
    },
    pop(row: Int32Array): number {
      const start = --self.height * stride;
      for (let field = 0; field < stride; field++) row[field] = self.rows[start + field] as number;
      return levels[self.height] as number;
    },
    clear(): void {
      self.height = 0;
    },
  };
  return self;
}
