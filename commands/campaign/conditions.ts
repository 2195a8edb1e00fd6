import {
  type Condition,
  adaptCondition,
  met,
  notEstablished,
  requireEvidence,
  violated,
} from '../../core/verdict/decision.ts';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import { type BugStatus, type BugSummary, isPassed } from '../../core/run/bug-summary.ts';
import {
  type CampaignSummary,
  countConclusiveRuns,
  countSpoiledRuns,
} from '../../core/run/campaign-summary.ts';
import { describeUntried } from '../../reports/campaign/untried.ts';
import { describeCombination } from '../../reports/campaign/tables.ts';
import { count, plural } from '../../reports/format.ts';
import { workFinished } from '../../runner/verdict/shared-conditions.ts';
import { isDoubt } from '../../diagnosis/bugs/identity.ts';
import type { Gap } from './digest.ts';

export interface CampaignFacts extends Pick<
  CampaignSummary,
  | 'done'
  | 'total'
  | 'reachedTimeLimit'
  | 'outcomes'
  | 'combinations'
  | 'bugs'
  | 'unappliedFiles'
  | 'failures'
  | 'unknowns'
  | 'unconfirmed'
  | 'obligations'
  | 'shard'
> {
  readonly gaps: Readonly<Record<Gap, number>>;
  /** The causes of the doubts that decided runs. */
  readonly doubtKinds?: readonly string[];
  /** For each combination, the first of those with which it shares its seeds. Default: itself. */
  readonly seedGroups?: readonly number[];
}

/** What a valid campaign requires, whether it is local, queued, resumed or merged. */
export const campaignConditions: readonly Condition<CampaignFacts>[] = [
  {
    id: 'no-run-failed',
    assess({ bugs, outcomes, combinations, done }) {
      const known = combinations.reduce((sum, { knownRuns = 0 }) => sum + knownRuns, 0);
      const failed = outcomes.invalid + outcomes.crashed - known;
      const found = bugs.filter(({ status }) => status === 'new' || status === 'returned');
      if (failed === 0 && found.length === 0) return met;
      const runs = failed === 0 ? '' : ` in ${count(failed)} of ${plural(done, 'run')}`;
      const title = found.length === 1 ? `: ${found[0]?.title ?? ''}` : '';
      return violated(`${countFoundBugs(bugs)}${runs}${title}`);
    },
  },
  {
    id: 'no-known-bug-grew',
    assess({ bugs }) {
      const { title, frequency } = bugs.find(({ status }) => status === 'more-frequent') ?? {};
      if (frequency === undefined) return met;
      const { before, now } = frequency;
      return violated(
        `a known bug has become more frequent, from ${count(before.failures)} of ${plural(before.times, 'run')} to ${count(now.failures)} of ${count(now.times)}, so a new bug may be hiding in it: ${title ?? ''}`,
      );
    },
  },
  requireEvidence('no-failure-unconfirmed', ({ unconfirmed = [] }) => {
    const example = unconfirmed[0]?.examples[0];
    if (example === undefined) return [];
    const runs = unconfirmed.reduce((sum, group) => sum + group.count, 0);
    const where = `${runs === 1 ? '' : 'such as '}in seed ${example.seed}`;
    return [`${plural(runs, 'unconfirmed failure')}, ${where}: ${example.reason}`];
  }),
  requireEvidence('every-bug-has-a-system', ({ unappliedFiles = [] }) =>
    unappliedFiles
      .filter(({ isOrphan }) => isOrphan === true)
      .map(
        ({ path, reason }) =>
          `${path} was not applied, because ${reason}; set its field "system" to the new name, or delete the file`,
      ),
  ),
  requireEvidence('fixed-bugs-were-tried', ({ bugs }) =>
    bugs.flatMap(({ title, regression }) =>
      regression === undefined || isPassed(regression)
        ? []
        : `the regression test of a fixed bug (${title}) did not finish: ${regression.problem ?? 'no run of its plan has passed'}`,
    ),
  ),
  forbidGap(
    'every-failure-repeated',
    'unrepeated-failure',
    'failed, but not repeatably: the system is not deterministic',
  ),
  forbidGap('no-run-hung', 'hang', 'did not end'),
  forbidGap('no-harness-error', 'harness-error', 'ended with an error instead of a verdict'),
  {
    id: 'every-run-was-complete',
    assess({ gaps: { 'incomplete-run': runs }, done, unknowns, doubtKinds: doubts = [] }) {
      if (runs === 0) return met;
      const [first = 'could not be checked completely'] = doubts;
      const example = unknowns.find(({ kind }) => kind === first)?.examples[0];
      return notEstablished(
        `${count(runs)} of ${plural(done, 'run')} left a doubt, of ${plural(Math.max(1, doubts.length), 'kind')}: ${example?.reason ?? labelFailureKind(first)}`,
      );
    },
  },
  adaptCondition(
    workFinished,
    ({ done, total, reachedTimeLimit }) => ({
      unit: 'run',
      done,
      planned: reachedTimeLimit === true ? undefined : total,
    }),
    'every-seed-ran',
  ),
  {
    id: 'every-combination-passed',
    assess({ combinations, unknowns, done, seedGroups = [] }) {
      if (done === 0) return notEstablished('no seed was run');
      // A workload that dtest has added may get only one seed, which can be inconclusive by chance.
      const tested = combinations.flatMap((each, at) =>
        countConclusiveRuns(each) > 0 ? (seedGroups[at] ?? at) : [],
      );
      const untested = combinations.find(
        ({ total }, at) => total > 0 && !tested.includes(seedGroups[at] ?? at),
      );
      if (untested === undefined) return met;
      const why =
        untested.done === 0
          ? 'none was run'
          : explainInconclusive([untested], unknowns[0]?.examples[0]?.reason ?? 'all failed');
      return notEstablished(`no run of ${describeCombination(untested)} was conclusive (${why})`);
    },
  },
  {
    id: 'most-runs-conclusive',
    assess({ outcomes, combinations, done, unknowns }) {
      const inconclusive =
        outcomes.unknown - countKnownDoubtRuns(combinations) + countSpoiledRuns(combinations);
      if (2 * inconclusive <= done) return met;
      return notEstablished(
        `${count(inconclusive)} of ${plural(done, 'run')} were inconclusive (${explainInconclusive(combinations, unknowns[0]?.examples[0]?.reason ?? 'no reason saved')})`,
      );
    },
  },
  // Such a run may go on after a restart, but a node never gets further than to that crash.
  requireEvidence('some-run-escaped-known-bugs', ({ bugs, shard }) =>
    bugs
      .filter((bug) => bug.status === 'known' && !isDoubt(bug) && shard === undefined)
      .filter((bug) => bug.count > 0 && bug.count === bug.of)
      .map(
        ({ title }) =>
          `a known bug showed in every run, and may hide whatever comes after it: ${title}; fix it, or add seeds or a combination without it`,
      ),
  ),
  // A shard has only some of the seeds, so `merge` decides this.
  requireEvidence('everything-was-tried', ({ obligations = [], shard }) => {
    const missing = describeUntried(obligations, ({ isRequired }) => isRequired);
    return missing.length === 0 || shard !== undefined ? [] : [`not tried: ${missing.join('; ')}`];
  }),
];

/** `reason` is that of the largest group of unknown runs. */
function explainInconclusive(combinations: CampaignFacts['combinations'], reason: string): string {
  const spoiled = countSpoiledRuns(combinations);
  const unknown = combinations.reduce((sum, { outcomes }) => sum + outcomes.unknown, 0);
  if (spoiled === 0 || spoiled < unknown - countKnownDoubtRuns(combinations)) return reason;
  return `a known bug may have hidden another in ${count(spoiled)}; fix it, or leave out its faults`;
}

export function countKnownDoubtRuns(combinations: CampaignFacts['combinations']): number {
  return combinations.reduce((sum, { knownDoubtRuns = 0 }) => sum + knownDoubtRuns, 0);
}

/** Bugs are only called new if the project remembers others. */
function countFoundBugs(bugs: readonly BugSummary[]): string {
  const countOf = (wanted: BugStatus): number =>
    bugs.filter(({ status }) => status === wanted).length;
  const found = plural(countOf('new'), countOf('new') === bugs.length ? 'bug' : 'new bug');
  if (countOf('returned') === 0) return found;
  const returned = plural(countOf('returned'), 'returned bug');
  return countOf('new') === 0 ? returned : `${found} and ${returned}`;
}

function forbidGap(id: string, gap: Gap, predicate: string): Condition<CampaignFacts> {
  return {
    id,
    assess: ({ gaps, done }) =>
      gaps[gap] === 0
        ? met
        : notEstablished(`${count(gaps[gap])} of ${plural(done, 'run')} ${predicate}`),
  };
}
