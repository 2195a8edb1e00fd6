import {
  type Condition,
  adaptCondition,
  met,
  notEstablished,
  violated,
} from '../core/verdict/decision.ts';
import { labelFailureKind } from '../core/protocol/display-labels.ts';
import type { CampaignSummary } from '../reports/campaign/campaign-summary.ts';
import { describeCombination } from '../reports/campaign/tables.ts';
import { count, plural } from '../reports/format.ts';
import { workFinished } from '../runner/verdict/shared-conditions.ts';
import type { Gap } from './digest.ts';

export interface CampaignFacts extends Pick<
  CampaignSummary,
  'done' | 'total' | 'reachedTimeLimit' | 'outcomes' | 'combinations' | 'failures' | 'unknowns'
> {
  readonly gaps: Readonly<Record<Gap, number>>;
  /** The causes of the doubts that decided runs. */
  readonly doubts?: readonly string[];
}

/** What a valid campaign requires, whether it is local, queued, resumed or merged. */
export const campaignConditions: readonly Condition<CampaignFacts>[] = [
  {
    id: 'no-run-failed',
    assess({ failures, outcomes, done }) {
      const [smallest] = failures;
      if (smallest === undefined) return met;
      const size = smallest.examples[0]?.operations ?? 0;
      const takes = size > 0 ? `; the smallest has ${plural(size, 'operation')}` : '';
      return violated(
        `${count(outcomes.invalid + outcomes.crashed)} of ${plural(done, 'run')} failed, with ${plural(failures.length, 'kind')} of failure${takes}: ${labelFailureKind(smallest.kind)}`,
      );
    },
  },
  forbidGap(
    'every-failure-repeated',
    'unrepeated-failure',
    'failed, but not repeatably: the system is not deterministic',
  ),
  forbidGap('no-run-hung', 'hang', 'did not end'),
  forbidGap('no-harness-error', 'harness-error', 'ended with an error instead of a verdict'),
  {
    id: 'every-run-was-complete',
    assess({ gaps: { 'incomplete-run': runs }, done, doubts = [] }) {
      if (runs === 0) return met;
      const [first = 'could not be checked completely'] = doubts;
      return notEstablished(
        `${count(runs)} of ${plural(done, 'run')} left a doubt, of ${plural(Math.max(1, doubts.length), 'kind')}: ${labelFailureKind(first)}`,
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
    assess({ combinations, unknowns, done }) {
      if (done === 0) return notEstablished('no seed was run');
      const untested = combinations.find(
        ({ total, outcomes }) => total > 0 && outcomes.valid === 0,
      );
      if (untested === undefined) return met;
      const why =
        untested.done === 0 ? 'none was run' : labelFailureKind(unknowns[0]?.kind ?? 'all failed');
      return notEstablished(`no run of ${describeCombination(untested)} was conclusive (${why})`);
    },
  },
  {
    id: 'most-runs-conclusive',
    assess: ({ outcomes, done, unknowns }) =>
      2 * outcomes.unknown <= done
        ? met
        : notEstablished(
            `${count(outcomes.unknown)} of ${plural(done, 'run')} were inconclusive (${labelFailureKind(unknowns[0]?.kind ?? 'no reason saved')})`,
          ),
  },
];

function forbidGap(id: string, gap: Gap, predicate: string): Condition<CampaignFacts> {
  return {
    id,
    assess: ({ gaps, done }) =>
      gaps[gap] === 0
        ? met
        : notEstablished(`${count(gaps[gap])} of ${plural(done, 'run')} ${predicate}`),
  };
}
