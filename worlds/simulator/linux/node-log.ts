import { StringDecoder } from 'node:string_decoder';
import type { Simulation } from '../virtual-time.ts';

const maxLength = 64 << 20;
const tailLength = 1 << 20;

/** The output of a node's processes. Each line begins with the virtual time. */
export class NodeLog {
  readonly #time: Simulation;
  readonly #decoder = new StringDecoder();
  #text = '';
  #droppedLength = 0;
  #isAtLineStart = true;

  constructor(time: Simulation) {
    this.#time = time;
  }

  write(bytes: Uint8Array): void {
    const text = this.#decoder.write(bytes);
    if (text === '') return;
    const label = `${(this.#time.nowNs() / 1e9).toFixed(6)} | `;
    this.#text += (this.#isAtLineStart ? label : '') + text.replaceAll(/\n(?!$)/g, `\n${label}`);
    this.#isAtLineStart = text.endsWith('\n');
    if (this.#text.length <= maxLength) return;
    this.#droppedLength += this.#text.length - tailLength;
    this.#text = this.#text.slice(-tailLength);
  }

  /** Adds a line of dtest's own. */
  note(message: string): void {
    this.write(Buffer.from(`${this.#isAtLineStart ? '' : '\n'}[dtest] ${message}\n`));
  }

  getPosition(): number {
    return this.#droppedLength + this.#text.length;
  }

  /** Returns the end of what was written between two positions. */
  getTail(from = 0, to = Infinity): string {
    const toIndex = (position: number): number => Math.max(0, position - this.#droppedLength);
    return this.#text.slice(toIndex(from), toIndex(to)).slice(-tailLength);
  }

  /** Yields the text, and then throws if a part of it was dropped. */
  *read(): Generator<string> {
    yield this.#text;
    if (this.#droppedLength > 0)
      throw new Error(`it has more than ${maxLength >> 20} MB; make the program log less`);
  }
}

/** Puts the labels of a log on the clock of the run, which starts later than that of the simulation. */
export function shiftLabels(log: string, originNs: number): string {
  return log.replaceAll(/^\d+\.\d{6}(?= )/gm, (seconds) =>
    (Number(seconds) - originNs / 1e9).toFixed(6),
  );
}
