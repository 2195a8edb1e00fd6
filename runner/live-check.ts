import { models } from '../checkers/models/index.ts';
import { type History, historyOf } from '../core/history/history.ts';
import { listKeyGroups } from '../core/history/read-history.ts';
import { isMonitored } from '../core/cluster/incarnation.ts';
import type { TimeRange } from '../core/run/run.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { listFaultWindows } from './faults/fault-windows.ts';
import { checkLeaderReports } from './leader-reports/check.ts';
import { hasCrashed } from './monitor.ts';
import type { RunContext } from './run-context.ts';
import type { Test } from './test.ts';
import { startLiveCheck } from './early-stop.ts';

// These checks run between operations, so a hard history must not delay the load for long. The
// final check has a separate budget.

/** A longer search yields to the event loop, which virtual time does not allow. */
export const maxStepsPerCheck = 40_000;
const minIntervalMs = 500;
/**
 * The time of the first check, except with `--fail-fast`. A replay repeats only the operations before
 * the stop. After a shorter time there are so few that a race recurs too rarely to confirm a fix.
 * A longer time would delay the verdict and lengthen every replay.
 */
const firstCheckMs = 1000;
/** The scheduler and the garbage collector cause shorter pauses too. */
const minPauseMs = 20;
const nodeIntervalMs = 1000;
/** The share of the run's time that periodic checks should take. */
const checkingShare = 0.03;
/** Virtual time cannot measure that share. With this growth of the intervals, all checks cost as much as three final ones. */
const virtualGrowth = 0.5;

/**
 * Watches the history and the nodes until `signal` aborts, if the plan may stop early. Calls
 * `onViolation` at a violation that nothing later can excuse. Returns a growing list of the times in
 * which a check kept the clients, which share its thread, waiting.
 */
export function watchForViolation(
  context: RunContext,
  signal: AbortSignal,
  onViolation: () => void,
): readonly TimeRange[] {
  const pauses: TimeRange[] = [];
  const { plan } = context.test;
  if (plan.stopsEarly !== true && plan.failFast !== true) return pauses;
  for (const watch of [watchHistory, watchNodes]) {
    watch(context, signal, pauses).then(
      (isViolated) => isViolated && !signal.aborted && onViolation(),
      // A check that throws does so again at the end of the run.
      () => undefined,
    );
  }
  return pauses;
}

/** Whether a crash, the leader reports or the history so far have a violation that nothing later can excuse. */
export async function isRunViolated(context: RunContext): Promise<boolean> {
  const nodes = context.cluster.nodes.map(({ id }) => id);
  const isViolated =
    (await hasCrashed(nodes, context)) ||
    (await checkLeaderReports(context))?.valid === 'invalid' ||
    // A check that throws does so again at the end of the run.
    (await isAnyKeyViolated(context).catch(() => false));
  return isViolated && !isFaultChanging(context);
}

async function watchNodes(context: RunContext, signal: AbortSignal): Promise<boolean> {
  const { test, cluster, observer } = context;
  if (observer.reports === undefined && !cluster.nodes.some(isMonitored)) return false;
  for (;;) {
    await test.clock.sleep(nodeIntervalMs, signal);
    if (signal.aborted) return false;
    const isViolated =
      (await hasSilentNodeCrashed(context)) ||
      (await checkLeaderReports(context))?.valid === 'invalid';
    if (isViolated && !isFaultChanging(context)) return true;
  }
}

/** A fault can be an excuse only once it has reported what its injection or its healing did. */
function isFaultChanging({ recorder }: RunContext): boolean {
  return listFaultWindows(recorder.history()).some(
    ({ activeNs, healNs, endNs }) =>
      endNs === Infinity && (activeNs === undefined || healNs !== undefined),
  );
}

/** Asking a container for its exits is slow, so only a node that does not respond is examined. */
async function hasSilentNodeCrashed(context: RunContext): Promise<boolean> {
  const { statuses = {} } = context.observer.statusSamples.at(-1) ?? {};
  const silent = Object.keys(statuses).filter((node) => statuses[node] === null);
  return silent.length > 0 && (await hasCrashed(silent, context));
}

/** Checks the history so far, or the part of it with some keys. Open operations count as indeterminate. */
async function isHistoryViolated({ plan, workload }: Test, part: History): Promise<boolean> {
  const checker = workload.checker(plan);
  if (!checker.isIrrevocable) return false;
  const events = [...part.events()];
  const context = { maxSteps: maxStepsPerCheck, isPrefix: true };
  const verdict = await checker.check(historyOf(events), context);
  if (verdict.valid !== 'invalid' || !checker.isIrrevocable(verdict)) return false;
  // A user's model may lack a rule for indeterminate operations. A stream waits for their results.
  const model = workload.checkerSpec?.model;
  const needsStream = model !== undefined && !(model in models);
  return !needsStream || events.some(startLiveCheck(checker));
}

async function isAnyKeyViolated({ test, recorder }: RunContext): Promise<boolean> {
  for (const group of listKeyGroups(recorder.history())) {
    if (await isHistoryViolated(test, group)) return true;
  }
  return false;
}

/** Of a long history, each check takes one group of keys, and moves on once the workload has replaced them. */
async function watchHistory(
  context: RunContext,
  signal: AbortSignal,
  pauses: TimeRange[],
): Promise<boolean> {
  const { test, recorder } = context;
  const { plan, workload, clock } = test;
  const checker = workload.checker(plan);
  // The stream of --fail-fast waits for open operations, which takes long only in real time.
  const isStreamEnough =
    plan.failFast === true && checker.stream && worldTraits[plan.world].hasVirtualTime;
  if (!checker.isIrrevocable || isStreamEnough) return false;
  let checkedGroups = 0;
  for (let intervalMs = plan.failFast === true ? 0 : firstCheckMs; ;) {
    await clock.sleep(Math.max(minIntervalMs, intervalMs), signal);
    if (signal.aborted) return false;
    const startMs = recorder.nowNs() / 1e6;
    const [group, next] = listKeyGroups(recorder.history()).slice(checkedGroups);
    const isViolated = group !== undefined && (await isHistoryViolated(test, group));
    if (next !== undefined) checkedGroups++;
    // The cost is zero in virtual time, and inflated on a busy machine.
    const costMs = recorder.nowNs() / 1e6 - startMs;
    if (costMs >= minPauseMs) pauses.push({ fromMs: startMs, toMs: startMs + costMs });
    if (isViolated) return true;
    const growth = worldTraits[plan.world].hasVirtualTime ? virtualGrowth : 0.1;
    const usualMs = next === undefined ? growth * startMs : 0;
    intervalMs = Math.min(Math.max(usualMs, costMs / checkingShare), startMs);
  }
}
