import { decide } from '../../core/verdict/decision.ts';
import { type ClusterWatch, type NodeFacts, nodeConditions } from '../../runner/cluster-watch.ts';
import type { TryCheck } from './try-check.ts';
import type { Trial } from './trial.ts';

/** Reports the exits and logs that would keep a run from being valid. */
export async function tryNodeHealth(watch: ClusterWatch): Promise<TryCheck[]> {
  return toChecks(await watch.takeFindings());
}

/** Does the same after the checks that kill nodes. As in a run, a service may fail because of that. */
export async function tryNodeHealthAfterFaults(
  watch: ClusterWatch,
  { cluster }: Trial,
): Promise<TryCheck[]> {
  const restarts = cluster.nodes.length > 1 ? 'all-at-once' : 'retries';
  const facts = await watch.takeFindings({ restarts });
  return toChecks({ ...facts, serviceExits: facts.serviceExits.filter(({ code }) => code === 0) });
}

function toChecks(facts: NodeFacts): TryCheck[] {
  const [problem] = decide(nodeConditions, facts).unmet;
  if (problem === undefined) return [];
  const finding = {
    did: 'watch the processes and their logs',
    came: problem.reason,
    expected: 'no crash, and readable logs without a violation',
  };
  return problem.status === 'violated'
    ? [
        {
          ...finding,
          result: 'wrong',
          concernsService: true,
          next: 'a run reports this as a violation; `expectedExits` declares the exits that are intended',
        },
      ]
    : [{ ...finding, result: 'unclear' }];
}
