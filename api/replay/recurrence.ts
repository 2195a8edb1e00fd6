import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { isObject } from '../../core/json.ts';
import type { Results } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { planFile, readJson, resultsFile } from '../../results/run-directory.ts';
import { type Recurrence, computePValue, countPassesNeeded } from '../../runner/verdict/rates.ts';
import type { SavedTest } from '../run/saved-run.ts';
import { hasFailure } from '../../runner/verdict/failure-kind.ts';

/**
 * Counts how often a failure recurred in `shrink` and in the unchanged replays of the store. dtest
 * cannot see a fix in a program, so replays after one count too. That understates the evidence for
 * the fix, whereas selecting replays by their outcomes would overstate it.
 */
export async function findRecurrence(
  { name, startedAt, plan, facts }: SavedTest,
  store: string,
  world: WorldName,
  signature: string | null = null,
): Promise<Recurrence | undefined> {
  const parent = join(store, basename(name));
  const replays = new Map<unknown, Results['valid']>();
  for (const entry of (await readdir(parent).catch(() => [])).sort()) {
    const read = (file: string) => readJson(join(parent, entry, file)).catch(() => null);
    const test = (await read(planFile)) as Partial<SavedTest> | null;
    if (test?.facts?.unchangedFrom !== startedAt || test.plan?.world !== world) continue;
    const results = (await read(resultsFile)) as Results | null;
    const valid = results?.valid;
    // Another failure may have ended the run before this one could occur.
    if (results?.valid === 'invalid' && signature !== null && !hasFailure(results, signature))
      continue;
    // A simulated seed is one sample however often it runs, and the saved one was chosen for failing.
    const id = worldTraits[world].isDeterministic ? test.plan.seed : entry;
    if ((valid !== 'valid' && valid !== 'invalid') || id === plan.seed || replays.has(id)) continue;
    replays.set(id, valid);
  }
  const shrunk = world === plan.world && isRecurrence(facts.recurrence) ? facts.recurrence : none;
  const failures =
    shrunk.failures + [...replays.values()].filter((valid) => valid === 'invalid').length;
  const times = shrunk.times + replays.size;
  return times === 0 ? undefined : { failures, times };
}

/** Far more than `shrink` runs. */
const maxSavedReplays = 1000;
const none: Recurrence = { failures: 0, times: 0 };

function isRecurrence(value: unknown): value is Recurrence {
  if (!isObject(value)) return false;
  const { failures, times } = value;
  const isCount = (each: unknown): each is number => Number.isInteger(each) && Number(each) >= 0;
  return isCount(failures) && isCount(times) && failures <= times && times <= maxSavedReplays;
}

/** Says how much it shows that a saved failure did not recur in `passes` valid runs. */
export function describeStrength(before: Recurrence | undefined, passes: number): string {
  if (before === undefined || before.failures === 0) {
    return 'the saved failure did not recur, which does not prove a fix; measure how often it recurs without the change, with --times 10';
  }
  const chance = computePValue(before, passes);
  const p = chance < 0.001 ? 'p < 0.001' : `p = ${chance.toFixed(3)}`;
  const needed = countPassesNeeded(before);
  return passes >= needed
    ? `the saved failure did not recur, which is unlikely to be chance (${p})`
    : `the saved failure did not recur, but that may be chance (${p}); these counts need --times ${needed}, and more replays without the fix can lower that`;
}
