// What the search of `remember` meets on its way: new bugs, and runs that cannot finish.
import type { Plan } from '../../core/run/run.ts';
import { formatIdentity, isDoubt, isSameBug } from '../../diagnosis/bugs/identity.ts';
import { type RememberedBug, isFollowed, isKnown } from '../../diagnosis/bugs/matching.ts';
import { type ShownBug, listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { plural } from '../../reports/format.ts';
import type { AttemptResult } from '../shared/attempts/pool.ts';
import type { RecordedAttempt, RecordingPool } from '../shared/attempts/recording-pool.ts';
import type { SavedRun } from '../shared/runs/open-run.ts';
import { addReports } from '../shared/runs/saved-run.ts';

export interface OtherBugs {
  /** Saves a run if it is the first with a new bug. `searchedRuns` counts the runs before it. */
  add(plan: Plan, result: AttemptResult | RecordedAttempt, searchedRuns: number): Promise<void>;
  listNotes(): readonly string[];
}

interface KnownFailures {
  readonly saved: SavedRun;
  readonly remembered: readonly RememberedBug[];
}

export function createOtherBugs(
  { saved, remembered }: KnownFailures,
  recording: RecordingPool,
): OtherBugs {
  const own = saved.results === undefined ? [] : listBugs(saved.results);
  const reported = new Set<string>();
  const notes: string[] = [];
  const aborted: string[] = [];
  const isNew = (bug: ShownBug): boolean =>
    !isDoubt(bug) &&
    !own.some((each) => isSameBug(each, bug) || isFollowed(each, bug)) &&
    !isKnown(remembered, bug) &&
    !reported.has(formatIdentity(bug.identity));
  return {
    async add(plan, result, searchedRuns) {
      if (result.isAborted) aborted.push(result.reason);
      if (!result.bugs.some(isNew)) return;
      const { bugs, path, recorded } =
        'path' in result ? result : await recording.record(plan, { searchedRuns });
      const found = bugs.filter(isNew);
      if (recorded === undefined || found.length === 0) return;
      recording.keep(path);
      await addReports(recorded);
      for (const { identity, title } of found) {
        reported.add(formatIdentity(identity));
        notes.push(`a run of the search showed another bug (${title}), and is saved in ${path}`);
      }
    },
    listNotes() {
      const [first] = aborted;
      if (first === undefined) return notes;
      return [
        ...notes,
        `${plural(aborted.length, 'run')} of the search could not finish: ${first}`,
      ];
    },
  };
}
