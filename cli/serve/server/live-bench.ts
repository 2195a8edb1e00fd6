import { join } from 'node:path';
import { isObject } from '../../../core/json.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { readJson } from '../../../results/run-directory.ts';
import { type CellTable, buildCellTable } from './bench-metrics.ts';
import type { BenchProgressFile } from '../../../results/bench-progress.ts';
import { progressFile } from '../../../results/progress-file.ts';
import { type EntrySummary, describeBench } from './describe-result.ts';
import { type Entry, readEntry } from './entry.ts';
import { waitForNextPoll } from './live.ts';
import { readBench } from '../../../commands/bench/run/read-bench.ts';

/** The state of a benchmark in progress, as sent to its page. */
export interface LiveBench extends Pick<
  BenchProgressFile,
  'done' | 'rounds' | 'cell' | 'stage' | 'ok' | 'errors' | 'leftMs'
> {
  readonly state: Entry['state'];
  /** The combined verdict of the rounds so far. */
  readonly verdict: { readonly valid: Validity; readonly summary: string };
  readonly metrics: CellTable;
}

const noProgress = {
  done: 0,
  rounds: 0,
  cell: '',
  stage: '',
  ok: 0,
  errors: 0,
  leftMs: 0,
} as const;

/** Yields the state of a benchmark until it ends or the signal aborts. */
export async function* watchBench(
  directory: string,
  signal: AbortSignal,
): AsyncGenerator<LiveBench> {
  let last: Progress = noProgress;
  while (!signal.aborted) {
    const { state } = (await readEntry(directory)) ?? {};
    // Keep the last progress while the file is being rewritten or after it is removed.
    last = (await readProgress(directory)) ?? last;
    const parsed = await readBench(directory)
      .then(describeBench)
      .catch(() => null);
    if (parsed === null || state === undefined) return;
    yield { ...last, state, metrics: buildCellTable(parsed), verdict: verdictOf(state, parsed) };
    if (state !== 'running') return;
    await waitForNextPoll(signal);
  }
}

function verdictOf(state: Entry['state'], { valid, reason }: EntrySummary): LiveBench['verdict'] {
  if (state === 'finished' || valid === null) return { valid: valid ?? 'unknown', summary: reason };
  if (state !== 'running' && valid === 'valid')
    return { valid: 'unknown', summary: `it ended early: ${reason}` };
  const soFar = {
    valid: 'no violation so far',
    invalid: 'violation found',
    unknown: 'inconclusive',
  };
  return { valid, summary: `${soFar[valid]}: ${reason}` };
}

type Progress = Omit<LiveBench, 'state' | 'verdict' | 'metrics'>;

/** Reads the progress file, replacing fields of the wrong type with defaults. */
async function readProgress(directory: string): Promise<Progress | null> {
  const parsed = await readJson(join(directory, progressFile)).catch(() => null);
  if (!isObject(parsed)) return null;
  const number = (name: string): number => {
    const value = parsed[name];
    return typeof value === 'number' && Number.isFinite(value) ? value : 0;
  };
  const text = (name: string): string => {
    const value = parsed[name];
    return typeof value === 'string' ? value.slice(0, 200) : '';
  };
  return {
    done: number('done'),
    rounds: number('rounds'),
    cell: text('cellLabel') || text('cell'),
    stage: text('stage'),
    ok: number('ok'),
    errors: number('errors'),
    leftMs: number('leftMs'),
  };
}
