import type { Node } from '../../../core/cluster/cluster.ts';
import type { RunContext } from '../../run-context.ts';
import type { ProbeKind, ProbeResult, Prober } from './probes.ts';

/** What some nodes must do within the deadline. */
export interface Service {
  readonly nodes: readonly Node[];
  readonly kinds: readonly ProbeKind[];
  /** Whether it is enough that one of the nodes serves. Default: all must. */
  readonly isOneEnough?: boolean;
}

export const deadlineMs = 30_000;
const retryDelayMs = 100;

/**
 * Sends each kind of request to the nodes until they have served it. Resolves with a description of
 * the first failure, or with null. Followers that do not forward requests need only reject them.
 */
export async function findServiceFailure(
  context: RunContext,
  prober: Prober,
  service: Service,
): Promise<string | null> {
  const failures = await Promise.all(
    service.kinds.map((kind) => probeUntilServed(context, prober, { ...service, kind })),
  );
  return failures.find((failure) => failure !== null) ?? null;
}

async function probeUntilServed(
  { test: { clock, plan }, earlyStop }: Pick<RunContext, 'test' | 'earlyStop'>,
  prober: Prober,
  { nodes, kind, isOneEnough = false }: Service & { readonly kind: ProbeKind },
): Promise<string | null> {
  const mayReject = kind === 'unsupported' || plan.settings.forward === 'off';
  const endNs = clock.nowNs() + deadlineMs * 1e6;
  const responded = new Set<Node>();
  let isServed = kind === 'unsupported';
  const isOver = (node: Node): boolean =>
    earlyStop.signal.aborted || (isServed && (isOneEnough || responded.has(node)));
  const probe = async (node: Node): Promise<ProbeResult> => {
    for (;;) {
      const result = await prober.send(node, kind);
      const { status } = result;
      isServed ||= status === 'served';
      if (status === 'served' || (status === 'rejected' && mayReject)) responded.add(node);
      if (isOver(node) || clock.nowNs() >= endNs) return result;
      await clock.sleep(retryDelayMs);
      if (isOver(node)) return result;
    }
  };
  const results = await Promise.all(nodes.map(async (node) => ({ node, ...(await probe(node)) })));

  const failed = results.filter(({ node }) => !isOver(node));
  const first = failed.find(({ node }) => !responded.has(node)) ?? failed[0];
  if (first === undefined || failed.some(({ elapsedMs }) => prober.mayBeSlow(elapsedMs))) {
    return null;
  }
  const { node, error } = first;
  const within = `within ${deadlineMs / 1000} s`;
  if (kind === 'unsupported') {
    return `${node.id} did not reject an unsupported operation ${within} (last error: ${error})`;
  }
  return isServed
    ? `${node.id} served no ${kind} ${within}, although another node did (last error: ${error})`
    : `no node served a ${kind} ${within} (last error of ${node.id}: ${error})`;
}
