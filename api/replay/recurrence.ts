// What the other runs of a results directory say about how often a failure occurs.
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { WorldName } from '../../core/cluster/cluster.ts';
import type { Results } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type BugPattern, showsBug } from '../../diagnosis/bugs/matching.ts';
import { planFile, readJson, resultsFile } from '../../results/run-directory.ts';
import { type Recurrence, isRecurrence, sumRecurrences } from '../../runner/verdict/rates.ts';
import type { SavedTest } from '../run/saved-run.ts';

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
  const isReplay = (test: OtherTest): boolean =>
    test.facts?.unchangedFrom === startedAt && test.plan?.world === world;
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
  const removeSeed = (command = ''): string => command.replace(/ --seed \d+/u, '');
  const isSibling = ({ command, startedAt = '', facts }: OtherTest): boolean =>
    startedAt < saved.startedAt &&
    facts?.replayOf === undefined &&
    removeSeed(command) === removeSeed(saved.command);
  return countRuns(saved, store, { world: saved.plan.world, bug, isWanted: isSibling });
}

type OtherTest = Partial<SavedTest>;

interface Selection {
  readonly world: WorldName;
  /** Default: any failure counts. */
  readonly bug: BugPattern | undefined;
  readonly isWanted: (test: OtherTest) => boolean;
}

async function countRuns(
  { name, plan }: SavedTest,
  store: string,
  { world, bug, isWanted }: Selection,
): Promise<Recurrence> {
  const parent = join(store, basename(name));
  const hasFailed = new Map<unknown, boolean>();
  for (const entry of (await readdir(parent).catch(() => [])).sort()) {
    const read = (file: string): Promise<unknown> =>
      readJson(join(parent, entry, file)).catch(() => null);
    const test = (await read(planFile)) as OtherTest | null;
    if (test === null || !isWanted(test)) continue;
    const results = (await read(resultsFile)) as Results | null;
    if (results?.valid !== 'valid' && results?.valid !== 'invalid') continue;
    // Another failure may have ended the run before this one could occur.
    if (results.valid === 'invalid' && bug !== undefined && !showsBug(results, bug)) continue;
    // A simulated seed is one sample however often it runs, and the saved one was chosen for failing.
    const id = worldTraits[world].isDeterministic ? test.plan?.seed : entry;
    if (id !== plan.seed && !hasFailed.has(id)) hasFailed.set(id, results.valid === 'invalid');
  }
  return { failures: [...hasFailed.values()].filter(Boolean).length, times: hasFailed.size };
}
