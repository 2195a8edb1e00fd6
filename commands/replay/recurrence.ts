// What the other runs of a results directory say about how often a failure occurs.
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type BugPattern, showsBug } from '../../diagnosis/bugs/matching.ts';
import { type Recurrence, isRecurrence, sumRecurrences } from '../../runner/verdict/rates.ts';
import { readResults } from '../shared/readers/read-results.ts';
import { type SavedTest, readTest } from '../shared/readers/read-test.ts';
import type { Json } from '../../core/json.ts';

/**
 * Counts how often a failure recurred in `shrink` and in the unchanged replays of the store. A program counts
 * only if it is known to have the bug: it is that of the saved run, or has failed too. A fingerprint cannot show
 * every fix, so replays after one may still count, which understates the evidence for that fix.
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
  const all = await listSamples(saved, store, { world, bug, isWanted: isReplay });
  const failed = all.filter(({ hasFailed }) => hasFailed);
  const broken = new Set([facts.fingerprint, ...failed.map(({ fingerprint }) => fingerprint)]);
  const replays = countSamples(all.filter(({ fingerprint }) => broken.has(fingerprint)));
  const shrunk = world === plan.world && isRecurrence(facts.recurrence) ? [facts.recurrence] : [];
  const sum = sumRecurrences([replays, ...shrunk]);
  return sum.times === 0 ? undefined : sum;
}

/** Counts the runs of the same command with other seeds, such as those of a loop that ended at the saved one. */
export async function countEarlierSeeds(
  saved: SavedTest,
  store: string,
  bug: BugPattern,
): Promise<Recurrence> {
  const removeSeed = (command: string): string => command.replace(/ --seed \d+/u, '');
  const isSibling = ({ command, startedAt, facts }: SavedTest): boolean =>
    startedAt < saved.startedAt &&
    facts.replayOf === undefined &&
    removeSeed(command) === removeSeed(saved.command);
  return countSamples(
    await listSamples(saved, store, { world: saved.plan.world, bug, isWanted: isSibling }),
  );
}

interface Selection {
  readonly world: WorldName;
  /** Default: any failure counts. */
  readonly bug: BugPattern | undefined;
  readonly isWanted: (test: SavedTest) => boolean;
}

interface Sample {
  readonly hasFailed: boolean;
  readonly fingerprint: Json | undefined;
}

function countSamples(samples: readonly Sample[]): Recurrence {
  return { failures: samples.filter(({ hasFailed }) => hasFailed).length, times: samples.length };
}

async function listSamples(
  { name, plan }: SavedTest,
  store: string,
  { world, bug, isWanted }: Selection,
): Promise<Sample[]> {
  const parent = join(store, basename(name));
  const samples = new Map<unknown, Sample>();
  for (const entry of (await readdir(parent).catch(() => [])).sort()) {
    const test = await readTest(join(parent, entry)).catch(() => null);
    if (test === null || !isWanted(test)) continue;
    const results = await readResults(join(parent, entry)).catch(() => undefined);
    if (results?.valid !== 'valid' && results?.valid !== 'invalid') continue;
    // Another failure may have ended the run before this one could occur.
    if (results.valid === 'invalid' && bug !== undefined && !showsBug(results, bug)) continue;
    // A simulated seed is one sample however often it runs, and the saved one was chosen for failing.
    const id = worldTraits[world].isDeterministic ? test.plan.seed : entry;
    const sample = { hasFailed: results.valid === 'invalid', fingerprint: test.facts.fingerprint };
    if (id !== plan.seed && !samples.has(id)) samples.set(id, sample);
  }
  return [...samples.values()];
}
