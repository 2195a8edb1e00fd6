import type { Node } from '../../../core/cluster/cluster.ts';
import { recoveryStepMs } from '../../../core/cluster/world-traits.ts';
import type { RunContext } from '../../run-context.ts';
import { waitForStep } from '../wait.ts';
import type { ProbeKind, ProbeResult, Prober } from './probes.ts';

/** What some nodes must do within the deadline. */
export interface Service {
  readonly nodes: readonly Node[];
  readonly kinds: readonly ProbeKind[];
  /** Whether it is enough that one of the nodes serves. Default: all must. */
  readonly isOneEnough?: boolean;
}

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
  context: RunContext,
  prober: Prober,
  { nodes, kind, isOneEnough = false }: Service & { readonly kind: ProbeKind },
): Promise<string | null> {
  const { test, earlyStop } = context;
  const mayReject = kind === 'unsupported' || test.plan.settings.forward === 'off';
  const responded = new Set<Node>();
  let isServed = kind === 'unsupported';
  const isOver = (node: Node): boolean =>
    earlyStop.signal.aborted || (isServed && (isOneEnough || responded.has(node)));
  const probe = (node: Node): Promise<(ProbeResult & { readonly node: Node }) | null> =>
    waitForStep(context, {
      async findMissing({ count }) {
        if (count > 1 && isOver(node)) return null;
        const result = await prober.send(node, kind);
        const { status } = result;
        isServed ||= status === 'served';
        if (status === 'served' || (status === 'rejected' && mayReject)) responded.add(node);
        return isOver(node) ? null : { ...result, node };
      },
      pause: retryDelayMs,
    });
  const results = await Promise.all(nodes.map(probe));

  const failed = results.filter((result) => result !== null).filter(({ node }) => !isOver(node));
  const first = failed.find(({ node }) => !responded.has(node)) ?? failed[0];
  if (first === undefined || failed.some(({ elapsedMs }) => prober.mayBeSlow(elapsedMs))) {
    return null;
  }
  const { node, error } = first;
  const within = `within ${recoveryStepMs / 1000} s`;
  if (kind === 'unsupported') {
    return `${node.id} did not reject an unsupported operation ${within} (last error: ${error})`;
  }
  return isServed
    ? `${node.id} served no ${kind} ${within}, although another node did (last error: ${error})`
    : `no node served a ${kind} ${within} (last error of ${node.id}: ${error})`;
}
