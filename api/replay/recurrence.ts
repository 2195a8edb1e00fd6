import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { WorldName } from '../../core/cluster.ts';
import { isObject } from '../../core/json.ts';
import type { Results } from '../../core/run.ts';
import { planFile, readJson, resultsFile } from '../../results/run-directory.ts';
import type { SavedTest } from '../run/saved-run.ts';

/** How many of several replays failed. */
export interface Recurrence {
  readonly failures: number;
  readonly times: number;
}

/**
 * Counts how often a failure recurred in `shrink` and in the unchanged replays of the store. dtest
 * cannot see a fix in a program, so commands after the last one with a failure do not count.
 */
export async function findRecurrence(
  { name, startedAt, plan, facts }: SavedTest,
  store: string,
  world: WorldName,
): Promise<Recurrence | undefined> {
  const parent = join(store, basename(name));
  const replays = new Map<unknown, { readonly series: unknown; readonly hasFailed: boolean }>();
  for (const entry of (await readdir(parent).catch(() => [])).sort()) {
    const read = (file: string) => readJson(join(parent, entry, file)).catch(() => null);
    const test = (await read(planFile)) as Partial<SavedTest> | null;
    if (test?.facts?.unchangedFrom !== startedAt || test.plan?.world !== world) continue;
    const valid = ((await read(resultsFile)) as Results | null)?.valid;
    // A simulated seed is one sample however often it runs, and the saved one was chosen for failing.
    const id = world === 'sim' ? test.plan.seed : entry;
    if ((valid !== 'valid' && valid !== 'invalid') || id === plan.seed || replays.has(id)) continue;
    replays.set(id, { series: test.facts.replayStartedAt, hasFailed: valid === 'invalid' });
  }
  const all = [...replays.values()];
  const failed = all.filter(({ hasFailed }) => hasFailed);
  const shrunk = world === plan.world && isRecurrence(facts.recurrence) ? facts.recurrence : none;
  const failures = shrunk.failures + failed.length;
  const beforeFix = all.findLastIndex(({ series }) => series === failed.at(-1)?.series) + 1;
  const times = shrunk.times + (failures === 0 ? all.length : beforeFix);
  return times === 0 ? undefined : { failures, times };
}

const none: Recurrence = { failures: 0, times: 0 };

function isRecurrence(value: unknown): value is Recurrence {
  if (!isObject(value)) return false;
  const { failures, times } = value;
  const isCount = (each: unknown): each is number => Number.isInteger(each) && Number(each) >= 0;
  return isCount(failures) && isCount(times) && failures <= times;
}

/** Says how much it shows that a saved failure did not recur in `passes` valid runs. */
export function describeStrength(before: Recurrence | undefined, passes: number): string {
  if (before === undefined || before.failures === 0) {
    return 'the saved failure did not recur, which does not prove a fix; measure how often it recurs without the change, with --times 10';
  }
  // The probability that chance alone puts no failure among the new runs: Fisher's exact test, one-sided.
  let chance = 1;
  for (let run = 1; run <= passes; run++)
    chance *= (before.times - before.failures + run) / (before.times + run);
  const p = chance < 0.001 ? 'p < 0.001' : `p = ${chance.toFixed(3)}`;
  return chance < 0.05
    ? `the saved failure did not recur, which is unlikely to be chance (${p})`
    : `the saved failure did not recur, but that may be chance (${p}); raise --times`;
}
