import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { historyOf } from '../../../core/history/history.ts';
import { createChecker } from './checker.ts';
import { generateEvents, generateLines } from './generate.ts';
import { type HistoryOptions, type Mutation, kinds } from './history-options.ts';
import { type CorpusEntry, hasCorpus, listCorpus } from '../../../checkers/testing/corpus.ts';

const small = { operations: 60, clients: 4, keys: 3, crashed: 3 } as const;

function textOf(options: HistoryOptions): string {
  return [...generateLines(options), ''].join('\n');
}

async function verdictOn(options: HistoryOptions): Promise<string> {
  const history = historyOf([...generateEvents(options)]);
  return (await createChecker(options.kind).check(history)).valid;
}

describe.each(kinds)('a history of kind %s', (kind) => {
  const options: HistoryOptions = { ...small, kind, seed: 7 };

  it('is byte-identical for the same seed, and differs for another', () => {
    expect(textOf(options)).toBe(textOf(options));
    expect(textOf(options)).not.toBe(textOf({ ...options, seed: 8 }));
  });

  it('invokes every operation once, and gives indeterminate ones no result', () => {
    const events = [...generateEvents(options)];
    expect(events.filter(({ phase }) => phase === 'invoke')).toHaveLength(small.operations);
    expect(events.filter(({ phase }) => phase === 'info')).toHaveLength(small.crashed);
  });

  it('is valid by construction, as the checker confirms', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      expect([seed, await verdictOn({ ...options, seed })]).toEqual([seed, 'valid']);
    }
  });
});

const mutated: readonly (readonly [Mutation, HistoryOptions['kind']])[] = [
  ['stale-read', 'register'],
  ['stale-read', 'kv'],
  ['fifo', 'queue'],
];

describe.each(mutated)('the mutation %s of kind %s', (mutation, kind) => {
  it('produces a history that fails the check', async () => {
    for (let seed = 1; seed <= 5; seed++) {
      const options = { kind, operations: 200, clients: 4, keys: 3, mutation, seed };
      expect([seed, await verdictOn({ ...options, mutateAt: 0.6 })]).toEqual([seed, 'invalid']);
    }
  });
});

it('a mutation that cannot be applied throws', () => {
  const options = { ...small, kind: 'queue', mutation: 'stale-read', seed: 1 } as const;
  expect(() => textOf(options)).toThrow('expected a place for the mutation stale-read');
});

it('lists stop growing when their keys are retired', () => {
  const options = { ...small, kind: 'list-append', seed: 3, operations: 500 } as const;
  const longest = (text: string): number =>
    Math.max(
      ...[...text.matchAll(/\["r",\d+,\[([^\]]*)\]/g)].map(
        ([, list = '']) => list.split(',').length,
      ),
    );
  expect(longest(textOf({ ...options, appendsPerKey: 8 }))).toBeLessThanOrEqual(8);
  expect(longest(textOf(options))).toBeGreaterThan(8);
});

/** A generated history in the manifest of the corpus. */
interface Entry extends CorpusEntry {
  readonly generator?: {
    readonly kind: HistoryOptions['kind'];
    readonly n: number;
    readonly clients: number;
    readonly seed: number;
    readonly keys?: number;
    readonly zipf?: number;
    readonly values?: string;
    readonly crash?: number;
    readonly universe?: number;
    readonly mutate?: Mutation;
  };
}

it.skipIf(!hasCorpus)(
  'reproduces the histories of the corpus that it supports byte for byte (skipped when absent)',
  () => {
    const histories: readonly Entry[] = listCorpus();
    const generated = histories
      .flatMap(({ file, sha256, generator }) =>
        generator === undefined ? [] : [{ file, sha256, ...generator }],
      )
      .filter(
        ({ kind, zipf = 0, universe = 64, mutate = 'fifo' }) =>
          kinds.includes(kind) &&
          zipf === 0 &&
          universe === 64 &&
          mutated.some(([known]) => known === mutate),
      );
    const different = generated.filter(({ n, crash, values, mutate, sha256, ...rest }) => {
      const options: HistoryOptions = {
        ...rest,
        operations: n,
        times: false,
        values: values?.startsWith('small:') === true ? Number(values.slice(6)) : 'unique',
        ...(crash === undefined ? {} : { crashed: crash }),
        ...(mutate === undefined ? {} : { mutation: mutate }),
      };
      return createHash('sha256').update(textOf(options)).digest('hex') !== sha256;
    });
    expect(generated.length).toBeGreaterThan(50);
    expect(different.map(({ file }) => file)).toEqual([]);
  },
);
