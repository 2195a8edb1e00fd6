import { readPackageJson } from '../../core/host/package-root.ts';
import { isFinished } from '../shared/runs/open-run.ts';
import type { RunResult } from '../shared/runs/run-result.ts';
import { addUncontrolled } from '../shared/runs/verify.ts';
import { compareHistories } from './compare-histories.ts';
import { describeCommits, listInputDifferences } from './compare-inputs.ts';
import type { ReplaySource } from './saved-source.ts';

export interface RunComparison {
  readonly isSame: boolean;
  /** Where the histories part, and which inputs differ. */
  readonly notes: readonly string[];
  /**
   * The version that saved the run, if the histories differ although no input of the user's does, or
   * if that is another version. The replay then says nothing about the saved failure.
   */
  readonly divergedFrom?: string;
}

/** Compares the first repetition with the saved run, if both should have the same history. */
export function compareWithSaved(
  { seeded, isChanged, hasFileChanged, triesOnlyRace, saved }: ReplaySource,
  first: RunResult,
): RunComparison | undefined {
  if (!seeded || isChanged || triesOnlyRace) return undefined;
  if (!saved || !isFinished(saved) || first.interrupted) return undefined;
  const { isSame, note } = compareHistories(saved.directory.path, first.path);
  if (isSame) return { isSame, notes: [note] };
  const { facts } = saved.test;
  const inputs = listInputDifferences(facts, first.facts);
  const version = typeof facts.dtest === 'string' ? `dtest ${facts.dtest}` : 'another dtest';
  const isSameVersion = facts.dtest === readPackageJson().version;
  const hasOwnChange = hasFileChanged === true || inputs.length > 0;
  const guess = isSameVersion
    ? addUncontrolled(
        'no input that dtest records has changed, so the simulation may not be deterministic (dtest run --verify checks that)',
        seeded,
      )
    : `${version} saved that run`;
  return {
    isSame,
    notes: [
      isSameVersion && hasOwnChange ? note : `${note}: ${guess}`,
      ...inputs,
      ...describeCommits(facts, first.facts),
    ],
    ...(!(isSameVersion && hasOwnChange) && { divergedFrom: version }),
  };
}
