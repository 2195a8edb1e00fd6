import { plural } from '../format.ts';
import {
  type JunitCase,
  type JunitProblem,
  formatClassName,
  junitDocument,
  listSkippedCases,
} from '../junit-document.ts';
import {
  type CampaignSummary,
  type Group,
  countConclusiveRuns,
} from '../../core/run/campaign-summary.ts';
import { formatBugAddress } from '../replay-command.ts';
import { type BugSummary, isFailing, isPassed } from '../../core/run/bug-summary.ts';
import { describeCount, formatBugLines, labelBug, statusLabels } from './bugs.ts';
import { labelGroup } from './tables.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';

/**
 * Renders a campaign's `junit.xml` for CI, with one test case per combination of workload, system,
 * faults and settings, and one per bug.
 */
export function renderCampaignJunit(summary: CampaignSummary, outcome: Outcome = summary): string {
  const { combinations, command, seeds } = summary;
  const cases = combinations.map((each, index): JunitCase => ({
    name: [each.nemesis, each.settings].filter((part) => part !== '').join(', '),
    className: formatClassName(each.system, each.workload),
    problem: findProblem(summary, index),
  }));
  cases.push(...summary.bugs.map((bug, _, all) => createBugCase(bug, all)));
  cases.push(...(summary.unconfirmed ?? []).map(createUnconfirmedCase));
  cases.push(...listSkippedCases(summary.obligations));
  // A campaign can be unknown although each of its combinations has valid runs.
  if (summary.valid === 'unknown') {
    const text = listing(summary.unknowns);
    cases.push({
      name: 'verdict',
      problem: { kind: 'failure', type: 'unknown', message: summary.reason, text },
    });
  }
  return junitDocument({
    name: 'campaign',
    outcome,
    className: 'dtest.campaign',
    startedAt: summary.startedAt,
    seconds: summary.elapsedMs / 1000,
    properties: { seed: seeds, command },
    cases,
    output:
      `${listing([...summary.unknowns, ...(summary.otherFindings ?? [])])}\n${command}\n${summary.path}/summary.html`.trimStart(),
  });
}

/** A known bug is a skipped case, as an expected failure is in other test runners. */
function createBugCase(bug: BugSummary, all: readonly BugSummary[]): JunitCase {
  const message = `${statusLabels[bug.status]}: ${describeCount(bug)}`;
  const text = formatBugLines(bug).join('\n');
  const isTested =
    bug.status === 'fixed' && bug.regression !== undefined && isPassed(bug.regression);
  const problem: JunitProblem = isFailing(bug)
    ? { kind: 'failure', type: 'invalid', message, text }
    : { kind: 'skipped', type: 'skipped', message, text };
  return { name: labelBug(bug, all), className: 'dtest.bugs', problem: isTested ? null : problem };
}

function createUnconfirmedCase(group: Group): JunitCase {
  const message = `unconfirmed: ${plural(group.count, 'run')}`;
  const problem = { kind: 'failure', type: 'unknown', message, text: listing([group]) } as const;
  return { name: labelGroup(group), className: 'dtest.unconfirmed', problem };
}

/**
 * A combination fails if a run has a bug that is not known, or if all its runs were inconclusive, which must not pass
 * CI.
 */
function findProblem(summary: CampaignSummary, index: number): JunitProblem | null {
  const combination = summary.combinations[index];
  if (combination === undefined) return null;
  const { outcomes, knownRuns = 0 } = combination;
  const failed = outcomes.invalid + outcomes.crashed - knownRuns;
  if (failed > 0) {
    const text = listing(summary.failures, index);
    return { kind: 'failure', type: 'invalid', message: `${plural(failed, 'run')} failed`, text };
  }
  if (countConclusiveRuns(combination) > 0) return null;
  if (combination.done === 0)
    return { kind: 'skipped', type: 'skipped', message: 'no run was executed', text: '' };
  const text = listing(summary.unknowns, index);
  return { kind: 'failure', type: 'unknown', message: 'all runs were inconclusive', text };
}

function listing(groups: readonly Group[], index?: number): string {
  const lines = groups.flatMap((group) => {
    const matching = group.examples.filter(
      ({ combination }) => index === undefined || combination === index,
    );
    return matching.length === 0
      ? []
      : [
          labelGroup(group),
          ...matching.flatMap(({ reason, command, path }) => [
            `  ${reason}`,
            ...(path === null ? [] : [`  dtest replay ${formatBugAddress(path)}`]),
            `  ${command}`,
          ]),
        ];
  });
  return lines.join('\n');
}
