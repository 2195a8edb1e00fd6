import { basename } from 'node:path';
import type { PublishedHistory } from './published.ts';
import type { Limit, Row, Source } from './row.ts';

/** Baseline CPU time of Porcupine 1.3.0 for each log that took more than 5 ms. */
const hardLogsMs: Readonly<Record<string, number>> = {
  'etcd_002.log': 409,
  'etcd_007.log': 260,
  'etcd_040.log': 21,
  'etcd_057.log': 113,
  'etcd_075.log': 42,
  'etcd_080.log': 14,
  'etcd_099.log': 106,
  'c50-bad.txt': 52,
  'c50-ok.txt': 350,
};

/** The mean for the other logs, so that any subset has a baseline. */
const easyLogMs = 0.45;

/**
 * Returns the benchmark cases for performance goals 1 to 4, which use the etcd and key-value logs
 * on which checkers are commonly compared.
 */
export function logRows(published: readonly PublishedHistory[]): readonly Row[] {
  const etcd = sourcesOf(published, 'etcd');
  const kv = sourcesOf(published, 'kv');
  const first = together(1, `etcd, ${etcd.length} files`, etcd);
  const sixth = together(2, `etcd, ${etcd.length} files, sixth pass`, etcd, 6);
  const keyed = together(3, `KV logs, ${kv.length} files`, kv);
  return [
    { ...first, must: { share: 1 / 5 }, aim: { share: 1 / 10 } },
    { ...sixth, must: { share: 1 / 20 }, aim: { share: 1 / 100 } },
    { ...keyed, must: { share: 1 / 5, peakMb: 16 }, aim: { share: 1 / 10 } },
    ...[...etcd, ...kv]
      .filter((source) => nameOf(source) in hardLogsMs)
      .map((source) => ({ ...together(4, nameOf(source), [source]), must: { share: 1 } })),
  ];
}

/**
 * Returns the benchmark case for performance goal 19, which checks every history of the open corpus
 * in a separate process.
 */
export function corpusRow(published: readonly PublishedHistory[]): Row {
  const sources = published.map(({ subject }): Source => ({ kind: 'file', subject }));
  return {
    ...emptyRow,
    goal: 19,
    history: `open corpus, ${sources.length} files, the slowest`,
    work:
      sources.length === 0
        ? { kind: 'absent', reason: 'no corpus here; --corpus-folder says where it is' }
        : { kind: 'each', sources },
    must: { cpuMs: 5_000 },
    aim: { cpuMs: 1_000 },
  };
}

/** Returns one benchmark case per history file, with the given limit and no goal number. */
export function fileRows(
  published: readonly PublishedHistory[],
  limit: Limit | null,
): readonly Row[] {
  return published.map(({ family, subject }) => ({
    ...emptyRow,
    history: `${family}/${basename(subject.file)}`,
    work: { kind: 'together', sources: [{ kind: 'file', subject }], passes: 1 },
    must: limit,
  }));
}

export const emptyRow = { goal: null, must: null, aim: null, baselineMs: null } as const;

function sourcesOf(published: readonly PublishedHistory[], wanted: string): readonly Source[] {
  return published
    .filter(({ family }) => family === wanted)
    .map(({ subject }) => ({ kind: 'file', subject }));
}

function together(goal: number, history: string, sources: readonly Source[], passes = 1): Row {
  return {
    ...emptyRow,
    goal,
    history,
    work:
      sources.length === 0
        ? { kind: 'absent', reason: 'no logs here; --porcupine or --corpus-folder says where' }
        : { kind: 'together', sources, passes },
    baselineMs: sources.reduce((sum, each) => sum + (hardLogsMs[nameOf(each)] ?? easyLogMs), 0),
  };
}

function nameOf(source: Source): string {
  return source.kind === 'file' ? basename(source.subject.file) : '';
}
