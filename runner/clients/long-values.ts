// Sends the numbers of a workload as texts of many sizes, and turns them back into numbers. Storage
// engines treat long values differently, but checkers and stories need only to tell values apart.
import { type Key, type Outcome, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { longTextHeader } from '../../core/history/long-text.ts';
import type { Json } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { System } from '../../core/system/system.ts';
import { translateOperations } from '../../core/workload/translate-operations.ts';
import { type ValueUse, hasReadValues, listReadNumbers, mapWrittenValues } from './value-places.ts';

/** Returns the length of the text that stands for a number, or undefined to send the number itself. */
export type ChooseLength = (number: number) => number | undefined;

/** Each read of a collection returns every element, so that many long ones would make a run very slow. */
const elementsPerText = 16;

/**
 * Each number gets one of the sizes, or stays a number. Its text has between half of that size and
 * all of it. The choice does not depend on the seed, so a replay with another seed sends the same bytes.
 */
export function drawLengths(sizes: readonly number[], workload: ValueUse = {}): ChooseLength {
  return (number) => drawText(number, sizes, workload)?.length;
}

function drawText(
  number: number,
  sizes: readonly number[],
  workload: ValueUse,
): Readonly<Record<'size' | 'length', number>> | undefined {
  if (workload.values === 'elements' && number % elementsPerText !== 0) return undefined;
  const rng = rngOf(number, 'length');
  const size = rng.pick([undefined, ...sizes]);
  return size === undefined ? size : { size, length: size && rng.int(Math.ceil(size / 2), size) };
}

/** Lists the sizes of which a read has returned an intact text, in a run that drew its lengths from `sizes`. */
export function listReturnedSizes(
  history: History,
  sizes: readonly number[],
  workload: ValueUse,
): ReadonlySet<number> {
  const values = new LongValues(drawLengths(sizes, workload));
  const returned = new Set<number>();
  const isEmpty = (value: Json): boolean =>
    typeof value === 'number' && drawText(value, sizes, workload)?.size === 0;
  for (const event of history.events()) {
    if (returned.size === sizes.length) break;
    if (isFaultEvent(event)) continue;
    const { op, key, phase, value } = event;
    // Which number became the empty text of a key depends on the writes before it.
    if (phase === 'invoke' && sizes.includes(0) && !returned.has(0))
      mapWrittenValues(
        event,
        (each) => (isEmpty(each) ? values.encode(each, key) : each),
        workload,
      );
    for (const number of phase === 'ok' ? listReadNumbers(op, value, workload) : []) {
      const { size } = drawText(number, sizes, workload) ?? {};
      if (size === undefined || returned.has(size)) continue;
      if (typeof values.encode(number, key) === 'string') returned.add(size);
    }
  }
  return returned;
}

/** Makes a system's clients write texts, and read them as numbers. The result serves one run. */
export function withLongValues(
  { system, workload }: { readonly system: System; readonly workload?: ValueUse },
  chooseLength: ChooseLength,
  onDamage?: () => void,
): System {
  const { driver } = system;
  const values = new LongValues(chooseLength, onDamage);
  const connect = translateOperations(driver, async (client, op) => {
    const key = driver.ignoresKeys?.(['read', 'write']) === true ? undefined : op.key;
    const value = mapWrittenValues(op, (each) => values.encode(each, key), workload);
    const outcome = await client.invoke({ ...op, value });
    if (hasReadValues(op.op, workload)) return values.decodeResult(outcome, key);
    return outcome.phase === 'ok' && value !== op.value ? { ...outcome, value: op.value } : outcome;
  });
  return { ...system, driver: { ...driver, connect } };
}

const maxQuotedLength = 20;

class LongValues {
  readonly #chooseLength: ChooseLength;
  /** An empty text names no number, so only one number of each key can become one. */
  readonly #emptyValues = new Map<Key | undefined, number>();

  readonly #onDamage: (() => void) | undefined;

  constructor(chooseLength: ChooseLength, onDamage?: () => void) {
    this.#chooseLength = chooseLength;
    this.#onDamage = onDamage;
  }

  /** A damaged text becomes its description, which no client wrote and every checker therefore rejects. */
  decodeResult(outcome: Outcome, key: Key | undefined): Outcome {
    if (outcome.phase === 'ok' && Array.isArray(outcome.value))
      return { ...outcome, value: this.#decodeElements(outcome.value as readonly Json[]) };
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

  encode(value: Json, key: Key | undefined): Json {
    if (typeof value !== 'number') return value;
    const length = this.#chooseLength(value);
    if (length !== 0) return createText(value, length) ?? value;
    if (!this.#emptyValues.has(key)) this.#emptyValues.set(key, value);
    return this.#emptyValues.get(key) === value ? '' : value;
  }

  #decodeElements(elements: readonly Json[]): Json[] {
    return elements.map((each) => {
      if (Array.isArray(each)) return this.#decodeElements(each as readonly Json[]);
      return typeof each === 'string' ? (this.#decode(each, true) ?? each) : each;
    });
  }

  #decode(text: string, isParsed: boolean): number | string | undefined {
    const match = longTextHeader.exec(text);
    const number = Number(match?.[1]);
    const written = match && createText(number, this.#chooseLength(number));
    if (!written) return undefined;
    if (text === written) return number;
    const found = text.slice(match.index);
    if (found.startsWith(written) && !isParsed) return undefined;
    this.#onDamage?.();
    if (found.startsWith(written)) return `${number} with other bytes around it`;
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
  if (length < start.length || !longTextHeader.test(start)) return undefined;
  const offset = rngOf(number, 'offset').int(0, fillerLength - 1);
  return start + getFiller(offset + length).slice(offset, offset + length - start.length);
}

const fillerLength = 2 ** 16;
let longestFiller = '';

/** Returns the filler, repeated to at least this length. V8 slices a string without copying it. */
function getFiller(minLength: number): string {
  if (longestFiller.length < minLength) {
    const unit = longestFiller.slice(0, fillerLength) || createFiller();
    longestFiller = unit.repeat(Math.ceil(minLength / fillerLength));
  }
  return longestFiller;
}

/** Random hexadecimal digits need no escaping, resist compression, and spell no word of an error message. */
function createFiller(): string {
  // Only a thread's first run gets here, so this must not count among the random draws of a run.
  let state = 1;
  const digits = Array.from({ length: fillerLength }, () => {
    state = Math.imul(state, 1_664_525) + 1_013_904_223;
    return (state >>> 28).toString(16);
  });
  return digits.join('');
}
