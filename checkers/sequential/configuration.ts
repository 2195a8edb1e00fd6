import type { Program } from './program.ts';

/**
 * A search state in one array: each session's progress, the indeterminate operations used, and each
 * partition's state. Two orders with the same configuration have the same continuations.
 */
export type Configuration = Int32Array;

/** The layout of a configuration's fields. */
export interface ConfigurationLayout {
  readonly size: number;
  readonly states: number;
  partOf(operation: number): number;
  used(configuration: Configuration, crashed: number): boolean;
  advance(configuration: Configuration, operation: number): void;
}

/**
 * Computes the offsets and accessors for the integer array that encodes a search state: the
 * progress of each process, the indeterminate operations used so far, and the model state of each
 * key.
 */
export function createLayout({
  sessions,
  crashed,
  parts,
  operations,
}: Program): ConfigurationLayout {
  const used = sessions.length;
  const states = used + Math.ceil(crashed.length / 32);
  const crashedAt = new Map(crashed.map(({ operation }, at) => [operation, at]));
  const sessionOf = new Map(sessions.flatMap((own, at) => own.map((each) => [each, at] as const)));
  return {
    size: states + parts.length,
    states,
    partOf: (operation) => states + (operations[operation]?.part ?? 0),
    used: (configuration, at) => (((configuration[used + (at >> 5)] ?? 0) >>> (at & 31)) & 1) === 1,
    advance(configuration, operation) {
      const at = crashedAt.get(operation);
      const place = at === undefined ? (sessionOf.get(operation) ?? 0) : used + (at >> 5);
      const value = configuration[place] ?? 0;
      configuration[place] = at === undefined ? value + 1 : value | (1 << (at & 31));
    },
  };
}

/** Encodes a configuration as a unique string, with two characters per number. */
export function encodeConfiguration(configuration: Configuration): string {
  // Converts in chunks, because a call takes a limited number of arguments.
  const halves = new Uint16Array(configuration.buffer);
  let name = '';
  for (let from = 0; from < halves.length; from += 8192) {
    name += String.fromCharCode(...halves.subarray(from, from + 8192));
  }
  return name;
}
