// Collects what the running processes show about an outage: their stacks, whether threads hang at a
// lock, and which gaps of the simulator they have met. A restart destroys all of it.
import type { Node } from '../../../core/cluster/cluster.ts';
import type { ThreadStack } from '../../../core/simulation/stacks.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import type { ObservedOutage } from '../../findings/observation.ts';
import { type Deadlock, findDeadlock, summarizeStacks } from '../../logs/stacks.ts';
import type { RunContext } from '../../run-context.ts';
import { type Gap, listIncarnationSpans } from '../../verdict/incarnation-spans.ts';
import { isSimulatedProgram } from '../../../core/simulation/programs.ts';

export interface OutageEvidence {
  /** Where the nodes are blocked, with a line for each stack. */
  readonly stacks: readonly string[];
  /** The first node that hangs at a lock. */
  readonly deadlock: (Deadlock & { readonly node: string }) | undefined;
  readonly gaps: readonly Gap[];
}

/**
 * The virtual time between two dumps of the stacks. A thread that waits for a lock at the same
 * place in both is taken to be deadlocked, because a lock that is only contended changes hands in
 * this time.
 */
const dumpIntervalMs = 60_000;

type Dumps = ReadonlyMap<string, readonly ThreadStack[]>;

interface EvidenceOptions {
  /** Only a lasting outage is worth the wait for a second dump, which can show a deadlock. */
  readonly isLasting: boolean;
  /** The nodes whose stacks are read. Default: all. */
  readonly nodes?: readonly Node[];
}

export async function collectEvidence(
  context: RunContext,
  { isLasting, nodes = context.cluster.nodes }: EvidenceOptions,
): Promise<OutageEvidence> {
  const dumps = await dumpStacks(nodes);
  const deadlock = isLasting ? await waitForDeadlock(context, nodes, dumps) : undefined;
  return { stacks: summarizeStacks(dumps), deadlock, gaps: await listCurrentGaps(context) };
}

/** Returns what a deadlock changes in the description of an outage. */
export function describeDeadlock(
  { node, text, lockHolder }: NonNullable<OutageEvidence['deadlock']>,
  outageSummary: string,
): Omit<ObservedOutage, 'seen'> {
  const summary = `${node} ${text}; ${outageSummary}`;
  return { node, signature: signatures.deadlock, summary, ...(lockHolder && { lockHolder }) };
}

/** Lists the gaps that the latest process of each node has met. */
export async function listCurrentGaps({ cluster, recorder }: RunContext): Promise<Gap[]> {
  const incarnations = await listIncarnationSpans(cluster.nodes, recorder.nowNs);
  const latest = new Map(incarnations.map((each) => [each.node, each]));
  return [...latest.values()].flatMap(({ gaps = [] }) => gaps);
}

async function dumpStacks(nodes: readonly Node[]): Promise<Dumps> {
  const dumps = nodes.map(
    async (node) => [node.id, isSimulatedProgram(node) ? await node.dumpStacks() : []] as const,
  );
  return new Map(await Promise.all(dumps));
}

async function waitForDeadlock(
  context: RunContext,
  nodes: readonly Node[],
  earlier: Dumps,
): Promise<OutageEvidence['deadlock']> {
  if (![...earlier.values()].flat().some(({ waitsForLock }) => waitsForLock)) return undefined;
  context.observer.restFor(dumpIntervalMs);
  await context.test.clock.sleep(dumpIntervalMs);
  for (const [id, later] of await dumpStacks(nodes)) {
    const deadlock = findDeadlock(earlier.get(id) ?? [], later);
    if (deadlock !== undefined) return { ...deadlock, node: id };
  }
  return undefined;
}
