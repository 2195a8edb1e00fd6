import type { Json } from '../../core/json.ts';
import { sameValue, valueKey } from '../models/value.ts';
import { createInt32Column, createUint32Column } from './column.ts';
import type { MicroValues } from './transaction.ts';

/**
 * A sequence of elements observed for one key. Every read is a prefix of one of its key's
 * sequences, so only its length is stored. A correct history has one sequence per key: the longest
 * read.
 */
export interface ElementSequence {
  readonly key: number;
  /** The numbers of the elements, in their order. */
  readonly elements: readonly number[];
}

/**
 * All lists of a history. `microValue` holds read and element numbers. A read that follows the
 * transaction's appends has two parts: other transactions' elements, then its own.
 */
export interface Lists {
  readonly sequences: readonly ElementSequence[];
  /** For each key, the numbers of its sequences. */
  readonly sequencesOf: readonly (readonly number[])[];
  /** For each read, its sequence; -1 for a read of nothing. */
  readonly readSequence: Int32Array;
  /** For each read, the number of elements, without the own ones at the end. */
  readonly readLength: Uint32Array;
  /**
   * For each read, the number of own elements at the end: all that were appended to the key so far, or
   * none.
   */
  readonly readOwn: Uint32Array;
  readonly elements: number;
  readonly valueOf: (element: number) => Json;
}

export interface ListValues extends MicroValues {
  readonly finish: () => Lists;
}

/**
 * A list is compared with this many sequences before it starts a new one. Only a broken history has
 * more.
 */
const maxSequencesTried = 8;

interface MutableSequence {
  readonly number: number;
  readonly key: number;
  readonly list: Json[];
}

/**
 * Creates a table that interns the elements and lists of a list-append history. Each list is
 * compared with the longest one that it may continue or repeat, and then dropped, so memory grows
 * with what was appended, not with what was read.
 */
export function createListValues(): ListValues {
  const elements = createElements();
  const sequences: MutableSequence[] = [];
  const perKey: MutableSequence[][] = [];
  const readSequence = createInt32Column();
  const readLength = createUint32Column();
  const readOwn = createUint32Column();
  const own = new Map<number, Json[]>();
  const sequenceOf = (key: number, list: readonly Json[], length: number): number => {
    const known = (perKey[key] ??= []);
    const tried = Math.max(0, known.length - maxSequencesTried);
    for (let at = known.length - 1; at >= tried; at--) {
      const sequence = known[at];
      if (sequence !== undefined && extendIfCompatible(sequence.list, list, length))
        return sequence.number;
    }
    const sequence = { number: sequences.length, key, list: list.slice(0, length) };
    known.push(sequence);
    return sequences.push(sequence) - 1;
  };
  return {
    allowed: ['r', 'append'],
    begin: () => own.clear(),
    written(key, value) {
      const before = own.get(key);
      if (before === undefined) own.set(key, [value]);
      else before.push(value);
      return elements.of(key, value);
    },
    read(key, value) {
      if (value !== null && !Array.isArray(value)) return null;
      const list = (value ?? []) as readonly Json[];
      const tail = own.get(key) ?? [];
      const parted = endsWith(list, tail) ? tail.length : 0;
      const length = list.length - parted;
      readSequence.push(length === 0 ? -1 : sequenceOf(key, list, length));
      readLength.push(length);
      readOwn.push(parted);
      return readLength.length() - 1;
    },
    finish: () => ({
      sequences: sequences.map(({ key, list }) => ({
        key,
        elements: list.map((value) => elements.of(key, value)),
      })),
      sequencesOf: perKey.map((own) => own.map(({ number }) => number)),
      readSequence: readSequence.values(),
      readLength: readLength.values(),
      readOwn: readOwn.values(),
      elements: elements.count(),
      valueOf: elements.valueOf,
    }),
  };
}

/**
 * Returns whether one list is a prefix of the other, and extends `sequence` if `list` is longer.
 */
function extendIfCompatible(sequence: Json[], list: readonly Json[], length: number): boolean {
  const common = Math.min(sequence.length, length);
  for (let at = 0; at < common; at++) {
    if (!isSame(sequence[at] ?? null, list[at] ?? null)) return false;
  }
  for (let at = common; at < length; at++) sequence.push(list[at] ?? null);
  return true;
}

function endsWith(list: readonly Json[], tail: readonly Json[]): boolean {
  const start = list.length - tail.length;
  return start >= 0 && tail.every((value, at) => isSame(value, list[start + at] ?? null));
}

const isSame = (one: Json, other: Json): boolean => one === other || sameValue(one, other);

/** An element is a value of a key. */
function createElements(): {
  of: (key: number, value: Json) => number;
  count: () => number;
  valueOf: (element: number) => Json;
} {
  const numbers: Map<string | number, number>[] = [];
  const values: Json[] = [];
  return {
    of(key, value) {
      const own = (numbers[key] ??= new Map());
      const name = valueKey(value);
      const known = own.get(name);
      if (known !== undefined) return known;
      const element = values.push(value) - 1;
      own.set(name, element);
      return element;
    },
    count: () => values.length,
    valueOf: (element) => values[element] ?? null,
  };
}
