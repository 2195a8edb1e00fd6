// Collects what the running processes show about an outage: their stacks, whether threads hang at a
// lock, and which gaps of the simulator they have met. A restart destroys all of it.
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

/** Only a lasting outage is worth the wait for a second dump, which can show a deadlock. */
export async function collectEvidence(
  context: RunContext,
  { isLasting }: { readonly isLasting: boolean },
): Promise<OutageEvidence> {
  const dumps = await dumpStacks(context);
  const deadlock = isLasting ? await findDeadlock(context, dumps) : undefined;
  return { stacks: summarizeStacks(dumps), deadlock, gaps: await listCurrentGaps(context) };
}

/** Lists the gaps that the latest process of each node has met. */
export async function listCurrentGaps({ cluster, recorder }: RunContext): Promise<Gap[]> {
  const incarnations = await listIncarnationSpans(cluster.nodes, recorder.nowNs);
  const latest = new Map(incarnations.map((each) => [each.node, each]));
  return [...latest.values()].flatMap(({ gaps = [] }) => gaps);
}

async function dumpStacks({ cluster }: RunContext): Promise<Dumps> {
  const dumps = cluster.nodes.map(
    async (node) => [node.id, (await node.dumpStacks?.()) ?? []] as const,
  );
  return new Map(await Promise.all(dumps));
}

async function findDeadlock(context: RunContext, earlier: Dumps): Promise<string | undefined> {
  if (![...earlier.values()].flat().some(({ waitsForLock }) => waitsForLock)) return undefined;
  context.observer.restFor(dumpIntervalMs);
  await context.test.clock.sleep(dumpIntervalMs);
  for (const [id, later] of await dumpStacks(context)) {
    const places = listLockWaits(earlier.get(id) ?? [], later);
    if (places.length > 0)
      return `${id} hangs at a lock in ${places.slice(0, maxPlaces).join(', and in ')}`;
  }
  return undefined;
}
