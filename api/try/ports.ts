/* Compares the ports that the system file gives the nodes with those on which they listen. */
import type { Node } from '../../core/cluster.ts';
import { listListeningPorts } from '../../worlds/local/listening-ports.ts';
import type { LocalNode } from '../../worlds/local/node.ts';
import type { Change } from './finding.ts';
import type { Trial } from './trial.ts';

interface Listening {
  readonly node: Node;
  /** The port to which clients connect. */
  readonly declared: number;
  readonly actual: readonly number[];
}

/** A node may open its port for clients long after that for its peers. */
const maxWaitMs = 10_000;
const pollIntervalMs = 200;
const maxAlternatives = 3;

/** Empty unless the nodes are local processes. */
async function observe({ cluster }: Trial): Promise<readonly Listening[]> {
  const local = cluster.nodes.filter((node): node is LocalNode => 'pids' in node);
  return Promise.all(
    local.map(async (node) => ({
      node,
      declared: Object.values(node.addresses)[0]?.port ?? 0,
      actual: await listListeningPorts(await node.pids()),
    })),
  );
}

function isMisplaced({ declared, actual }: Listening): boolean {
  return actual.length > 0 && !actual.includes(declared);
}

/** Describes the nodes that listen, but not on their port for clients. Null if there are none. */
export async function describeMisplacedPorts(trial: Trial): Promise<string | null> {
  const misplaced = (await observe(trial)).filter(isMisplaced);
  const clauses = misplaced.map(
    ({ node, declared, actual }) =>
      `${node.id} listens on ${actual.join(' and ')}, not on ${declared}`,
  );
  return clauses.length === 0 ? null : clauses.join('; ');
}

/** Waits until no node of `nodePorts` listens only on other ports. Resolves with those that still do, or null. */
export async function waitForDeclaredPorts(trial: Trial): Promise<string | null> {
  const { system, clock, signal } = trial;
  if (system.launch.nodePorts === undefined) return null;
  const endNs = clock.nowNs() + maxWaitMs * 1e6;
  for (;;) {
    const problem = await describeMisplacedPorts(trial);
    if (problem === null || clock.nowNs() > endNs) return problem;
    await clock.sleep(pollIntervalMs, signal);
    signal?.throwIfAborted();
  }
}

/**
 * Lists other values of `nodePorts`: the lowest port of each node, the next one, and so on, or only for
 * the misplaced nodes. Those that keep most of the declared ports come first, since these have a source.
 */
export async function listPortChanges(trial: Trial): Promise<readonly Change[]> {
  const { nodePorts } = trial.system.launch;
  if (nodePorts === undefined) return [];
  const nodes = await observe(trial);
  const lists = Array.from({ length: maxAlternatives }, (_, rank) => [
    nodes.flatMap(({ actual }) => actual[rank] ?? []),
    nodes.flatMap((each) => (isMisplaced(each) ? (each.actual[rank] ?? []) : each.declared)),
  ]).flat();
  const countKept = (ports: readonly number[]): number =>
    ports.filter((port) => nodePorts.includes(port)).length;
  const values = lists
    .filter(
      (ports) => new Set(ports).size === nodePorts.length && ports.join() !== nodePorts.join(),
    )
    .toSorted((one, other) => countKept(other) - countKept(one))
    .map((ports) => `[${ports.join(', ')}]`);
  return [...new Set(values)].map((value) => ({ field: 'nodePorts', value }));
}
