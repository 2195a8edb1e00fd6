// Sends the numbers of a workload as texts of many sizes, and turns them back into numbers. Storage
// engines treat long values differently, but checkers and stories need only to tell values apart.
import type { Key, Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { System } from '../../core/system/system.ts';
import { translateOperations } from '../../core/workload/translate-operations.ts';

/** Returns the length of the text that stands for a number, or undefined to send the number itself. */
export type ChooseLength = (number: number) => number | undefined;

/**
 * Each number gets one of the sizes, or stays a number. Its text has between half of that size and
 * all of it. The choice does not depend on the seed, so a replay with another seed sends the same bytes.
 */
export function drawLengths(sizes: readonly number[]): ChooseLength {
  return (number) => {
    const rng = rngOf(number, 'length');
    const size = rng.pick([undefined, ...sizes]);
    return size && rng.int(Math.ceil(size / 2), size);
  };
}

/** Makes the `read`, `write` and `cas` of a system's clients carry texts. The result serves one run. */
export function withLongValues(system: System, chooseLength: ChooseLength): System {
  const { driver } = system;
  const values = new LongValues(chooseLength);
  const connect = translateOperations(driver, async (client, op) => {
    const key = driver.ignoresKeys?.(['read', 'write']) === true ? undefined : op.key;
    const outcome = await client.invoke({ ...op, value: values.encodeArgument(op, key) });
    if (op.op === 'read') return values.decodeRead(outcome, key);
    return outcome.phase === 'ok' ? { ...outcome, value: op.value } : outcome;
  });
  return { ...system, driver: { ...driver, connect } };
}

/**
 * A text begins with a letter, so that what is left of it cannot pass for another number. The number is a
 * word of its own, by which stories find the value in files and messages.
 */
const header = /v-(\d{1,15})-/;
const maxQuotedLength = 20;

class LongValues {
  readonly #chooseLength: ChooseLength;
  /** An empty text names no number, so only one number of each key can become one. */
  readonly #emptyValues = new Map<Key | undefined, number>();

  constructor(chooseLength: ChooseLength) {
    this.#chooseLength = chooseLength;
  }

  encodeArgument({ op, value }: Op, key: Key | undefined): Json {
    if (op === 'cas') return (value as readonly Json[]).map((each) => this.#encode(each, key));
    return op === 'write' ? this.#encode(value, key) : value;
  }

  /** A damaged text becomes its description, which no client wrote and every checker therefore rejects. */
  decodeRead(outcome: Outcome, key: Key | undefined): Outcome {
    const text = outcome.phase === 'ok' ? outcome.value : outcome.unparsedResult;
    if (typeof text !== 'string') return outcome;
    const value =
      text === '' ? this.#emptyValues.get(key) : this.#decode(text, outcome.phase === 'ok');
    if (value !== undefined)
      return { phase: 'ok', value, ...(outcome.raw && { raw: outcome.raw }) };
    // What the client did not understand may be an error message, unless it has the start of a value.
    if (outcome.phase !== 'ok' || text.length <= maxQuotedLength) return outcome;
    return { ...outcome, value: `${text.length} foreign bytes: ${text.slice(0, maxQuotedLength)}` };
  }

  #encode(value: Json, key: Key | undefined): Json {
    if (typeof value !== 'number') return value;
    const length = this.#chooseLength(value);
    if (length !== 0) return createText(value, length) ?? value;
    if (!this.#emptyValues.has(key)) this.#emptyValues.set(key, value);
    return this.#emptyValues.get(key) === value ? '' : value;
  }

  #decode(text: string, isParsed: boolean): number | string | undefined {
    const match = header.exec(text);
    const number = Number(match?.[1]);
    const written = match && createText(number, this.#chooseLength(number));
    if (!written) return undefined;
    if (text === written) return number;
    const found = text.slice(match.index);
    if (found.startsWith(written))
      return isParsed ? `${number} with other bytes around it` : undefined;
    if (written.startsWith(found))
      return `${number} cut to ${found.length} of ${written.length} bytes`;
    let intact = 0;
    while (found[intact] === written[intact]) intact++;
    return `${number} changed after ${intact} of ${written.length} bytes`;
  }
}

/** Returns undefined if the length is too small to hold the number. */
function createText(number: number, length = 0): string | undefined {
  const start = `v-${number}-`;
  if (length < start.length || !header.test(start)) return undefined;
  const offset = rngOf(number, 'offset').int(0, fillerLength - 1);
  const filler = getFiller().repeat(1 + Math.ceil(length / fillerLength));
  return start + filler.slice(offset, offset + length - start.length);
}

const fillerLength = 2 ** 16;
let filler: string | undefined;

/** Random hexadecimal digits need no escaping, resist compression, and spell no word of an error message. */
function getFiller(): string {
  if (filler !== undefined) return filler;
  // Only a thread's first run gets here, so this must not count among the random draws of a run.
  let state = 1;
  const digits = Array.from({ length: fillerLength }, () => {
    state = Math.imul(state, 1_664_525) + 1_013_904_223;
    return (state >>> 28).toString(16);
  });
  filler = digits.join('');
  return filler;
}
