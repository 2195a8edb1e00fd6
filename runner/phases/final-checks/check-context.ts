import type { Node } from '../../../core/cluster/cluster.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import type { Rng } from '../../../core/math/rng.ts';
import { findMembers } from '../../observer.ts';
import type { RunContext } from '../../run-context.ts';
import type { Prober } from './probes.ts';
import { waitForStep, type WaitContext } from '../wait.ts';

/** The context of a check that changes the healed cluster. */
export interface CheckContext extends RunContext {
  /** The members when the check begins. */
  readonly members: readonly Node[];
  readonly prober: Prober;
  readonly rng: Rng;
}

/** Probing more nodes than this would take a large part of a run's time. */
const maxProbedNodes = 7;

export const pollIntervalMs = 50;

/** Lists the nodes that are members according to the leader, or to any node if there is none. */
export function listMembers(
  { cluster }: Pick<RunContext, 'cluster'>,
  sample: StatusSample,
): readonly Node[] {
  const [anyStatus] = Object.values(sample.statuses);
  const members = findMembers(sample) ?? anyStatus?.members;
  return cluster.nodes.filter(({ id }) => members?.includes(id) ?? true);
}

/** Returns the nodes, or a random sample of them in a large cluster. */
export function chooseProbedNodes(nodes: readonly Node[], rng: Rng): readonly Node[] {
  return nodes.length <= maxProbedNodes ? nodes : rng.shuffle(nodes).slice(0, maxProbedNodes);
}

/** Polls the nodes until `describe` finds nothing missing. Resolves with null, or with its last description. */
export function pollStatuses(
  context: WaitContext & Pick<RunContext, 'observer' | 'earlyStop'>,
  describe: (sample: StatusSample) => string | null,
): Promise<string | null> {
  return waitForStep(context, {
    findMissing: async () => describe(await context.observer.look()),
    pause: pollIntervalMs,
    signal: context.earlyStop.signal,
  });
}
