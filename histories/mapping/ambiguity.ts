import type { CheckerOptions } from '../../checkers/index.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { type Mapping, formatValue, mergeMappings } from './mapping.ts';

/** A way to understand a history, as the flags that select it. */
export interface Reading extends Pick<Mapping, 'fields' | 'values' | 'ignore'> {
  readonly sort?: 'time' | 'no';
  readonly rename?: readonly string[];
  readonly results?: readonly string[];
  readonly firstValues?: 'unknown';
  readonly nilReads?: 'unknown';
  readonly checker?: string;
  readonly model?: string;
  readonly options?: CheckerOptions;
  /** Changes that no flag expresses. The user makes them in a mapping function. */
  readonly conversions?: readonly ((event: OpEvent) => OpEvent)[];
}

export interface Answer {
  /** For example, `if so`. */
  readonly condition: string;
  readonly reading: Reading;
}

/** A question that neither the file nor the user has answered. It is asked only if the verdict depends on it. */
export interface Ambiguity {
  readonly question: string;
  /** States the answer that was assumed. */
  readonly assumed: Reading;
  readonly alternatives: readonly [Answer, ...Answer[]];
  /** The verdict that an alternative could overturn. */
  readonly threatens: 'valid' | 'invalid' | 'either';
  /**
   * - `dominant`: if any answer overturns the verdict, the first alternative does, whatever the other
   *   questions' answers are. So any number of these questions cost one check.
   * - `independent`: each alternative is checked in each combination with the other questions.
   * - `exclusive`: the alternative gives all values another meaning, so it is checked first, and without the other answers.
   * - `unlikely`: the file gives no reason for the alternative, so it can only become a hint.
   */
  readonly kind: 'dominant' | 'independent' | 'exclusive' | 'unlikely';
}

/** The alternatives of a question whose assumed answer is no. */
export function ifSo(reading: Reading): Ambiguity['alternatives'] {
  return [{ condition: 'if so', reading }];
}

/** The reading that gives one value of a field a meaning. */
export function translate(field: string, value: Json | undefined, meaning: string): Reading {
  return { values: { [field]: { [formatValue(value)]: meaning } } };
}

export function mergeReadings(base: Reading, added: Reading): Reading {
  const { fields, values, ignore } = mergeMappings(base, added);
  return {
    ...base,
    ...added,
    fields,
    values,
    ignore,
    rename: [...(base.rename ?? []), ...(added.rename ?? [])],
    results: [...(base.results ?? []), ...(added.results ?? [])],
    options: { ...base.options, ...added.options },
    conversions: [...(base.conversions ?? []), ...(added.conversions ?? [])],
  };
}
