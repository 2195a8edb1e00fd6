import { join } from 'node:path';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { count, plural } from '../../../reports/format.ts';
import { openCampaignJournal, regressionsFile } from '../campaign-directory.ts';
import type { CampaignStop } from '../campaign-stop.ts';
import type { CampaignRequest } from '../request.ts';
import { addRegression } from '../saved-progress.ts';
import type { RunPool } from '../pool.ts';
import { type RegressionLine, listRegressionTests } from './regressions.ts';
import { type RegressionContext, runRegressionTest } from './run-regression.ts';

interface Executors extends Pick<RegressionContext, 'onUnconfirmed'> {
  readonly pool: RunPool;
  readonly stop: CampaignStop;
  /** Receives a message if the results could not be written. */
  readonly unwritten: string[];
}

/** Runs the regression tests that a campaign has not finished yet. They come first, because a bug that was there once is the likeliest one. */
export async function testFixedBugs(
  { earlier, shard, seeds, path, store, limits, trustValues }: CampaignRequest,
  { pool, stop, unwritten, onUnconfirmed }: Executors,
  { onNote }: Pick<ProgressOptions, 'onNote'>,
): Promise<void> {
  const tests = listRegressionTests(earlier.bugs.scopes, shard);
  for (const test of tests.filter(({ key }) => !earlier.regressions.has(key))) {
    if (stop.signal.aborted) return;
    const needed = plural(test.needed, 'run');
    onNote?.(`testing a fixed bug with ${needed}: ${test.file.title}`);
    const line = await runRegressionTest(test, {
      pool,
      workers: limits.workers,
      firstSeed: seeds[0]?.first ?? 0,
      store: limits.save === 0 ? undefined : store,
      trustValues,
      signal: stop.signal,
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
