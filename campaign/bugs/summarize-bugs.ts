// Compares the bugs that a campaign has seen with those that its project remembers.
import type { BugFile } from '../../api/bugs/bug-file.ts';
import type { MeasuredPlan } from '../../api/bugs/measured-plan.ts';
import { findRemembered, formatScopedIdentity } from '../../api/bugs/project-bugs.ts';
import { isSamePlan } from '../../api/bugs/seed-plan.ts';
import type { Bug } from '../../diagnosis/bugs/identity.ts';
import {
  type BugExample,
  type BugStatus,
  type BugSummary,
  type RegressionSummary,
  bugStatuses,
} from '../../reports/campaign/bug-summary.ts';
import {
  computePValue,
  hasRisen,
  significance,
  sumRecurrences,
} from '../../runner/verdict/rates.ts';
import { listDigestBugs } from '../digest.ts';
import type { ResultLine } from '../result-line.ts';
import { type Tally, totalRuns } from '../tally.ts';
import { type BugGroup, type BugTally, countRunsOf } from './bug-tally.ts';
import type { RegressionLine, RegressionTest } from './regressions.ts';
import type { CampaignScope } from './scopes.ts';

export interface BugInput {
  readonly bugs: BugTally;
  readonly tally: Tally;
  readonly regressionTests: readonly RegressionTest[];
  /** The finished tests, by key. */
  readonly regressions: ReadonlyMap<string, RegressionLine>;
}

/** Lists the bugs by status, and within a status the mildest first. */
export function summarizeBugs(
  input: BugInput,
  commandOf: (line: ResultLine) => string,
): readonly BugSummary[] {
  const { bugs } = input;
  const groups = bugs.listGroups();
  const seen = groups.map((group) => ({
    ...summarizeBug(group.scope, group.bug, group, input),
    ...describeExample(group, commandOf),
  }));
  const unseen = bugs.scopes.flatMap((scope) =>
    scope.remembered
      .filter((file) => findRemembered(scope.remembered, file) === file)
      .filter((file) => !groups.some((group) => group.scope === scope && group.bug === file))
      .map((file) => summarizeBug(scope, file, undefined, input)),
  );
  const elsewhere = bugs.scopes.flatMap(({ system, fixedElsewhere }) =>
    fixedElsewhere.map((file) => summarizeUntestedBug(file, system.name)),
  );
  const rank = ({ status }: BugSummary): number => bugStatuses.indexOf(status);
  return [...seen, ...unseen, ...elsewhere].sort((one, other) => rank(one) - rank(other));
}

/** Returns how often each combination of a scope showed a bug. Every run counts, also an inconclusive one. */
export function listRates(
  scope: CampaignScope,
  group: BugGroup | undefined,
  tally: Tally,
): readonly MeasuredPlan[] {
  return scope.combinations
    .map(({ index, plan }) => ({
      ...plan,
      failures: group?.counts.get(index) ?? 0,
      times: totalRuns(tally.combination(index).counts),
    }))
    .filter(({ times }) => times > 0);
}

function summarizeBug(
  scope: CampaignScope,
  bug: Bug,
  group: BugGroup | undefined,
  input: BugInput,
): BugSummary {
  const file = findRemembered(scope.remembered, bug);
  const rates = listRates(scope, group, input.tally);
  const frequency = file && compareRates(file, rates);
  const regression = summarizeRegression(formatScopedIdentity(scope, bug), input);
  const status = findStatus(file, group !== undefined, frequency);
  const isUntested = status === 'fixed' && regression === undefined;
  return {
    status,
    title: file?.title ?? group?.saved[0]?.[0].bug.title ?? bug.title,
    identity: bug.identity,
    system: scope.system.name,
    settings: scope.settings,
    count: group === undefined ? 0 : countRunsOf(group),
    of: sumRecurrences(rates).times,
    ...(file && { file: file.path, note: file.note }),
    ...(frequency && { frequency }),
    ...(regression && { regression }),
    ...(isUntested && { notTested: 'its plan belongs to another world or shard' }),
  };
}

function summarizeUntestedBug(file: BugFile, system: string): BugSummary {
  const { title, identity, settings, path, note } = file;
  const notTested = 'its plan has other settings than any combination of this campaign';
  const unseen = { count: 0, of: 0, notTested };
  return { status: 'fixed', title, identity, system, settings, file: path, note, ...unseen };
}

function findStatus(
  file: BugFile | undefined,
  isSeen: boolean,
  frequency: BugSummary['frequency'],
): BugStatus {
  if (file === undefined) return 'new';
  if (file.status === 'fixed') return isSeen ? 'returned' : 'fixed';
  if (frequency === undefined) return 'known';
  const { before, now } = frequency;
  if (isSeen) return hasRisen(before, now) ? 'more-frequent' : 'known';
  return computePValue(before, now.times) < significance ? 'gone' : 'known';
}

/** Other flags give another rate, so only equal combinations are compared. */
function compareRates(
  { campaigns }: BugFile,
  rates: readonly MeasuredPlan[],
): BugSummary['frequency'] {
  const pairs = rates.flatMap((now) => {
    const before = campaigns.find((each) => isSamePlan(each, now));
    return before === undefined ? [] : { before, now };
  });
  if (pairs.length === 0) return undefined;
  return {
    before: sumRecurrences(pairs.map(({ before }) => before)),
    now: sumRecurrences(pairs.map(({ now }) => now)),
  };
}

function summarizeRegression(
  key: string,
  { regressionTests, regressions }: BugInput,
): RegressionSummary | undefined {
  const test = regressionTests.find((each) => each.key === key);
  if (test === undefined) return undefined;
  const line = regressions.get(key);
  const passes = line?.passes ?? 0;
  const problem = line && describeProblem(line, test);
  const chance = computePValue(test.file.plan, passes);
  return { passes, needed: test.needed, chance, ...(problem !== undefined && { problem }) };
}

function describeProblem(
  { suspect, passes, whyInconclusive }: RegressionLine,
  { needed }: RegressionTest,
): string | undefined {
  if (suspect === undefined) {
    const why = whyInconclusive === undefined ? '' : `, most often because ${whyInconclusive}`;
    return passes < needed ? `most runs of its plan were inconclusive${why}` : undefined;
  }
  const { line, command, path } = suspect;
  const doubt = line.otherFindings?.find(({ status }) => status === 'doubt');
  if (listDigestBugs(line).length > 0 && doubt === undefined) return undefined;
  return `${(line.gap === undefined ? doubt : line)?.reason ?? 'a run had no verdict'} (${path ?? command})`;
}

function describeExample(
  group: BugGroup,
  commandOf: (line: ResultLine) => string,
): Pick<BugSummary, 'needs'> & { readonly example: BugExample } {
  const [{ bug, bugNumber, line, command }, path] = group.saved[0] ?? [group.mildest, null];
  const { faults } = group.mildest.bug;
  const reason = bug.reason ?? line.reason ?? '';
  return {
    ...(faults && { needs: faults }),
    example: { seed: line.seed, reason, command: command ?? commandOf(line), path, bugNumber },
  };
}
