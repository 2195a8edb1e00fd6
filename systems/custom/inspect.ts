import type { Node } from '../../core/cluster/cluster.ts';
import type { Outcome } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { statusDeadlineMs } from '../../core/cluster/node-status.ts';
import type { Client, NodeStatus } from '../../core/system/system.ts';
import type { StartHooks } from './after-start.ts';
import { needsRule } from './clients/classify.ts';
import { createDeadline } from './deadline.ts';
import type { RoleDefinition, SystemDefinition } from './definition.ts';
import { isNotLeaderText } from './clients/failure-signals.ts';
import { runHook } from './guarded.ts';
import { parseRequest } from './clients/http-requests.ts';
import { parseLeadership, scopeToRole } from './leadership.ts';
import { parseTextRequest } from './clients/text-requests.ts';
import { type CreateTarget, isHttpRequest } from './node-requests.ts';
import type { QueryTarget } from './peer.ts';
import { probeNode } from './reachable.ts';
import { countNodes } from './roles.ts';
import { getClock } from './system-clock.ts';
import { explainConnectionError, isOutOfPorts } from './tls.ts';

export interface InspectorOptions {
  readonly definition: SystemDefinition<unknown>;
  readonly createTarget: CreateTarget;
  readonly pollStartHook: StartHooks['poll'];
  /** Resolves a name, address or URL reported by the service to a node ID. */
  readonly resolveNode: (text: string) => NodeId;
  /** Connects a client for the readiness read. Null if the client has no `read`. */
  readonly reader: ((node: Node) => Promise<Client>) | null;
}

export interface Inspector {
  /** Rejects until the node's `afterStart` has succeeded and its `ready` passes. */
  readonly assertReady: (node: Node) => Promise<void>;
  readonly inspect: (node: Node) => Promise<NodeStatus>;
}

/** Creates the queries of a node's readiness and leader from the definition's `ready` and `leader`. */
export function createInspector({
  definition,
  createTarget,
  pollStartHook,
  resolveNode,
  reader,
}: InspectorOptions): Inspector {
  const commonQueries = createQueries(definition);
  const roles = new Map(
    Object.entries(definition.roles ?? {}).map(([name, role]) => [
      name,
      { role, queries: createQueries({ ...definition, ...role }) },
    ]),
  );
  const probeRead = createReadProbe(reader, definition.commands !== undefined);
  // A simulation must not depend on what an earlier one has learned.
  const electorQueries = new WeakMap<object, ReturnType<typeof createElectorQuery>>();
  const assertReadyAt = async (node: Node, target: QueryTarget): Promise<void> => {
    const problem = pollStartHook(node);
    if (problem !== null) throw new Error(problem);
    const { isReady } = roles.get(target.role ?? '')?.queries ?? commonQueries;
    if (isReady !== null) await runHook('ready', node, target.signal, () => isReady(target));
  };
  const inspect = async (node: Node): Promise<NodeStatus> => {
    using deadline = createDeadline(getClock(node), statusDeadlineMs);
    const { signal } = deadline;
    const target = createTarget(node, signal);
    const { role, queries = commonQueries } = roles.get(target.role ?? '') ?? {};
    if (role?.listens === false && role.ready === undefined && role.leader === undefined) {
      if (!(await node.isRunning())) throw new Error('its process does not run');
      return { id: node.id, role: queries.queryLeader === null ? 'equal' : 'other', term: 0 };
    }
    const { isReady, queryLeader } = queries;
    await assertReadyAt(node, target);
    if (queryLeader !== null) {
      const scope = node.virtualNetwork ?? definition;
      const askElector = electorQueries.get(scope) ?? createElectorQuery();
      electorQueries.set(scope, askElector);
      const status = await askElector(node.id, role, async () => {
        const reported = await runHook('leader', node, signal, () => queryLeader(target));
        return parseLeadership(node.id, reported, resolveNode);
      });
      if (status !== null) {
        return role?.leader === undefined ? status : scopeToRole(status, target.role ?? '');
      }
    }
    if (isReady === null) {
      const problem = await probeNode(node, target, signal);
      if (problem !== null) throw new Error(`no connection to ${target.address}: ${problem}`);
      const readError = role?.clients === false ? null : await probeRead(node);
      if (readError !== null) {
        return { id: node.id, role: 'other', term: 0, obstacle: `cannot be read: ${readError}` };
      }
    }
    return { id: node.id, role: queryLeader === null ? 'equal' : 'other', term: 0 };
  };
  return {
    async assertReady(node) {
      using deadline = createDeadline(getClock(node), statusDeadlineMs);
      await assertReadyAt(node, createTarget(node, deadline.signal));
    },
    inspect: (node) =>
      inspect(node).catch((error: unknown) => {
        // A rejection would be reported as a node that does not respond.
        if (!isOutOfPorts(error)) throw error;
        return { id: node.id, role: 'other', term: 0, obstacle: explainConnectionError(error) };
      }),
  };
}

/**
 * Creates a function that asks a node for the leader, or resolves with null if the node takes no
 * part in the election. A declared server without clients never does. A single node without clients
 * and without a `kind` is usually a database, but may be a coordinator. Until it has named a
 * leader, it is asked only while no other node leads, and may fail.
 */
function createElectorQuery() {
  const electors = new Set<NodeId>();
  const leaders = new Set<NodeId>();
  return async (
    id: NodeId,
    role: RoleDefinition | undefined,
    query: () => Promise<NodeStatus>,
  ): Promise<NodeStatus | null> => {
    const isBackend =
      role?.clients === false && role.leader === undefined && countNodes(role) === 1;
    const isUncertain = isBackend && role.kind === undefined && !electors.has(id);
    if ((isBackend && role.kind === 'server') || (isUncertain && leaders.size > 0)) return null;
    try {
      const status = await query();
      if (isUncertain && (status.role === 'leader' || status.role === 'follower')) electors.add(id);
      if (status.role === 'leader' && role?.leader === undefined) leaders.add(id);
      else leaders.delete(id);
      return isUncertain && !electors.has(id) ? null : status;
    } catch (error) {
      leaders.delete(id);
      if (isUncertain) return null;
      throw error;
    }
  };
}

type NodeQuery = (node: QueryTarget) => unknown;

interface Queries {
  readonly isReady: NodeQuery | null;
  readonly queryLeader: NodeQuery | null;
}

function createQueries({
  ready,
  leader,
  client,
}: Pick<SystemDefinition<unknown>, 'ready' | 'leader' | 'client'>): Queries {
  const hasOwnProtocol = 'kind' in client && client.kind !== 'http';
  return { isReady: toQuery(ready, hasOwnProtocol), queryLeader: toQuery(leader, hasOwnProtocol) };
}

/**
 * Converts a request template to a function. The fields that it selects are the leader or an array of
 * leaders, the term, and then the shard, the applied index with the state's hash, or all three.
 * Without fields, the whole body is the leader.
 */
function toQuery(given: string | NodeQuery | undefined, hasOwnProtocol: boolean): NodeQuery | null {
  if (typeof given !== 'string') return given ?? null;
  const parse = hasOwnProtocol && !isHttpRequest(given) ? parseTextRequest : parseRequest;
  const { length } = parse(given).answers;
  return async (node) => {
    const selected = await node.request(given);
    const [leader, term, ...rest] = length > 1 ? (selected as readonly unknown[]) : [selected];
    if (Array.isArray(leader)) return leader as unknown[];
    const [shard, appliedIndex, stateHash] = rest.length === 2 ? [undefined, ...rest] : rest;
    return { leader, term, shard, appliedIndex, stateHash };
  };
}

/** Limits the load that readiness reads put on the system. */
const readEveryMs = 1000;
/** A node that has refused reads for this long does so by design, as a follower may. */
const maxRefusalMs = 2000;
/** A read may also fail because its key is missing. The baseline then decides. */
const maxFailureMs = 6000;

interface ProbeResult {
  problem: string | null;
  readonly probedMs: number;
  /** When it began to refuse reads, if it does. */
  refusedMs?: number;
}

/**
 * Creates a probe that returns why a node has not yet served a read, or null once it has. A node
 * may accept connections while it is still initializing. In a container, a proxy may accept them
 * even before that, so only for a local process does silence count as a refusal.
 */
function createReadProbe(
  reader: InspectorOptions['reader'],
  isLocalProcess: boolean,
): (node: Node) => Promise<string | null> {
  const known = new WeakMap<Node, ProbeResult>();
  return async (node) => {
    if (reader === null) return null;
    const before = known.get(node);
    const nowMs = getClock(node).nowNs() / 1e6;
    if (before?.problem === null) return null;
    if (before !== undefined && nowMs - before.probedMs < readEveryMs) return before.problem;
    const now: ProbeResult = { problem: before?.problem ?? 'no response yet', probedMs: nowMs };
    known.set(node, now);
    await using client = await reader(node);
    const outcome = await client.invoke({ op: 'read', key: 'dtest-ready', value: null });
    // Waiting cannot supply a missing condition. The operations of the run report it.
    now.problem = outcome.phase === 'ok' || needsRule(outcome) ? null : outcome.error;
    const isRefusal = isLastingRefusal(outcome);
    if (isRefusal || isLocalProcess) now.refusedMs = before?.refusedMs ?? nowMs;
    if (nowMs - (now.refusedMs ?? nowMs) >= (isRefusal ? maxRefusalMs : maxFailureMs))
      now.problem = null;
    return now.problem;
  };
}

/** Whether a node responds, and does not say that it is still starting. */
function isLastingRefusal({ raw }: Outcome): boolean {
  const { response } = raw ?? {};
  if (response === undefined) return false;
  const isStarting = /^50[234]\b|UNAVAILABLE|loading|starting|initializing|not ready/i;
  return isNotLeaderText(response) || /leader/i.test(response) || !isStarting.test(response);
}
