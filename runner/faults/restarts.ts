import type { Node } from '../../core/cluster/cluster.ts';
import { isMonitored } from '../../core/cluster/incarnation.ts';
import { hasCrashed, findExits } from '../monitor.ts';
import { waitForRecovery } from '../phases/readiness.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import { minUptimeMs } from '../verdict/incarnation-spans.ts';
import { type Crash, isViolation } from '../verdict/crashes.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';
import { getRecoveryPolicy } from '../recovery-policy.ts';

const pollIntervalMs = 250;
/**
 * The delay between the restarts of a node doubles up to this limit. In a long wait, the limit
 * rises to an eighth of the time so far, so that a node that always exits is not restarted every
 * few seconds for ten minutes.
 */
const maxBackoffMs = 4000;
/** After this many restarts, a node whose exit has already decided the verdict is left down. */
const maxRestartsAfterCrash = 3;
/**
 * A node that fails to start in the same way this often, and for this long, is left down too. The
 * time outlasts the 60 s for which Linux may keep the port of the last process, and usual leases.
 */
const sameFailure = { minStarts: 5, minNs: 65e9 };

/**
 * Waits for the cluster to recover, and meanwhile restarts nodes that exit, as a supervisor would. A
 * node may exit by design, or refuse to start until its peers are back, and the final reads need it.
 * Resolves with null, or with why the cluster did not recover. The verdict checks the exits.
 */
export async function recoverWithRestarts(context: RunContext): Promise<string | null> {
  const { test, cluster } = context;
  const nodes = cluster.nodes.filter(isMonitored);
  if (nodes.length === 0) return waitForRecovery(context);
  const startNs = test.clock.nowNs();
  const done = new AbortController();
  const restarted = new Set<Node>();
  // The healing of a fault may have made the latest attempt to start a node that keeps exiting.
  for (const node of nodes) {
    if ((await node.incarnations()).at(-2)?.exit !== undefined) restarted.add(node);
  }

  const supervise = async (node: Node): Promise<void> => {
    for (let restarts = 0; !done.signal.aborted;) {
      let delayMs = pollIntervalMs;
      if (!(await node.isRunning())) {
        if (restarts >= maxRestartsAfterCrash && (await isHopeless(node, context))) {
          done.abort(`${node.id} did not stay up after ${restarts} restarts`);
          return;
        }
        const limitMs = Math.max(maxBackoffMs, (test.clock.nowNs() - startNs) / 8e6);
        delayMs = Math.min(limitMs, pollIntervalMs * 2 ** restarts++);
        restarted.add(node);
        // If it does not start, the wait reports that.
        await node.start().catch(() => undefined);
      }
      await test.clock.sleep(delayMs, done.signal);
    }
  };
  // A node that was just restarted may respond once, and exit again.
  const isStable = (): boolean =>
    [...restarted].every((node) => (node.getStart?.()?.uptimeMs ?? Infinity) > minUptimeMs);

  const supervising = Promise.allSettled(nodes.map(supervise));
  try {
    return await waitForRecovery(context, { signal: done.signal, isStable });
  } finally {
    done.abort();
    await supervising;
  }
}

/** Whether further restarts could not change the verdict, or are very unlikely to. */
async function isHopeless({ id }: Node, context: RunContext): Promise<boolean> {
  const { test, cluster, recorder } = context;
  if (await hasCrashed([id], context)) return true;
  if (!getRecoveryPolicy(test).abandonsFailingNode) return false;
  const exits = await findExits(getCircumstances(context), cluster.nodes, recorder.nowNs);
  const failed = exits.filter((exit) => exit.node === id && exit.failedAfterHealing === true);
  const last = failed.at(-1);
  if (last === undefined || !isViolation(last)) return false;
  const describe = ({ code, signal, lastMessage }: Crash): string =>
    `${code} ${signal} ${classifyLogLine(lastMessage)}`;
  const same = failed.slice(failed.findLastIndex((exit) => describe(exit) !== describe(last)) + 1);
  const durationNs = last.seen.latestNs - (same[0] ?? last).seen.latestNs;
  return same.length >= sameFailure.minStarts && durationNs >= sameFailure.minNs;
}
