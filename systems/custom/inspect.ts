import type { Node } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node-id.ts';
import type { Client, NodeStatus } from '../../core/system.ts';
import { needsCondition } from './classify.ts';
import { createDeadline } from './deadline.ts';
import type { SystemDefinition } from './definition.ts';
import { runGuarded } from './guarded.ts';
import { followRedirects } from './http-redirects.ts';
import { type ParsedRequest, extractValues, parseRequest } from './http-requests.ts';
import { parseLeadership } from './leadership.ts';
import { toPeer } from './nodes.ts';
import { formatError } from './outcomes.ts';
import type { Target } from './peer.ts';
import { createMask, excerpt } from './raw-exchange.ts';
import { probeConnection } from './reachable.ts';
import { systemClock } from './system-clock.ts';

/** A node that does not report its status within this time counts as unresponsive. */
const deadlineMs = 500;

export interface InspectorOptions {
  readonly definition: SystemDefinition<unknown>;
  /** Resolves a name, address or URL reported by the service to a node ID. */
  readonly resolveNode: (text: string) => NodeId;
  /** Connects a client for the readiness read. Null if the client has no `read`. */
  readonly reader: ((node: Node) => Promise<Client>) | null;
}

/**
 * Creates a function that queries a node's readiness and leader with the definition's `ready` and
 * `leader`.
 */
export function createInspector({
  definition: { ready, leader },
  resolveNode,
  reader,
}: InspectorOptions): (node: Node) => Promise<NodeStatus> {
  const isReady = ready === undefined ? null : asFunction(ready);
  const queryLeader = leader === undefined ? null : asFunction(leader);
  const probeRead = createReadProbe(reader);
  return async (node) => {
    using deadline = createDeadline(systemClock, deadlineMs);
    const { signal } = deadline;
    const target = { ...toPeer(node.id, node.addresses), signal };
    if (isReady !== null) await runGuarded(signal, () => isReady(target)).result;
    if (queryLeader !== null) {
      const reported = await runGuarded(signal, () => queryLeader(target)).result;
      return parseLeadership(node.id, reported, resolveNode);
    }
    if (isReady === null) {
      const obstacle = await probeConnection(target, signal);
      if (obstacle !== null) throw new Error(`no connection to ${target.address}: ${obstacle}`);
      const readError = await probeRead(node);
      if (readError !== null) {
        return { id: node.id, role: 'other', term: 0, obstacle: `cannot be read: ${readError}` };
      }
    }
    return { id: node.id, role: 'equal', term: 0 };
  };
}

type NodeQuery = (node: Target) => unknown;

/**
 * Converts a request template to a function. The first value of the response is the leader, the
 * second is the term, and the third is the shard.
 */
function asFunction(given: string | NodeQuery): NodeQuery {
  if (typeof given !== 'string') return given;
  const request = parseRequest(given);
  return async (node) => {
    const [leader, term, shard] = await queryNode(node, request);
    return Array.isArray(leader) ? (leader as unknown[]) : { leader, term, shard };
  };
}

async function queryNode(node: Target, request: ParsedRequest): Promise<readonly unknown[]> {
  const { method, path, body } = request;
  const { signal } = node;
  const { reply } = await followRedirects(node, { method, path, body, headers: {}, signal });
  const createError = (problem: string): Error => {
    const mask = createMask({}, [`${path} ${body ?? ''}`]);
    return new Error(excerpt(`${method} ${path}: ${problem}`, mask));
  };
  if (reply.kind !== 'answer') throw createError(formatError(reply.error));
  const { status, text } = reply;
  if (status < 200 || status >= 300) throw createError(`${status} ${text}`);
  try {
    return request.answers.length === 0 ? [] : extractValues(request.codec.parse(text), request);
  } catch (error) {
    throw createError(`${formatError(error)}, got ${text}`);
  }
}

/** Limits the load that readiness reads put on the system. */
const readEveryMs = 1000;

interface ProbeResult {
  obstacle: string | null;
  readonly probedMs: number;
}

/**
 * Creates a probe that returns why a node has not yet served a read, or null once it has. A node
 * may accept connections while it is still initializing.
 */
function createReadProbe(
  reader: InspectorOptions['reader'],
): (node: Node) => Promise<string | null> {
  const known = new WeakMap<Node, ProbeResult>();
  return async (node) => {
    if (reader === null) return null;
    const before = known.get(node);
    const nowMs = performance.now();
    if (before?.obstacle === null) return null;
    if (before !== undefined && nowMs - before.probedMs < readEveryMs) return before.obstacle;
    const now: ProbeResult = { obstacle: before?.obstacle ?? 'no response yet', probedMs: nowMs };
    known.set(node, now);
    await using client = await reader(node);
    const outcome = await client.invoke({ op: 'read', key: 'dtest-ready', value: null });
    // Waiting cannot supply a missing condition. The operations of the run report it.
    now.obstacle = outcome.phase === 'ok' || needsCondition(outcome) ? null : outcome.error;
    return now.obstacle;
  };
}
