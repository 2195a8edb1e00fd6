// Collects what the running processes show about an outage: their stacks, whether threads hang at a
// lock, and which gaps of the simulator they have met. A restart destroys all of it.
import type { Node } from '../../../core/cluster/cluster.ts';
import type { ThreadStack } from '../../../core/simulation/stacks.ts';
import { listLockWaits, summarizeStacks } from '../../logs/stacks.ts';
import type { RunContext } from '../../run-context.ts';
import { type Gap, listIncarnationSpans } from '../../verdict/incarnation-spans.ts';

export interface OutageEvidence {
  /** Where the nodes are blocked, with a line for each stack. */
  readonly stacks: readonly string[];
  /** Describes the first node that hangs at a lock. */
  readonly deadlock: string | undefined;
  readonly gaps: readonly Gap[];
}

/**
 * The virtual time between two dumps of the stacks. A thread that waits for a lock at the same
 * place in both is taken to be deadlocked, because a lock that is only contended changes hands in
 * this time.
 */
const dumpIntervalMs = 60_000;
const maxPlaces = 3;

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
  const deadlock = isLasting ? await findDeadlock(context, nodes, dumps) : undefined;
  return { stacks: summarizeStacks(dumps), deadlock, gaps: await listCurrentGaps(context) };
}

/** Lists the gaps that the latest process of each node has met. */
export async function listCurrentGaps({ cluster, recorder }: RunContext): Promise<Gap[]> {
  const incarnations = await listIncarnationSpans(cluster.nodes, recorder.nowNs);
  const latest = new Map(incarnations.map((each) => [each.node, each]));
  return [...latest.values()].flatMap(({ gaps = [] }) => gaps);
}

async function dumpStacks(nodes: readonly Node[]): Promise<Dumps> {
  const dumps = nodes.map(async (node) => [node.id, (await node.dumpStacks?.()) ?? []] as const);
  return new Map(await Promise.all(dumps));
}

async function findDeadlock(
  context: RunContext,
  nodes: readonly Node[],
  earlier: Dumps,
): Promise<string | undefined> {
  if (![...earlier.values()].flat().some(({ waitsForLock }) => waitsForLock)) return undefined;
  context.observer.restFor(dumpIntervalMs);
  await context.test.clock.sleep(dumpIntervalMs);
  for (const [id, later] of await dumpStacks(nodes)) {
    const places = listLockWaits(earlier.get(id) ?? [], later);
    if (places.length > 0)
      return `${id} hangs at a lock in ${places.slice(0, maxPlaces).join(', and in ')}`;
  }
  return undefined;
}
