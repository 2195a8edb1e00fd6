import type { Link, Node } from '../../../core/cluster/cluster.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { type CheckContext, chooseProbedNodes, pollStatuses } from './check-context.ts';
import { findServiceFailure } from './serving.ts';

/** A failure that is never healed: a dead node, an isolated node, or one broken link. */
export type LastingFault = 'kill' | 'isolate' | 'cut-link';

/**
 * Injects a fault that the system must tolerate, and checks that the other members serve requests
 * while it lasts. Healing would hide a failover that never happens. Resolves with a description of
 * the failure, or with null.
 */
export async function findFailoverFailure(
  context: CheckContext,
  fault: LastingFault,
): Promise<string | null> {
  const { test, members, prober, rng } = context;
  const { needsAllNodes } = test.system.simulation?.campaign ?? {};
  const kinds = (['write', 'read'] as const).filter(
    (kind) => needsAllNodes?.(kind, test.plan.settings) !== true,
  );
  if (members.length < 3 || kinds.length === 0) return null;

  // A system need not tolerate a fault while it is still repairing the previous one.
  await pollStatuses(context, (sample) => (isRedundant(sample) ? null : 'redundancy'));
  const leaders = context.observer.leaders();
  const leading = members.filter(({ id }) => leaders.includes(id));
  const target = rng.pick(leading.length > 0 && rng.float() < 0.5 ? leading : members);
  const others = members.filter((node) => node !== target);
  const cause = await inject(context, fault, target, others);
  context.earlyStop.annotateViolations(`in a final check, with ${cause}`);
  const failure = await findServiceFailure(context, prober, {
    nodes: chooseProbedNodes(fault === 'cut-link' ? members : others, rng),
    kinds,
    // A node that cannot reach the leader cannot serve.
    isOneEnough: fault === 'cut-link',
  });
  return failure === null ? null : `with ${cause} and no other fault, ${failure}`;
}

function isRedundant({ statuses }: StatusSample): boolean {
  return Object.values(statuses).every((status) => status?.isDegraded !== true);
}

/** Injects the fault, and resolves with its description. */
async function inject(
  { cluster, rng }: CheckContext,
  fault: LastingFault,
  target: Node,
  others: readonly Node[],
): Promise<string> {
  if (fault === 'kill') {
    await target.kill();
    return `${target.id} dead`;
  }
  const linksTo = ({ id }: Node): Link[] => [
    { from: target.id, to: id },
    { from: id, to: target.id },
  ];
  if (fault === 'isolate') {
    const cut = cluster.nodes.filter((node) => node !== target).flatMap(linksTo);
    await cluster.network.apply({ cut });
    return `${target.id} isolated`;
  }
  const peer = rng.pick(others);
  await cluster.network.apply({ cut: linksTo(peer) });
  return `the link between ${target.id} and ${peer.id} cut`;
}
