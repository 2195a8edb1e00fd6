import type { JsonObject } from '../core/json.ts';
import type { Reporter } from '../core/run/reporter.ts';
import { formatRoles } from '../core/system/roles.ts';
import type { Run, ThresholdResult } from '../core/run/run.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { explain, getExplanation } from './explanation/explain.ts';
import { formatExplanation } from './explanation/text.ts';
import { formatMeasured } from './format.ts';
import {
  type JunitCase,
  type JunitProblem,
  formatClassName,
  junitDocument,
  listSkippedCases,
} from './junit-document.ts';
import { shorten } from '../core/visible-text.ts';
import { listRunCommands } from './replay-command.ts';
import { formatGeography } from '../core/cluster/geography.ts';
import { formatFindingLines } from './findings.ts';
import type { Outcome } from '../core/verdict/exit-codes.ts';
import { formatElements } from './document/verbose.ts';
import { listPeriodElements } from './run-document.ts';

/**
 * Renders `junit.xml` for CI: one suite for the run, with a case for each verdict and threshold.
 */
export const junit: Reporter = {
  name: 'junit',
  summary: 'junit.xml: verdict, checkers and thresholds as test cases, for CI',
  render: (run) => [{ path: 'junit.xml', content: renderRunJunit(run) }],
};

/** This and higher exit codes mean that the harness failed, not the system. */
const firstHarnessCode = 254;

export function renderRunJunit(run: Run, outcome: Outcome = run.results): string {
  const { plan, results } = run;
  const { conditions: _, operations: __, script: ___, ...shown } = plan;
  const { settings, faults, seed, roles, geography, ...rest } = shown;
  const named = Object.entries(settings).map(([name, value]) => [`settings.${name}`, value]);
  return junitDocument({
    name: run.name,
    outcome,
    className: formatClassName(plan.system, plan.workload),
    startedAt: run.startedAt,
    seconds: results.stats.durationMs / 1000,
    properties: {
      seed,
      command: run.command,
      ...rest,
      geography: geography && formatGeography(geography),
      roles: roles && formatRoles(roles),
      ...(Object.fromEntries(named) as JsonObject),
      faults: faults.length,
    },
    cases: buildCases(run),
    output: [
      ...formatFindingLines(results.findings),
      ...listRunCommands(run),
      `${run.path}/report.html`,
      ...formatElements(listPeriodElements(run)),
    ]
      .join('\n')
      .trimEnd(),
  });
}

/**
 * Builds the test cases. The first is the whole run, which can be unknown although every checker
 * passed, if its faults had no effect. Unknown is a failure with a separate type, because it must
 * not pass CI.
 */
export function buildCases(run: Run): JunitCase[] {
  const { results } = run;
  const isHarness = results.exitCode >= firstHarnessCode;
  const runVerdict: Verdict = { checker: 'run', valid: results.valid, summary: results.reason };
  const { reason } = results;
  const runProblem: JunitProblem | null = isHarness
    ? { kind: 'error', type: 'harness', message: reason, text: reason }
    : verdictProblem(runVerdict, formatExplanation(getExplanation(run)));
  return [
    { name: 'run', seconds: results.stats.durationMs / 1000, problem: runProblem },
    ...leaves(results.verdict).map((verdict) => ({
      name: `checker ${shorten(verdict.checker, 100)}`,
      problem: verdictProblem(
        verdict,
        formatExplanation(explain({ history: run.history, results: { verdict } })),
      ),
    })),
    ...results.thresholds.map((threshold) => ({
      name: `threshold ${shorten(threshold.text, 100)}`,
      problem: thresholdProblem(threshold),
    })),
    ...listSkippedCases(results.exercised?.obligations),
  ];
}

const maxVerdicts = 500;

/** Returns the verdicts that have no parts. */
function leaves(verdict: Verdict): Verdict[] {
  const parts = verdict.parts ?? [];
  return parts.length === 0 ? [verdict] : parts.flatMap(leaves).slice(0, maxVerdicts);
}

function verdictProblem(verdict: Verdict, evidence: string): JunitProblem | null {
  if (verdict.valid === 'valid') return null;
  const text = evidence === '' ? verdict.summary : `${verdict.summary}\n\n${evidence}`;
  return { kind: 'failure', type: verdict.valid, message: verdict.summary, text };
}

function thresholdProblem(threshold: ThresholdResult): JunitProblem | null {
  const { text, met, why } = threshold;
  if (met) return null;
  const reason = why === undefined ? '' : `; ${why}`;
  const message = `expected ${text}, measured ${formatMeasured(threshold)}${reason}`;
  return { kind: 'failure', type: 'threshold', message, text: message };
}
