// What the other runs of a results directory say about how often a failure occurs.
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type BugPattern, showsBug } from '../../diagnosis/bugs/matching.ts';
import { type Recurrence, isRecurrence, sumRecurrences } from '../../runner/verdict/rates.ts';
import { readResults } from '../shared/readers/read-results.ts';
import { type SavedTest, readTest } from '../shared/readers/read-test.ts';

/**
 * Counts how often a failure recurred in `shrink` and in the unchanged replays of the store. dtest
 * cannot see every fix in a program, so replays after one may count too. That understates the evidence
 * for the fix, whereas selecting replays by their outcomes would overstate it.
 */
export async function findRecurrence(
  saved: SavedTest,
  store: string,
  world: WorldName,
  bug?: BugPattern,
): Promise<Recurrence | undefined> {
  const { startedAt, plan, facts } = saved;
  const isReplay = (test: SavedTest): boolean =>
    test.facts.unchangedFrom === startedAt && test.plan.world === world;
  const replays = await countRuns(saved, store, { world, bug, isWanted: isReplay });
  const shrunk = world === plan.world && isRecurrence(facts.recurrence) ? [facts.recurrence] : [];
  const all = sumRecurrences([replays, ...shrunk]);
  return all.times === 0 ? undefined : all;
}

/** Counts the runs of the same command with other seeds, such as those of a loop that ended at the saved one. */
export function countEarlierSeeds(
  saved: SavedTest,
  store: string,
  bug: BugPattern,
): Promise<Recurrence> {
  const removeSeed = (command: string): string => command.replace(/ --seed \d+/u, '');
  const isSibling = ({ command, startedAt, facts }: SavedTest): boolean =>
    startedAt < saved.startedAt &&
    facts.replayOf === undefined &&
    removeSeed(command) === removeSeed(saved.command);
  return countRuns(saved, store, { world: saved.plan.world, bug, isWanted: isSibling });
}

interface Selection {
  readonly world: WorldName;
  /** Default: any failure counts. */
  readonly bug: BugPattern | undefined;
  readonly isWanted: (test: SavedTest) => boolean;
}

async function countRuns(
  { name, plan }: SavedTest,
  store: string,
  { world, bug, isWanted }: Selection,
): Promise<Recurrence> {
  const parent = join(store, basename(name));
  const hasFailed = new Map<unknown, boolean>();
  for (const entry of (await readdir(parent).catch(() => [])).sort()) {
    const test = await readTest(join(parent, entry)).catch(() => null);
    if (test === null || !isWanted(test)) continue;
    const results = await readResults(join(parent, entry)).catch(() => undefined);
    if (results?.valid !== 'valid' && results?.valid !== 'invalid') continue;
    // Another failure may have ended the run before this one could occur.
    if (results.valid === 'invalid' && bug !== undefined && !showsBug(results, bug)) continue;
    // A simulated seed is one sample however often it runs, and the saved one was chosen for failing.
    const id = worldTraits[world].isDeterministic ? test.plan.seed : entry;
    if (id !== plan.seed && !hasFailed.has(id)) hasFailed.set(id, results.valid === 'invalid');
  }
  return { failures: [...hasFailed.values()].filter(Boolean).length, times: hasFailed.size };
}
