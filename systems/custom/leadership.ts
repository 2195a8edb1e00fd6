import type { NodeId } from '../../core/cluster/node-id.ts';
import type { NodeStatus, ShardStatus } from '../../core/cluster/node-status.ts';
import { stringify } from './outcomes.ts';

interface Report {
  readonly leader?: unknown;
  readonly term?: unknown;
  readonly shard?: unknown;
  readonly appliedIndex?: unknown;
  readonly stateHash?: unknown;
}

const reportFields = new Set(['leader', 'term', 'shard', 'appliedIndex', 'stateHash']);

/**
 * Converts the result of a definition's `leader` to the status of node `id`. The result is untrusted
 * JSON. Throws if it names an unknown node, or a shard twice.
 */
export function parseLeadership(
  id: NodeId,
  reported: unknown,
  resolveNode: (text: string) => NodeId,
): NodeStatus {
  const reports = Array.isArray(reported)
    ? reported.map(toReport).map((report, index) => ({ ...report, shard: report.shard ?? index }))
    : [toReport(reported)];
  const [first] = reports;
  const ignored = findIgnoredFields(first);
  if (first !== undefined && (first.shard ?? null) === null) {
    return { id, ...parseReport(id, first, resolveNode), ...parseState(first), ...ignored };
  }

  const shards = new Map<string, ShardStatus>();
  for (const report of reports) {
    const name = stringify(report.shard);
    if (shards.has(name)) {
      throw new Error(`expected \`leader\` to report each shard once, got shard "${name}" twice`);
    }
    shards.set(name, { ...parseReport(id, report, resolveNode), ...parseState(report) });
  }
  return {
    id,
    ...summarizeShards([...shards.values()]),
    shards: Object.fromEntries(shards),
    ...ignored,
  };
}

function findIgnoredFields(report: Report = {}): Pick<NodeStatus, 'ignoredFields'> {
  const ignoredFields = Object.keys(report).filter((field) => !reportFields.has(field));
  return ignoredFields.length === 0 ? {} : { ignoredFields };
}

/** Whether a definition, or one of its roles, says how to ask a node for the leader. */
export function hasLeader(definition: {
  readonly leader?: unknown;
  readonly roles?: Readonly<Record<string, { readonly leader?: unknown }>>;
}): boolean {
  return [definition, ...Object.values(definition.roles ?? {})].some(
    ({ leader }) => leader !== undefined,
  );
}

/** Keeps the leaders of one role apart from those of others, by making them shards of that name. */
export function scopeToRole({ id, shards, ...own }: NodeStatus, role: string): NodeStatus {
  const scoped =
    shards === undefined
      ? [[role, own] as const]
      : Object.entries(shards).map(([name, shard]) => [`${role}/${name}`, shard] as const);
  return { id, ...own, shards: Object.fromEntries(scoped) };
}

function toReport(reported: unknown): Report {
  return typeof reported === 'object' && reported !== null ? reported : { leader: reported };
}

function parseReport(
  id: NodeId,
  { leader, term: reportedTerm }: Report,
  resolveNode: (text: string) => NodeId,
): ShardStatus {
  // If they were rounded, the terms of two leaders could look like one.
  const term = Math.abs(Number(reportedTerm)) <= Number.MAX_SAFE_INTEGER ? Number(reportedTerm) : 0;
  if (leader === false) return { term, role: 'other' };
  if (leader === null || leader === undefined || leader === '') return { term, role: 'candidate' };
  const named = leader === true ? id : resolveNode(stringify(leader));
  return { term, role: named === id ? 'leader' : 'follower', leader: named };
}

/** A node that has applied nothing may have no hash yet. */
function parseState({
  appliedIndex,
  stateHash = null,
}: Report): Pick<ShardStatus, 'appliedIndex' | 'stateHash'> {
  const index = Number(appliedIndex);
  if (stateHash === null || stateHash === '')
    return appliedIndex != null && Number.isSafeInteger(index) ? { appliedIndex: index } : {};
  if (!Number.isSafeInteger(index)) {
    throw new Error(
      `expected \`leader\` to report an integer \`appliedIndex\` with its \`stateHash\`, got ${stringify(appliedIndex)}`,
    );
  }
  return {
    appliedIndex: index,
    stateHash: typeof stateHash === 'bigint' ? String(stateHash) : stringify(stateHash),
  };
}

/** The role of a node as a whole is the first of these that it has in any shard. */
const rolesByPriority = ['leader', 'candidate', 'follower', 'other'] as const;

function summarizeShards(shards: readonly ShardStatus[]): Pick<NodeStatus, 'role' | 'term'> {
  const role = rolesByPriority.find((each) => shards.some((shard) => shard.role === each));
  const terms = shards.filter((shard) => shard.role === role).map(({ term }) => term);
  // A node that knows no shard has not joined the cluster yet.
  return { role: role ?? 'candidate', term: Math.max(0, ...terms) };
}
