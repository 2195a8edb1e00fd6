import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type NodeReport, nextCommand } from './choose-view.ts';
import { isCaughtUp, isCutOffFromDecider, isPrimary } from './commit.ts';
import { caughtUpDownstream, unresponsiveDownstream } from './send-log.ts';
import { stepRegister, findViewManager } from './view-register.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/**
 * Sends this node's report to the view manager. If this node is the manager, proposes a new view
 * when needed.
 */
export function reportOrManage(context: StepContext): void {
  const { state, nowMs } = context;
  const { register, self } = state;
  const { isSelf, other } = findViewManager(state);
  const report = createReport(context);
  if (!isSelf) {
    register.watchingSinceMs = undefined;
    if (other !== undefined) sendEarly(context, other, { kind: 'report', ...report });
    return;
  }
  if (register.watchingSinceMs === undefined) {
    register.watchingSinceMs = nowMs;
    register.reports = {};
    register.heardMs = {};
  }
  onReport(context, self, report);
  proposeNextView(context, register.watchingSinceMs);
}

function proposeNextView(context: StepContext, sinceMs: number): void {
  const { state, nowMs } = context;
  const { register, nodes, settings } = state;
  // Propose one command at a time, so that a manager without a majority does not accumulate them.
  if (register.raft.commitIndex < register.proposedIndex) return;
  const isAlive = (node: NodeId): boolean =>
    nowMs - (register.heardMs[node] ?? sinceMs) < settings.electionMs;
  const command = nextCommand(register.latest, nodes, { isAlive, reports: register.reports });
  if (command === undefined) return;
  state.counters.viewsProposed += 1;
  stepRegister(context, { kind: 'propose', id: 0, command });
}

/** Records a node's status report, if this node is the view manager. */
export function onReport({ state, nowMs }: StepContext, from: NodeId, report: NodeReport): void {
  const { register } = state;
  if (register.watchingSinceMs === undefined) return;
  register.reports[from] = report;
  register.heardMs[from] = nowMs;
}

function createReport(context: StepContext): NodeReport {
  const { state, nowMs } = context;
  const { view, startedIn } = state;
  const silent = unresponsiveDownstream(state, nowMs).filter((node) => view.members.includes(node));
  if (isCutOffFromDecider(context)) silent.push(state.self);
  const ready = caughtUpDownstream(state, nowMs).filter((node) => !view.members.includes(node));
  const isSettled = isPrimary(state) && isCaughtUp(state);
  return { view: view.number, startedIn, isSettled, silent, ready };
}
