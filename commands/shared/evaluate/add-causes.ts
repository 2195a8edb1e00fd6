// This is apart from `diagnosis/`, so that checking a history does not load every system and nemesis.
import type { NodeLog } from '../../../checkers/log-patterns.ts';
import type { Plan, Results, Run } from '../../../core/run/run.ts';
import type { System } from '../../../core/system/system.ts';
import { findExposure, findLoggedLines } from '../../../diagnosis/bugs/exposure.ts';
import { classifyFailure, getFailureSignature } from '../../../diagnosis/failure-kind.ts';
import { findCauses } from '../../../diagnosis/causes.ts';
import type { Execution } from '../../../runner/execution.ts';
import { mentionOutside } from '../../../runner/verdict/evaluate.ts';
import { readLabelNs } from '../../../runner/logs/line-times.ts';
import { getNemeses } from '../../../plan/registry/parts.ts';
import type { History } from '../../../core/history/history.ts';
import { findCounterexample, formatViolationId } from '../../../diagnosis/evidence/witness.ts';
import { findFollowedCause, leadWith } from '../../../diagnosis/bugs/lead-with.ts';
import type { Cause } from '../../../core/verdict/cause.ts';
import { listBugs } from '../../../diagnosis/bugs/run-bugs.ts';

interface CauseContext {
  readonly plan: Plan;
  readonly system: System;
  /** They are read only if the plan watches for lines. */
  readonly logs: Iterable<NodeLog>;
  /** Whether they come from the run's directory. Until a log is saved, its times are on the world's clock. */
  readonly areLogsSaved: boolean;
  /** Those of the saved run, which name the bug that a replay follows. */
  readonly facts?: Run['facts'] | undefined;
}

/** Adds to the results of a run with a violation or a doubt what identifies its bugs. */
export function addCauses(
  results: Results,
  execution: Execution,
  { plan, system, logs, areLogsSaved, facts: savedFacts }: CauseContext,
): Results {
  const hasDoubt = results.findings?.some(({ status }) => status === 'doubt') === true;
  if (results.valid !== 'invalid' && !hasDoubt) return results;
  const { history, statusSamples, machineEvents = [], facts } = execution;
  const originNs = execution.originNs ?? Number(facts.originNs ?? 0);
  const records = {
    history,
    plan,
    statusSamples,
    nemeses: new Map(Object.entries(getNemeses(system))),
    timeline: machineEvents.map((event) => ({ ...event, timeNs: event.timeNs - originNs })),
  };
  const logLines = findLoggedLines(plan.watchedLines ?? [], logs, (line) => {
    const labelNs = readLabelNs(line);
    return labelNs === undefined || areLogsSaved ? labelNs : labelNs - originNs;
  });
  const exposure = { sinceNs: findExposure(records), ...(logLines.length > 0 && { logLines }) };
  const explain = ({ causes: _, ...judged }: Results): Results => {
    const causes = findCauses({ ...records, results: judged });
    return { ...judged, ...(causes && { causes }), exposure };
  };
  const findSubject = (judged: Results): Cause | undefined =>
    findFollowedCause(judged, savedFacts) ?? listBugs(judged)[0]?.cause;
  const explained = explain(results);
  const led = leadWithBug(explained, findSubject(explained));
  const told =
    led === explained
      ? explained
      : explain({ ...led, reason: mentionOutside(led.reason, execution.outside) });
  return mentionOrigin(told, findSubject(told), history);
}

/** A verdict that quotes a consequence of the bug keeps it, because that is what the clients saw. */
function leadWithBug(results: Results, cause: Cause | undefined): Results {
  const { consequences = [] } = listBugs(results).find((bug) => bug.cause === cause) ?? {};
  const isTold = consequences.includes(getFailureSignature(results.verdict) ?? '');
  return cause === undefined || isTold ? results : leadWith(results, cause);
}

/** A verdict may quote what is only a consequence. The headline then begins with the violation that a campaign lists. */
function mentionOrigin(results: Results, subject: Cause | undefined, history: History): Results {
  const quoted = findCounterexample({ history, results })?.violation;
  const violations = listBugs(results).flatMap(({ cause }) => cause?.violation ?? []);
  const first = subject?.violation;
  if (quoted === undefined || first === undefined) return results;
  const isBug = violations.some(({ id }) => id === formatViolationId(0, quoted));
  if (isBug) return results;
  // The runner and the workload `leader` both see a lasting split brain, and report it under one name.
  const { checker, signature } = classifyFailure(results.verdict) ?? {};
  const isSeenTwice =
    first.kind === 'anomaly' && first.checker === checker && first.signature !== signature;
  return {
    ...results,
    reason: isSeenTwice ? first.summary : `${first.summary}; later, ${results.reason}`,
  };
}
