import { join } from 'node:path';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { count, plural } from '../../../reports/format.ts';
import { openCampaignJournal, regressionsFile } from '../campaign-directory.ts';
import type { CampaignStop } from '../campaign-stop.ts';
import type { CampaignRequest } from '../request.ts';
import type { TimeLimit } from '../time-limit.ts';
import { addRegression } from '../saved-progress.ts';
import type { RunPool } from '../pool.ts';
import { planRegressionTests } from './plan-regressions.ts';
import { type RegressionLine, listRegressionTests } from './regressions.ts';
import { type RegressionContext, runRegressionTest } from './run-regression.ts';

interface Executors extends Pick<RegressionContext, 'onUnconfirmed'> {
  readonly pool: RunPool;
  readonly stop: CampaignStop;
  readonly timeLimit: TimeLimit;
  /** Receives a message if the results could not be written. */
  readonly unwritten: string[];
}

/** A time limit decides how many runs a campaign has. With this share of it, the tests take half as long as those. */
const timeShare = 1 / 3;

/** Runs the regression tests that a campaign has not finished yet. They come first, because a bug that was there once is the likeliest one. */
export async function testFixedBugs(
  request: CampaignRequest,
  { pool, stop, timeLimit, unwritten, onUnconfirmed }: Executors,
  { onNote }: Pick<ProgressOptions, 'onNote'>,
): Promise<void> {
  const { earlier, shard, path, store, limits } = request;
  const own = listRegressionTests(earlier.bugs.scopes, shard).map(({ key }) => key);
  const remaining = new Set(own.filter((key) => !earlier.regressions.has(key)));
  const isDue = remaining.size > 0 && !stop.signal.aborted;
  const planned = isDue ? await planRegressionTests(request, stop.signal) : [];
  const tests = planned.filter(({ key }) => remaining.has(key));
  const startMs = timeLimit.elapsedMs;
  const msPerTest = (timeShare * (timeLimit.totalMs - startMs)) / tests.length;
  for (const [at, test] of tests.entries()) {
    if (stop.signal.aborted) return;
    const needed = plural(test.share, 'run');
    onNote?.(`testing a fixed bug with ${needed}: ${test.file.title}`);
    const line = await runRegressionTest(test, {
      pool,
      workers: limits.workers,
      store: limits.save === 0 ? undefined : store,
      signal: stop.signal,
      hasTime: () => timeLimit.elapsedMs - startMs < (at + 1) * msPerTest,
      onUnconfirmed,
      onProgress: (passes) => onNote?.(`${count(passes)} of ${needed} have passed`),
    });
    if (line === undefined) return;
    const suspect = line.suspect?.line;
    const file = join(path, regressionsFile);
    await using journal = await openCampaignJournal<RegressionLine>(file, unwritten);
    journal.append(line);
    addRegression(earlier, line);
    if (suspect !== undefined) stop.consider(suspect, earlier.bugs.hasOnlyKnownBugs(suspect));
  }
}
