/* Compares the ports that the system file gives the nodes with those on which they listen. */
import type { Node } from '../../core/cluster/cluster.ts';
import type { Outcome } from '../../core/history/event.ts';
import { listListeningPorts } from '../../worlds/local/listening-ports.ts';
import type { LocalNode } from '../../worlds/local/node.ts';
import { parseResponse } from './responses.ts';
import { type Trial, createUpdate, invokeOnce } from './trial.ts';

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
  const endNs = clock.nowNs() + (system.traits.startTimeoutMs ?? maxWaitMs) * 1e6;
  for (;;) {
    const problem = await describeMisplacedPorts(trial);
    if (problem === null || clock.nowNs() > endNs) return problem;
    await clock.sleep(pollIntervalMs, signal);
    signal?.throwIfAborted();
  }
}

/**
 * Sends the client's request to every port of a node, and keeps the ports that respond, successful ones first.
 * If none does, the node may be waiting for its peers, so only the ports that hung up are ruled out.
 */
async function keepClientPorts(trial: Trial, listening: Listening): Promise<Listening> {
  const { node, actual } = listening;
  const [declared] = Object.entries(node.addresses);
  const op = trial.system.driver.operations.includes('read')
    ? { op: 'read', key: trial.highKey(), value: null }
    : createUpdate(trial, 1);
  if (
    op === undefined ||
    declared === undefined ||
    actual.length < 2 ||
    !trial.clientNodes.includes(node)
  )
    return listening;
  const [name, address] = declared;
  const attempts = await Promise.all(
    actual.map(async (port) => {
      const addresses = { ...node.addresses, [name]: { ...address, port } };
      return { port, outcome: await invokeOnce(trial, { ...node, addresses }, op) };
    }),
  );
  const select = (matches: (outcome: Outcome) => boolean): number[] =>
    attempts.filter(({ outcome }) => matches(outcome)).map(({ port }) => port);
  const responding = new Set([
    ...select(({ phase }) => phase === 'ok'),
    ...select((outcome) => parseResponse(outcome) !== undefined),
  ]);
  const undecided = select(
    (outcome) => outcome.phase !== 'ok' && outcome.reason !== 'disconnected',
  );
  return { ...listening, actual: responding.size > 0 ? [...responding] : undecided };
}

/**
 * Lists other values of `nodePorts`: the best port of each node, the next one, and so on, or only for
 * the misplaced nodes. Those that keep most of the declared ports come first, since these have a source.
 */
export async function listPortLists(trial: Trial): Promise<readonly (readonly number[])[]> {
  const { nodePorts } = trial.system.launch;
  if (nodePorts === undefined) return [];
  const nodes = await Promise.all(
    (await observe(trial)).map((each) => keepClientPorts(trial, each)),
  );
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
    .toSorted((one, other) => countKept(other) - countKept(one));
  return [...new Map(values.map((ports) => [ports.join(), ports])).values()];
}

/** Finds the port on which all nodes serve clients although dtest gave each another one. */
export async function findCommonPort(trial: Trial): Promise<number | undefined> {
  if (trial.system.launch.nodePorts !== undefined) return undefined;
  // Without network namespaces, only the first node gets the port.
  const listening = (await observe(trial)).filter(({ actual }) => actual.length > 0);
  if (!listening.every(isMisplaced)) return undefined;
  const nodes = await Promise.all(listening.map((each) => keepClientPorts(trial, each)));
  return nodes[0]?.actual.find((port) => nodes.every(({ actual }) => actual.includes(port)));
}
