/*
 * Learns what differs between repetitions that should be alike, and masks only that. `explore` repeats
 * an order of requests, and the workload `api` a read or a sequence.
 *
 * A field is first compared exactly. If it varies, it is compared in part: a text or the keys of an
 * object by their constant words and the number of the others, and a time by its distance from the
 * run. Only if that varies too is the whole value masked.
 */
import { subtract } from '../core/collections/arrays.ts';

/** The value of a field in one run. */
export interface Sample {
  readonly id: string;
  readonly value: string | null;
  /** Absent if it must not define what is constant. */
  readonly raw?: string | undefined;
}

/** The times of the wall clock that a program may have taken for the present. */
export interface Present {
  readonly startMs: number;
  readonly nowMs: number;
}

interface Pattern {
  readonly constants: ReadonlySet<string>;
  /** The distances that times have had from their runs. */
  readonly offsetsMs: number[];
}

export const generated = '*';
/** A stored time may be rounded. */
const roundingMs = 1000;
/** A case takes less time than this. */
const minuteMs = 60_000;
const word = /2\d{3}-\d\d-\d\d[T ]\d\d:[\d:.+Z-]+|[\p{L}\d_$+./\\%-]+/gu;

export class Noise {
  /** The fields that vary. Those without a pattern are masked whole. */
  readonly #fields = new Map<string, Pattern | null>();

  /** `list` returns the fields of a run, as they are masked so far. */
  static learn<Run>(
    repetitions: readonly (readonly Run[])[],
    list: (run: Run, noise: Noise) => readonly Sample[],
  ): Noise {
    const noise = new Noise();
    const repeated = repetitions.filter(({ length }) => length > 1);
    // Each round masks more of some field, and a field has only two steps.
    for (;;) {
      const orders = repeated.map((runs) => runs.map((run) => list(run, noise)));
      const varying = orders
        .flatMap((runs) => listVarying(runs, ({ id, value }) => `${id} ${value}`))
        .flatMap(({ id }) => (noise.hidesAll(id) ? [] : id));
      if (varying.length === 0) return noise;
      for (const id of new Set(varying))
        noise.#fields.set(id, noise.has(id) ? null : findPattern(id, orders));
    }
  }

  has(id: string): boolean {
    return this.#fields.has(id);
  }

  hidesAll(id: string): boolean {
    return this.#fields.get(id) === null;
  }

  /** Whether a field mixes constant and generated words. Those of an order are known once it is repeated. */
  hasConstants(): boolean {
    return [...this.#fields.values()].some(
      (pattern) => pattern !== null && pattern.constants.size > 0,
    );
  }

  /** Returns noise that masks the same fields whole. */
  coarsen(): Noise {
    const noise = new Noise();
    for (const id of this.#fields.keys()) noise.#fields.set(id, null);
    return noise;
  }

  /** Masks a value or a key of a field. */
  mask(id: string, text: string, present: Present): string {
    const pattern = this.#fields.get(id);
    if (pattern === undefined) return text;
    if (pattern === null) return generated;
    return text.replaceAll(word, (each) => {
      if (isCurrentTime(each, present)) return generated;
      if (pattern.constants.has(each)) return each;
      const [timeMs] = parseTime(each);
      return timeMs === undefined ? generated : formatOffset(timeMs - present.nowMs, pattern);
    });
  }
}

function listVarying<Item>(
  [first = [], ...others]: readonly (readonly Item[])[],
  identify: (item: Item) => string,
): readonly Item[] {
  return others.flatMap((other) => [
    ...subtract(other, first, identify),
    ...subtract(first, other, identify),
  ]);
}

function findPattern(
  id: string,
  orders: readonly (readonly (readonly Sample[])[])[],
): Pattern | null {
  const values = orders.map((runs) =>
    runs.map((samples) => samples.flatMap((each) => (each.id === id ? (each.raw ?? []) : []))),
  );
  // A number has no parts, and one such as a duration repeats itself by chance.
  const isNumber = (text: string): boolean =>
    /^-?[\d.]+$/.test(text) && parseTime(text).length === 0;
  if (values.flat(2).every(isNumber)) return null;
  const words = values.map((runs) => runs.map((texts) => texts.join().match(word) ?? []));
  const varying = new Set(words.flatMap((runs) => listVarying(runs, String)));
  return { constants: new Set(words.flat(2)).difference(varying), offsetsMs: [] };
}

/** Rounding alone would separate two close times, so each takes the first offset that is close to it. */
function formatOffset(offsetMs: number, { offsetsMs }: Pattern): string {
  const close = offsetsMs.find((each) => Math.abs(each - offsetMs) < minuteMs);
  if (close === undefined) offsetsMs.push(offsetMs);
  const minutes = Math.round((close ?? offsetMs) / minuteMs);
  const minutesPerDay = 24 * 60;
  const amount = minutes % minutesPerDay === 0 ? `${minutes / minutesPerDay}d` : `${minutes}m`;
  return `now${minutes < 0 ? '' : '+'}${amount}`;
}

/** Lists what a value means as a time: in Unix time of any unit, or as text in local time and in UTC. */
export function parseTime(value: unknown): readonly number[] {
  const text = typeof value === 'number' ? String(value) : value;
  if (typeof text !== 'string') return [];
  if (/^[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?$/.test(text)) return [1000 * Number(text.slice(0, 10))];
  if (!/^2\d{3}-\d\d-\d\d[T ]\d\d:/.test(text)) return [];
  return [Date.parse(text), Date.parse(`${text}Z`)].filter(Number.isFinite);
}

export function isCurrentTime(value: unknown, { startMs, nowMs }: Present): boolean {
  return parseTime(value).some(
    (timeMs) => timeMs > startMs - roundingMs && timeMs < nowMs + roundingMs,
  );
}

/** Whether a time has moved no further than the clock, as the renewed expiry of a session does. */
export function isRenewed(before: unknown, after: unknown, { startMs, nowMs }: Present): boolean {
  const movedMs = (parseTime(after)[0] ?? NaN) - (parseTime(before)[0] ?? NaN);
  return Math.abs(movedMs) <= nowMs - startMs + roundingMs;
}
