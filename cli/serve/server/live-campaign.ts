import { join } from 'node:path';
import { count, plural, rate, formatRoughDuration } from '../../../reports/format.ts';
import { shorten } from '../../../core/visible-text.ts';
import type { CampaignProgressFile, WorkerStats } from '../../../results/campaign-progress.ts';
import { progressFile } from '../../../results/progress-file.ts';
import { readJson } from '../../../results/run-directory.ts';
import type { CellTable } from './bench-metrics.ts';
import { type Entry, readEntry } from './entry.ts';
import { type LiveState, waitForNextPoll } from './live.ts';

/** The state of a campaign in progress, as sent to its page. */
export interface LiveCampaign extends Pick<LiveState, 'state' | 'verdict'> {
  readonly done: number;
  readonly total: number;
  /** Formatted values, keyed by the `data-show` attribute of their element. */
  readonly texts: Readonly<Record<string, string>>;
  /** A row for each worker of a queue. */
  readonly metrics: CellTable;
}

/** Yields the state of a campaign until it ends or the signal aborts. */
export async function* watchCampaign(
  directory: string,
  signal: AbortSignal,
): AsyncGenerator<LiveCampaign> {
  let last: CampaignProgressFile = noProgress;
  while (!signal.aborted) {
    const entry = await readEntry(directory);
    if (entry === null) return;
    // Keep the last progress after the file is removed.
    const found = await readJson(join(directory, progressFile)).catch(() => null);
    last = (found as CampaignProgressFile | null) ?? last;
    yield buildStateSafely(entry, last);
    if (entry.state !== 'running') return;
    await waitForNextPoll(signal);
  }
}

const noProgress: CampaignProgressFile = {
  schema: 1,
  done: 0,
  total: 0,
  runsPerSecond: 0,
  outcomes: {},
  workers: [],
};

/** Builds the state, ignoring a malformed progress file. */
function buildStateSafely(entry: Entry, progress: CampaignProgressFile): LiveCampaign {
  try {
    return buildState(entry, progress);
  } catch {
    return buildState(entry, noProgress);
  }
}

function buildState({ state, valid, reason }: Entry, progress: CampaignProgressFile): LiveCampaign {
  const { done, total, runsPerSecond, outcomes, workers } = progress;
  const outcome = (name: string): number => outcomes[name] ?? 0;
  const leftMs = runsPerSecond > 0 ? (1000 * (total - done)) / runsPerSecond : Number.NaN;
  const bad = outcome('invalid') + outcome('crashed');
  const seen = bad + outcome('unconfirmed');
  const soFar = seen === 0 ? 'nothing has failed so far' : `${plural(seen, 'run')} failed so far`;
  return {
    state,
    done,
    total,
    texts: {
      done: `${count(done)} of ${count(total)}`,
      perSecond: rate(runsPerSecond),
      left: Number.isNaN(leftMs) ? '–' : formatRoughDuration(leftMs),
      invalid: count(outcome('invalid')),
      crashed: count(outcome('crashed')),
      unknown: count(outcome('unknown')),
    },
    metrics: workerTable(workers),
    verdict:
      valid === null
        ? { valid: bad === 0 ? 'unknown' : 'invalid', summary: soFar }
        : { valid, summary: reason },
  };
}

/** More rows would slow down the page. */
const maxWorkers = 500;

function workerTable(workers: readonly WorkerStats[]): CellTable {
  return {
    columns: workers.length === 0 ? [] : ['threads', 'runs', 'last response'],
    rows: workers.slice(0, maxWorkers).map(({ name, threads, runs, quietMs }) => ({
      cell: shorten(name, 120),
      texts: [count(threads), count(runs), `${formatRoughDuration(quietMs)} ago`],
    })),
  };
}
