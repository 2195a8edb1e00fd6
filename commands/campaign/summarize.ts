import { decide } from '../../core/verdict/decision.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import {
  type CampaignEntry,
  type CampaignSummary,
  type CombinationSummary,
  type FindingGroup,
  countSpoiledRuns,
} from '../../core/run/campaign-summary.ts';
import { type BugInput, summarizeBugs } from './bugs/summarize-bugs.ts';
import { count, plural } from '../../reports/format.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { formatRunCommand } from '../../plan/command-line.ts';
import { type CampaignFacts, campaignConditions, countKnownDoubtRuns } from './conditions.ts';
import { listCoveragePoints } from './coverage.ts';
import {
  type CampaignPlan,
  parseCombinationFlags,
  describeVariedOptions,
  isOfThisVersion,
} from './campaign-plan.ts';
import type { Planner } from './combinations.ts';
import type { FailureGroups } from './failure-groups.ts';
import type { ResultLine } from './result-line.ts';
import type { Ending } from './campaign-stop.ts';
import type { UnconfirmedFailures } from './unconfirmed.ts';
import { listCallKinds } from './storage-calls.ts';
import { listBuckets, totalRuns } from './tally.ts';
import { describeSparedFiles } from '../../plan/unsupported.ts';
import { describeRememberedBugs, listUnappliedNotes } from '../../reports/campaign/bugs.ts';

export interface SummaryInput extends Ending, BugInput {
  readonly plan: CampaignPlan;
  readonly path: string;
  readonly workers: number;
  readonly planners: readonly Planner[];
  /** The number of runs of each combination. */
  readonly totals: readonly number[];
  readonly groups: FailureGroups;
  readonly unconfirmed: UnconfirmedFailures;
  readonly elapsedMs: number;
  /** The part of `elapsedMs` in which seeds ran. Default: all of it. */
  readonly searchMs?: number;
  readonly problems: readonly string[];
}

/**
 * Builds a campaign's summary from its accumulated results: statistics overall and for each
 * combination of options, and the groups of failures with commands that reproduce them.
 */
export function summarizeCampaign(input: SummaryInput): CampaignSummary {
  const {
    plan,
    planners,
    tally,
    groups,
    bugs,
    elapsedMs,
    searchMs = elapsedMs,
    endedEarly,
  } = input;
  const commandOf = ({ combination, seed }: ResultLine): string => {
    const planner = planners[combination];
    if (planner === undefined) throw new Error(`expected a combination ${combination}, found none`);
    return formatSeedCommand(plan, planner, seed);
  };
  const combinations = planners.map((_, index) => combinationSummary(input, index));
  const facts = {
    reachedTimeLimit: input.reachedTimeLimit,
    done: tally.done(),
    total: input.totals.reduce((sum, each) => sum + each, 0),
    outcomes: tally.counts,
    combinations,
    obligations: summarizeObligations(input, combinations),
    ...(plan.shard !== undefined && { shard: plan.shard }),
    ...summarizeBugs(input, commandOf),
    failures: groups.list(['invalid', 'crashed'], commandOf),
    unknowns: groups.list(['unknown'], commandOf),
    ...(input.unconfirmed.size > 0 && { unconfirmed: input.unconfirmed.list(commandOf) }),
  };
  const ownDoubts = tally.doubts.difference(bugs.knownDoubts);
  const doubtKinds = [...ownDoubts.union(bugs.doubts)].sort();
  const knownDoubtRuns = countKnownDoubtRuns(facts.combinations);
  const gaps = {
    ...tally.gaps,
    'incomplete-run': tally.gaps['incomplete-run'] - knownDoubtRuns + bugs.doubtfulRuns,
  };
  const seedGroups = plan.combinations.map(({ share }, at) => at - (share?.index ?? 0));
  const { valid, unmet } = decide(campaignConditions, { ...facts, gaps, doubtKinds, seedGroups });
  const otherFindings = groups.listOthers(commandOf);
  const others = countOtherDoubts(otherFindings, valid === 'invalid' ? ownDoubts.size : 0);
  const reason = `${unmet[0]?.reason ?? describeSuccess(facts)}${describeRememberedBugs(facts, bugs.uncertainRuns)}${others}`;
  const unapplied = listUnappliedNotes(facts.unappliedFiles ?? []);
  const storageCalls = listCallKinds(
    planners.map(({ parts }, index) => [parts.system.name, tally.combination(index).storageCalls]),
  );
  const { dtest, node, startedAt, seeds } = plan;
  return {
    schema: 2,
    path: input.path,
    command: withVersion(plan.command, plan),
    startedAt,
    dtest,
    node,
    seeds,
    workers: input.workers,
    valid,
    reason: endedEarly === null ? reason : `${reason}; ${endedEarly}`,
    exitCode: exitCodes[valid],
    endedEarly,
    ...facts,
    ...(otherFindings.length > 0 && { otherFindings }),
    elapsedMs: Math.round(elapsedMs),
    seedsPerSecond: searchMs > 0 ? (1000 * tally.done()) / searchMs : 0,
    virtualMs: tally.virtualMs,
    events: tally.events,
    faults: [...tally.faults.values()],
    landmarks: listCoveragePoints(planners, tally),
    ...(storageCalls.length > 0 && { storageCalls }),
    ...tally.recoveries.summarize(facts.combinations.map(({ system }) => system)),
    operations: tally.operations,
    operationsPerRun: listBuckets(tally.operationsPerRun),
    effectiveFaultsPerRun: listBuckets(tally.effectiveFaultsPerRun),
    problems: [...input.problems, ...unapplied.filter((note) => !input.problems.includes(note))],
  };
}

function summarizeObligations(
  { plan, tally }: SummaryInput,
  summaries: readonly CombinationSummary[],
): CampaignEntry[] {
  // Only some runs may have written to such a file.
  const spared = tally.sparedFiles === undefined ? [] : [describeSparedFiles(tally.sparedFiles)];
  const members = summaries.map(({ system, workload }, index) => {
    const { obligations = [], share } = plan.combinations[index] ?? {};
    // Workloads that share their seeds may have different options of the checker.
    const { settings = '' } = summaries[index - (share?.index ?? 0)] ?? {};
    const asked = [...obligations, ...spared];
    return { system, settings, workload, index, asked };
  });
  const scopes = Map.groupBy(members, ({ system, settings }) => JSON.stringify([system, settings]));
  return [...scopes.values()].flatMap((own) => {
    const { system = '', settings = '' } = own[0] ?? {};
    return tally.obligations.summarize({ system, settings, members: own });
  });
}

function combinationSummary(
  { plan, planners, totals, tally, bugs }: SummaryInput,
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
    ...(bugs.knownDoubtRuns.has(index) && { knownDoubtRuns: bugs.knownDoubtRuns.get(index) ?? 0 }),
    ...(bugs.spoiledRuns.has(index) && { spoiledRuns: bugs.spoiledRuns.get(index) ?? 0 }),
    ...(bugs.knownRuns.has(index) && { knownRuns: bugs.knownRuns.get(index) ?? 0 }),
  };
}

/** Returns the end of the headline, which counts the doubts that its beginning leaves out. */
function countOtherDoubts(groups: readonly FindingGroup[], moreDoubts: number): string {
  const kinds = groups.filter(({ status }) => status === 'doubt').length + moreDoubts;
  return kinds === 0 ? '' : `; also ${plural(kinds, 'kind')} of problem that may be a bug`;
}

function describeSuccess({ outcomes, combinations }: Omit<CampaignFacts, 'gaps'>): string {
  const doubted = countKnownDoubtRuns(combinations);
  const spoiled = countSpoiledRuns(combinations);
  const inconclusive = outcomes.unknown - doubted + spoiled;
  const rest = inconclusive > 0 ? `; ${count(inconclusive)} more proved too little` : '';
  const known = outcomes.invalid + outcomes.crashed + doubted;
  const what = known === 0 ? 'no failure' : 'no new bug';
  return `${what} in ${plural(outcomes.valid + known - spoiled, 'run')}${rest}`;
}

/** Only the campaign's own version knows what a seed chose, so another one leaves that to the command. */
function formatSeedCommand(campaign: CampaignPlan, planner: Planner, seed: number): string {
  const plan = planner.planFor(seed);
  if (isOfThisVersion(campaign)) return formatRunCommand(plan, planner.parts.system);
  const { workload, words, parents = [] } = planner.combination;
  // A derived seed depends on the rest of its campaign.
  if (parents.length > 0) return withVersion(campaign.command, campaign);
  const world = words.includes('--world') ? [] : ['--world', plan.world];
  const args = ['dtest', 'run', workload, ...words, ...world, '--seed', String(seed)];
  return withVersion(args.map((arg) => shellQuote(maskSecrets(arg))).join(' '), campaign);
}

function withVersion(command: string, plan: CampaignPlan): string {
  // The version is saved data, and a line break in it would end the comment.
  return isOfThisVersion(plan) ? command : `${command} # needs dtest ${encodeURI(plan.dtest)}`;
}
