import { UsageError } from '../../core/failure.ts';
import { type Layout, isCustomLayout } from './layout.ts';

/** What the result of an update can be, as `--results` names it. */
export const resultMeanings = {
  existed: 'whether the key existed',
  previous: 'the previous value',
  new: 'the new value',
  length: 'the new length',
  input: 'the new value, recorded as its input',
  ignored: 'nothing to check',
} as const;

export type ResultMeaning = keyof typeof resultMeanings;

/** By operation, the meanings that the models can check, the likeliest first. */
export const checkableMeanings: ReadonlyMap<string, readonly ResultMeaning[]> = new Map([
  ['delete', ['existed', 'previous']],
  ['append', ['new', 'length', 'previous']],
  ['increment', ['new', 'previous', 'input']],
]);

const blindWrites: readonly string[] = ['put', 'write', 'enqueue', 'push'];

/** Whether `UpdateResults` accounts for the results of an operation. */
export function hasInterpretedResult(op: string, layout: Layout | undefined): boolean {
  return checkableMeanings.has(op) || (isCustomLayout(layout) && blindWrites.includes(op));
}

/** Parses pairs such as `delete=existed`. Throws `UsageError` for a meaning that the operation cannot have. */
export function parseResultMeanings(
  pairs: readonly string[] = [],
): ReadonlyMap<string, ResultMeaning> {
  return new Map(
    pairs.map((pair) => {
      const [op = '', name] = pair.split('=');
      const allowed = [...(checkableMeanings.get(op) ?? []), 'ignored' as const];
      const meaning = allowed.find((each) => each === name);
      const isUpdate = checkableMeanings.has(op) || blindWrites.includes(op);
      if (meaning !== undefined && isUpdate) return [op, meaning];
      const expected = isUpdate
        ? allowed.map((each) => `${op}=${each}`).join(' or ')
        : `one of ${[...checkableMeanings.keys(), ...blindWrites].join(', ')} with a meaning, such as delete=existed`;
      throw new UsageError(`expected --results as ${expected}, got "${pair}"`);
    }),
  );
}
