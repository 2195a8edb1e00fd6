import { labelFailureKind } from '../core/display-labels.ts';
import type {
  CampaignSummary,
  CombinationSummary,
  Group,
} from '../reports/campaign/campaign-summary.ts';
import { describeCombination } from '../reports/campaign/tables.ts';
import { count, plural } from '../reports/format.ts';
import { exitCodes } from '../core/exit-codes.ts';
import { formatRunCommand } from '../api/plan/command-line.ts';
import { listCoveragePoints } from './coverage.ts';
import {
  type CampaignPlan,
  parseCombinationFlags,
  describeVariedOptions,
} from './campaign-plan.ts';
import type { Planner } from './combinations.ts';
import type { FailureGroups } from './failure-groups.ts';
import type { ResultLine } from './result-line.ts';
import { type Tally, totalRuns } from './tally.ts';

export interface SummaryInput {
  readonly plan: CampaignPlan;
  readonly path: string;
  readonly workers: number;
  readonly planners: readonly Planner[];
  /** The number of runs of each combination. */
  readonly totals: readonly number[];
  readonly tally: Tally;
  readonly groups: FailureGroups;
  readonly elapsedMs: number;
  readonly endedEarly: string | null;
  readonly problems: readonly string[];
}

/**
 * Builds a campaign's summary from its accumulated results: statistics overall and for each
 * combination of options, and the groups of failures with commands that reproduce them.
 */
export function summarizeCampaign(input: SummaryInput): CampaignSummary {
  const { plan, planners, tally, groups, elapsedMs, endedEarly } = input;
  const commandOf = ({ combination, seed }: ResultLine): string => {
    const planner = planners[combination];
    if (planner === undefined) throw new Error(`expected a combination ${combination}, found none`);
    return formatRunCommand(planner.planFor(seed), planner.parts.system);
  };
  const combinations = planners.map((_, index) => combinationSummary(input, index));
  const failures = groups.list(['invalid', 'crashed'], commandOf);
  const unknowns = groups.list(['unknown'], commandOf);
  const outcomes = tally.counts();
  const { valid, reason } = computeVerdict({ combinations, failures, unknowns, outcomes });
  const { dtest, node, startedAt, command, seeds, shard } = plan;
  return {
    schema: 1,
    path: input.path,
    command,
    startedAt,
    dtest,
    node,
    seeds,
    ...(shard === undefined ? {} : { shard }),
    workers: input.workers,
    valid,
    reason: endedEarly === null ? reason : `${reason}; ${endedEarly}`,
    exitCode: exitCodes[valid],
    endedEarly,
    done: tally.done(),
    total: input.totals.reduce((sum, each) => sum + each, 0),
    outcomes,
    elapsedMs: Math.round(elapsedMs),
    seedsPerSecond: elapsedMs > 0 ? (1000 * tally.done()) / elapsedMs : 0,
    virtualMs: tally.virtualMs(),
    events: tally.events(),
    combinations,
    failures,
    unknowns,
    faults: tally
      .faults()
      .map((each) => ({ ...each, effective: each.bit, runsAffected: each.runsBitten })),
    landmarks: listCoveragePoints(planners, tally),
    operations: tally.operations(),
    operationsPerRun: tally.operationsPerRun(),
    bitesPerRun: tally.bitesPerRun(),
    effectiveFaultsPerRun: tally.bitesPerRun(),
    problems: input.problems,
  };
}

function combinationSummary(
  { plan, planners, totals, tally }: SummaryInput,
  index: number,
): CombinationSummary {
  const combination = plan.combinations[index] ?? { workload: '', words: [] };
  const { system, nemesis } = planners[index]?.planFor(0) ?? { system: '', nemesis: [] };
  const { counts, seedsPerSecond } = tally.combination(index);
  const given = parseCombinationFlags(combination).get('nemesis');
  return {
    workload: combination.workload,
    system,
    seedsPerSecond,
    nemesis: given ?? (nemesis.join(',') || 'none'),
    settings: describeVariedOptions(combination, plan.combinations),
    done: totalRuns(counts),
    total: totals[index] ?? 0,
    outcomes: counts,
  };
}

/**
 * Computes the campaign's verdict. One violation or exception makes it invalid. Otherwise it is
 * valid if every combination has at least one valid run, and unknown if not. Inconclusive runs are
 * counted in the reason.
 */
function computeVerdict(
  summary: Pick<CampaignSummary, 'combinations' | 'failures' | 'unknowns' | 'outcomes'>,
): Pick<CampaignSummary, 'valid' | 'reason'> {
  const { combinations, failures, unknowns, outcomes: counts } = summary;
  const runs = totalRuns(counts);
  if (failures.length > 0) {
    const failed = counts.invalid + counts.crashed;
    const reason = `${count(failed)} of ${plural(runs, 'run')} failed, with ${plural(failures.length, 'kind')} of failure${describeSmallestFailure(failures)}`;
    return { valid: 'invalid', reason };
  }
  const idle = combinations.filter(({ total, outcomes }) => total > 0 && outcomes.valid === 0);
  if (idle.length > 0 || runs === 0) {
    const [some] = idle;
    const name = some === undefined ? '' : describeCombination(some);
    const why = unknowns[0]?.kind ?? 'none was run';
    const reason = `no run of ${name} was conclusive (${why})`;
    return { valid: 'unknown', reason };
  }
  const rest = counts.unknown > 0 ? `; ${count(counts.unknown)} more inconclusive` : '';
  const reason = `no failure in ${plural(counts.valid, 'run')} of ${plural(combinations.length, 'combination')}${rest}`;
  return { valid: 'valid', reason };
}

function describeSmallestFailure([first]: readonly Group[]): string {
  const size = first?.examples[0]?.operations ?? 0;
  const takes = size > 0 ? `; the smallest has ${plural(size, 'operation')}` : '';
  return `${takes}: ${labelFailureKind(first?.kind ?? '')}`;
}
