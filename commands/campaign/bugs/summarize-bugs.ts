// Compares the bugs that a campaign has seen with those that its project remembers.
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import type { MeasuredPlan } from '../../shared/bugs/measured-plan.ts';
import { formatConfirmCommand } from '../../shared/bugs/replay-arguments.ts';
import { isSamePlan } from '../../shared/bugs/seed-plan.ts';
import { isDoubt } from '../../../diagnosis/bugs/identity.ts';
import { explainUndecided } from '../../../diagnosis/bugs/matching.ts';
import {
  type BugExample,
  type BugStatus,
  type BugSummary,
  type RegressionSummary,
  bugStatuses,
} from '../../../core/run/bug-summary.ts';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';
import {
  computeMissChance,
  countFailuresForRise,
  hasRisen,
  significance,
  sumRecurrences,
} from '../../../runner/verdict/rates.ts';
import { listDigestBugs } from '../digest.ts';
import type { ResultLine } from '../result-line.ts';
import { type Tally, totalRuns } from '../tally.ts';
import { isAvoided } from './avoid-known.ts';
import type { BugGroup, BugTally } from './bug-tally.ts';
import { assessKnownBugs } from './known-runs.ts';
import { type RegressionLine, type RegressionTest, formatTestKey } from './regressions.ts';
import type { CampaignScope } from './scopes.ts';
import type { Occurrence } from './occurrences.ts';
import { type Unapplied, listUnappliedFiles } from './unapplied-files.ts';
import { listOtherVarieties } from './varieties.ts';

export interface BugInput {
  readonly bugs: BugTally;
  readonly tally: Tally;
  readonly regressionTests: readonly RegressionTest[];
  /** The finished tests, by key. */
  readonly regressions: ReadonlyMap<string, RegressionLine>;
}

type CommandOf = (line: ResultLine) => string;

/** Lists the bugs by status, and within a status the mildest first. */
export function summarizeBugs(
  input: BugInput,
  commandOf: CommandOf,
): Required<Pick<CampaignSummary, 'bugs'>> & Pick<CampaignSummary, 'doubts' | 'unappliedFiles'> {
  const { scopes } = input.bugs;
  // A crash that may be a known one is no bug of its own. The campaign reports it as a doubt.
  const groups = input.bugs
    .listGroups()
    .filter(({ scope, mildest }) => explainUndecided(scope.remembered, mildest.bug) === undefined);
  const seen = groups.map((group) => summarizeGroup(group, input, commandOf));
  const { doubts, failures = [] } = Object.groupBy(seen, (bug) =>
    bug.status === 'new' && isDoubt(bug) ? 'doubts' : 'failures',
  );
  const unseen = scopes.flatMap((scope) =>
    scope.remembered
      .filter((file) => !groups.some((group) => group.file === file))
      .map((file) => summarizeFile(scope, file, undefined, input)),
  );
  const unapplied = listUnappliedFiles(scopes);
  const others = unapplied.filter((each) => each.elsewhere?.file.status !== 'fixed');
  const rank = ({ status }: BugSummary): number => bugStatuses.indexOf(status);
  const bugs = [...failures, ...unseen, ...unapplied.flatMap(summarizeUntestedBug)];
  return {
    bugs: bugs.sort((one, other) => rank(one) - rank(other)),
    ...(doubts && { doubts }),
    ...(others.length > 0 && { unappliedFiles: others.map(({ elsewhere: _, ...file }) => file) }),
  };
}

/** Returns how often each combination of a scope showed a bug. Inconclusive runs count, but not those that avoided a known bug. */
export function listRates(
  scope: CampaignScope,
  group: BugGroup | undefined,
  { plainRuns }: BugTally,
): readonly MeasuredPlan[] {
  return scope.combinations.map(({ index, plan }) => ({
    ...plan,
    failures: group?.plainRuns.get(index) ?? 0,
    times: plainRuns.get(index) ?? 0,
  }));
}

function summarizeGroup(group: BugGroup, input: BugInput, commandOf: CommandOf): BugSummary {
  const { scope, file, mildest, varieties, saved, runs, uncertainRuns, needs } = group;
  const [best, path] = saved[0] ?? [mildest, null];
  const { title, identity } = best.bug;
  const isApproximate = uncertainRuns > 0 || (best.bug.isApproximate && !file?.logLine) === true;
  // The varieties are those of whole runs, on one machine and in a merge. A shard's shortened run has another story.
  const otherExamples = listOtherVarieties(varieties, best.whole ?? best).map((each) => {
    const kept = saved.find(([{ line, whole }]) => line === each.line && whole === undefined);
    return createExample(each, kept?.[1] ?? null, commandOf);
  });
  return {
    ...(file === undefined
      ? { status: 'new', title, identity, ...describeScope(scope, input), count: runs }
      : summarizeFile(scope, file, group, input)),
    ...(isApproximate && { isApproximate: true }),
    ...(isApproximate && file === undefined && needs && { faultClasses: needs }),
    ...(mildest.bug.faults && { needs: mildest.bug.faults }),
    ...(mildest.bug.faults && mildest.line !== best.line && { mildestSeed: mildest.line.seed }),
    example: createExample(best, path, commandOf),
    ...(otherExamples.length > 0 && { otherExamples }),
  };
}

function describeScope(
  { system, settings, combinations }: CampaignScope,
  { tally }: BugInput,
): Pick<BugSummary, 'system' | 'settings' | 'of'> {
  const runs = combinations.map(({ index }) => totalRuns(tally.combination(index).counts));
  return { system: system.name, settings, of: runs.reduce((sum, each) => sum + each, 0) };
}

function summarizeFile(
  scope: CampaignScope,
  file: BugFile,
  group: BugGroup | undefined,
  input: BugInput,
): BugSummary {
  const { title, identity, needs, logLine, path, note } = file;
  const rates = listRates(scope, group, input.bugs);
  const frequency = compareRates(file, rates);
  const scoped = describeScope(scope, input);
  const avoidingRuns = isAvoided(file) ? scoped.of - sumRecurrences(rates).times : 0;
  const key = formatTestKey(scope, file);
  const { notTested } = input.regressions.get(key) ?? {};
  const regression = notTested === undefined ? summarizeRegression(key, input) : undefined;
  const status = findStatus(file, group !== undefined, frequency);
  const isUntested = status === 'fixed' && regression === undefined;
  const plan = scope.combinations[0]?.planner.planFor(0);
  return {
    status,
    title,
    identity,
    ...(logLine === undefined
      ? needs && { isApproximate: true, faultClasses: needs }
      : { logLine }),
    ...scoped,
    count: group?.runs ?? 0,
    ...(avoidingRuns > 0 && { avoidingRuns }),
    file: path,
    note,
    ...(plan && { confirmCommand: formatConfirmCommand(file, scope.system, plan) }),
    ...(frequency && { frequency }),
    ...(regression && { regression }),
    ...(isUntested && { notTested: notTested ?? 'its plan belongs to another world or shard' }),
  };
}

function summarizeUntestedBug({ elsewhere, reason }: Unapplied): BugSummary | [] {
  if (elsewhere?.file.status !== 'fixed') return [];
  const { system, file } = elsewhere;
  const { title, identity, settings, path, note } = file;
  const unseen = { count: 0, of: 0, notTested: reason };
  return { status: 'fixed', title, identity, system, settings, file: path, note, ...unseen };
}

function findStatus(file: BugFile, isSeen: boolean, frequency: BugSummary['frequency']): BugStatus {
  if (file.status === 'fixed') return isSeen ? 'returned' : 'fixed';
  if (file.status === 'open') return 'open';
  if (frequency === undefined) return 'known';
  const { before, now } = frequency;
  if (isSeen) return hasRisen(before, now) ? 'more-frequent' : 'known';
  const chance = computeMissChance({ ...before, isSelected: true }, now.times);
  return chance < significance ? 'gone' : 'known';
}

/** Other flags give another rate, so only equal combinations are compared. */
function compareRates(
  { campaigns }: BugFile,
  rates: readonly MeasuredPlan[],
): BugSummary['frequency'] {
  const pairs = rates.flatMap((now) => {
    const before = campaigns.find((each) => isSamePlan(each, now));
    return before === undefined || now.times === 0 ? [] : { before, now };
  });
  if (pairs.length === 0) return undefined;
  const before = sumRecurrences(pairs.map((each) => each.before));
  const now = sumRecurrences(pairs.map((each) => each.now));
  const failuresForRise = countFailuresForRise(before, now.times);
  return { before, now, ...(failuresForRise !== undefined && { failuresForRise }) };
}

function summarizeRegression(
  key: string,
  { regressionTests, regressions }: BugInput,
): RegressionSummary | undefined {
  const test = regressionTests.find((each) => each.key === key);
  if (test === undefined) return undefined;
  const line = regressions.get(key);
  const { passes = 0, ambiguousRuns, isReduced } = line ?? {};
  const problem = line && describeProblem(line, test);
  return {
    passes,
    needed: test.needed,
    // The bug may be back in each run that was put down to a known one, and a reduced plan has another rate.
    chance:
      (ambiguousRuns ?? isReduced) === undefined ? computeMissChance(test.file.plan, passes) : 1,
    ...(isReduced && { isReduced }),
    ...(ambiguousRuns !== undefined && { ambiguousRuns }),
    ...(problem !== undefined && { problem }),
  };
}

function describeProblem(
  { suspect, passes, whyInconclusive }: RegressionLine,
  { scope }: RegressionTest,
): string | undefined {
  if (suspect === undefined) {
    const why = whyInconclusive === undefined ? '' : `, most often because ${whyInconclusive}`;
    return passes === 0 ? `the runs of its plan were inconclusive${why}` : undefined;
  }
  const { line, command, path } = suspect;
  const [kind] = assessKnownBugs(line, scope.remembered).doubts;
  if (listDigestBugs(line).length > 0 && kind === undefined) return undefined;
  const doubt = line.otherFindings?.find((each) => each.status === 'doubt' && each.kind === kind);
  const reason = (line.gap === undefined ? doubt : line)?.reason ?? kind;
  return `${reason ?? 'a run had no verdict'} (${path ?? command})`;
}

function createExample(
  occurrence: Occurrence,
  path: string | null,
  commandOf: CommandOf,
): BugExample {
  const { bug, bugNumber, line, command = commandOf(line) } = occurrence;
  return { seed: line.seed, reason: bug.reason ?? line.reason ?? '', command, path, bugNumber };
}
