import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { MappingFunction } from '../mapping/mapping-function.ts';
import { tries } from '../../core/testing/tries.ts';
import type { Verdict } from '../../core/verdict.ts';
import { checkOne } from '../../api/testing/check-text.ts';
import { type RecordedOperation, recordedHistories } from '../../api/testing/recorder-layouts.ts';
import type { CheckOptions } from '../../api/check/check.ts';

type Mistake = (operation: RecordedOperation) => Partial<RecordedOperation>;

/** Checks a history with a mapping that makes a mistake in each record. */
async function checkMapped(
  history: readonly RecordedOperation[],
  mistake: Mistake,
  options: CheckOptions = {},
): Promise<Verdict> {
  const mapping: MappingFunction = (record) => {
    const original = record as unknown as RecordedOperation;
    const { op, key, expected, input, output, outcome, start, end } = {
      ...original,
      ...mistake(original),
    };
    const value = op === 'cas' ? [expected, input] : input;
    return { process: original.start, op, key, input: value, output, outcome, start, end };
  };
  const events = history.map((each) => ({ ...each }));
  return (await checkOne({ ...options, events, mapping })).verdict;
}

const expectStart: Mistake = ({ start }) => ({ expected: start });
const shiftClock: Mistake = ({ start, end, client }) => ({
  start: start + 1e5 * client,
  end: end + 1e5 * client,
});
const nextKey: Readonly<Record<string, string>> = { a: 'b', b: 'c', c: 'a' };

it.each<[string, Mistake, RegExp]>([
  ['the expected value of a cas', expectStart, /cas operations expected .* never written/],
  ['the input of a put', ({ op }) => (op === 'put' ? { input: 1 } : {}), /never written/],
  ['the output', ({ op, end }) => (op === 'get' ? { output: end } : {}), /never written/],
  [
    'every output as null',
    ({ op }) => ({ output: null, op: op === 'cas' ? 'get' : op, input: op === 'put' ? 1 : null }),
    /no get returned a value/,
  ],
  [
    'the key of a get',
    ({ op, key }) => (op === 'get' ? { key: nextKey[key] ?? key } : {}),
    /other keys/,
  ],
  ['the clock of each client', shiftClock, /only later/],
  ['every key as the same', () => ({ key: 'a' }), /valid if record.key is the key/],
])(
  'a mapping that misreads %s does not make a valid history invalid',
  async (_, mistake, cause) => {
    const summaries: string[] = [];
    const property = fc.asyncProperty(recordedHistories, async ({ valid }) => {
      const verdict = await checkMapped(valid, mistake);
      expect(verdict.valid, verdict.summary).not.toBe('invalid');
      summaries.push(verdict.summary);
    });
    await fc.assert(property, { seed: 44, numRuns: tries(20), endOnFailure: true });
    expect(summaries.join('\n')).toMatch(cause);
  },
);

it('keeps the verdict for two corrupt results, for any number of stale ones, and for a named model', async () => {
  const property = fc.asyncProperty(recordedHistories, async ({ valid }) => {
    const reads = valid.filter(({ output }) => output !== null);
    const corrupt = reads.slice(-2).map(({ start }) => start);
    const readFirst: Mistake = ({ key, output }) =>
      output === null ? {} : { output: reads.find((each) => each.key === key)?.output ?? null };
    const verdicts = [
      await checkMapped(valid, ({ start }) => (corrupt.includes(start) ? { output: start } : {})),
      await checkMapped(valid, readFirst),
      await checkMapped(valid, expectStart, { model: 'kv' }),
    ];
    for (const { valid, summary } of verdicts) expect(valid, summary).toBe('invalid');
  });
  await fc.assert(property, { seed: 44, numRuns: tries(20), endOnFailure: true });
});
