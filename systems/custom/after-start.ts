import type { Node } from '../../core/cluster/cluster.ts';
import type { IncarnationStart } from '../../core/cluster/incarnation-start.ts';
import { createDeadline } from './deadline.ts';
import type { SystemDefinition } from './definition.ts';
import { runHook } from './guarded.ts';
import { formatError } from './outcomes.ts';
import type { SetupTarget } from './peer.ts';
import { probeNode } from './reachable.ts';
import { getClock } from './system-clock.ts';

/**
 * Runs `afterStart` once for each start of a node. The status requests drive it, so it also follows
 * a restart by the kubelet, and needs no separate timer.
 */
export interface StartHooks {
  /**
   * Returns null if the hook has succeeded since the node's latest start, or if there is none.
   * Otherwise begins an attempt if one is due, and returns why the node is not ready.
   */
  readonly poll: (node: Node) => string | null;
  /** Records that another driver has run the hook for the latest starts of these nodes. */
  adopt(nodes: readonly Node[]): void;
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
  problem: string | null;
  /** Infinity during an attempt, and after one has succeeded. */
  nextAttemptMs: number;
}

export function createStartHooks(
  { afterStart, roles = {} }: SystemDefinition<unknown>,
  { createTarget, listCluster }: StartHookOptions,
): StartHooks {
  if ([afterStart, ...Object.values(roles).map((role) => role.afterStart)].every((hook) => !hook))
    return { poll: () => null, adopt: () => undefined, close: () => undefined };
  const progressByStart = new WeakMap<IncarnationStart, Progress>();
  const attempts = new Map<Node, AbortController>();

  const attempt = async (
    node: Node,
    start: IncarnationStart,
    cancellation: AbortSignal,
  ): Promise<void> => {
    using deadline = createDeadline(getClock(node), attemptTimeoutMs);
    const signal = AbortSignal.any([deadline.signal, cancellation]);
    const target = { ...createTarget(node, signal), start: start.kind };
    const role = roles[target.role ?? ''];
    const hook = role?.afterStart ?? afterStart;
    if (hook === undefined) return;
    const problem = role?.listens === false ? null : await probeNode(node, target, signal);
    if (problem !== null) throw new Error(`no connection to ${target.address}: ${problem}`);
    const nodes = listCluster(node).map((each) => createTarget(each, signal));
    await runHook('afterStart', node, signal, () => hook(target, nodes));
  };
  const begin = async (node: Node, start: IncarnationStart, progress: Progress): Promise<void> => {
    attempts.get(node)?.abort(new Error('the node was restarted'));
    const cancellation = new AbortController();
    attempts.set(node, cancellation);
    progress.nextAttemptMs = Infinity;
    try {
      await attempt(node, start, cancellation.signal);
      progress.problem = null;
    } catch (error) {
      progress.problem = `\`afterStart\` has not succeeded: ${formatError(error)}`;
      progress.nextAttemptMs = getClock(node).nowNs() / 1e6 + retryIntervalMs;
    } finally {
      if (attempts.get(node) === cancellation) attempts.delete(node);
    }
  };

  return {
    poll(node) {
      const start = node.getStart?.();
      if (start === undefined) return null;
      const progress = progressByStart.get(start) ?? {
        problem: '`afterStart` is running',
        nextAttemptMs: 0,
      };
      progressByStart.set(start, progress);
      if (getClock(node).nowNs() / 1e6 >= progress.nextAttemptMs) void begin(node, start, progress);
      return progress.problem;
    },
    adopt(nodes) {
      for (const start of nodes.flatMap((node) => node.getStart?.() ?? []))
        progressByStart.set(start, { problem: null, nextAttemptMs: Infinity });
    },
    close() {
      for (const cancellation of attempts.values()) cancellation.abort(new Error('the run ended'));
    },
  };
}
