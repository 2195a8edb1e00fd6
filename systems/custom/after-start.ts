import type { Node } from '../../core/cluster.ts';
import type { NodeStart } from '../../core/node-start.ts';
import { createDeadline } from './deadline.ts';
import type { SystemDefinition } from './definition.ts';
import { runGuarded } from './guarded.ts';
import { formatError } from './outcomes.ts';
import type { SetupTarget } from './peer.ts';
import { probeNode } from './reachable.ts';
import { systemClock } from './system-clock.ts';

/**
 * Runs `afterStart` once for each start of a node. The status requests drive it, so it also follows
 * a restart by the kubelet, and needs no timer of its own.
 */
export interface StartHooks {
  /**
   * Returns null if the hook has succeeded since the node's latest start, or if there is none.
   * Otherwise begins an attempt if one is due, and returns why the node is not ready.
   */
  readonly poll: (node: Node) => string | null;
  /** Aborts the attempts in progress. */
  close(): void;
}

export interface StartHookOptions {
  readonly createTarget: (node: Node, signal: AbortSignal) => SetupTarget;
  readonly listCluster: (node: Node) => readonly Node[];
}

const attemptTimeoutMs = 30_000;
const retryIntervalMs = 250;

/** The state of the hook for one start of a node. */
interface Progress {
  readonly start: NodeStart;
  readonly cancellation: AbortController;
  obstacle: string | null;
  /** Infinity during an attempt, and after one has succeeded. */
  nextAttemptMs: number;
}

export function createStartHooks(
  { afterStart, roles = {} }: SystemDefinition<unknown>,
  { createTarget, listCluster }: StartHookOptions,
): StartHooks {
  if ([afterStart, ...Object.values(roles).map((role) => role.afterStart)].every((hook) => !hook))
    return { poll: () => null, close: () => undefined };
  const latest = new Map<Node, Progress>();

  const attempt = async (node: Node, { start, cancellation }: Progress): Promise<void> => {
    using deadline = createDeadline(systemClock, attemptTimeoutMs);
    const signal = AbortSignal.any([deadline.signal, cancellation.signal]);
    const target = { ...createTarget(node, signal), start: start.kind };
    const role = roles[target.role ?? ''];
    const hook = role?.afterStart ?? afterStart;
    if (hook === undefined) return;
    const obstacle = role?.listens === false ? null : await probeNode(node, target, signal);
    if (obstacle !== null) throw new Error(`no connection to ${target.address}: ${obstacle}`);
    const nodes = listCluster(node).map((each) => createTarget(each, signal));
    await runGuarded(signal, () => hook(target, nodes)).result;
  };
  const getProgress = (node: Node, start: NodeStart): Progress => {
    const known = latest.get(node);
    if (known?.start === start) return known;
    known?.cancellation.abort(new Error('the node was restarted'));
    const cancellation = new AbortController();
    const progress = { start, cancellation, obstacle: '`afterStart` is running', nextAttemptMs: 0 };
    latest.set(node, progress);
    return progress;
  };

  return {
    poll(node) {
      const start = node.getStart?.();
      if (start === undefined) return null;
      const progress = getProgress(node, start);
      if (performance.now() < progress.nextAttemptMs) return progress.obstacle;
      progress.nextAttemptMs = Infinity;
      attempt(node, progress).then(
        () => (progress.obstacle = null),
        (error: unknown) => {
          progress.obstacle = `\`afterStart\` has not succeeded: ${formatError(error)}`;
          progress.nextAttemptMs = performance.now() + retryIntervalMs;
        },
      );
      return progress.obstacle;
    },
    close() {
      for (const { cancellation } of latest.values())
        cancellation.abort(new Error('the run ended'));
      latest.clear();
    },
  };
}
