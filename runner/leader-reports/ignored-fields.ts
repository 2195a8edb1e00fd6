import type { NodeStatus } from '../../core/cluster/node-status.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { RunWarning } from '../../core/run/run.ts';
import { signatures } from '../../core/verdict/signatures.ts';

/** Warns of the fields of `leader` that dtest ignores, or reads as something else than they are. */
export function warnOfIgnoredFields(samples: readonly StatusSample[]): RunWarning[] {
  const statuses = samples.flatMap((sample) =>
    Object.values(sample.statuses).flatMap((status) => status ?? []),
  );
  return [...warnOfUnknownFields(statuses), ...warnOfGrowingShard(statuses)];
}

/** A misspelled field turns its check off. That is no error, because `leader` may return a whole response. */
function warnOfUnknownFields(statuses: readonly NodeStatus[]): RunWarning[] {
  const fields = statuses.find((status) => status.ignoredFields)?.ignoredFields;
  if (fields === undefined) return [];
  const summary = `expected \`leader\` to return only leader, term, shard, appliedIndex and stateHash, so these fields were ignored: ${fields.join(', ')}; rename or remove them`;
  return [{ signature: signatures.ignoredLeaderFields, summary, log: [] }];
}

/** A node may move to another shard, but hardly twice in one run, and each time to a higher number. */
const minGrowingShards = 3;

/**
 * The fields of a request count by position, and the third of three is the shard. If it is really
 * the applied index, every report opens a new shard, in which no leader is ever confirmed.
 */
function warnOfGrowingShard(statuses: readonly NodeStatus[]): RunWarning[] {
  for (const [node, own] of Map.groupBy(statuses, ({ id }) => id)) {
    const shardLists = own.map(({ shards = {} }) => Object.keys(shards));
    if (shardLists.some(({ length }) => length > 1)) continue;
    // The shards of a role's own election begin with the name of that role.
    const numbers = [...new Set(shardLists.flat())].map((name) => Number(name.split('/').at(-1)));
    const first = numbers.slice(0, minGrowingShards);
    const isGrowing = first.every((number, at) => number > (first[at - 1] ?? -Infinity));
    if (first.length < minGrowingShards || !isGrowing) continue;
    const summary = `expected the third field of \`leader\` to be a shard, but it grows like an applied index (${node} reported ${first.join(', ')}); use \`-> leader, term\`, or \`-> leader, term, applied, hash\`, or a function that returns \`appliedIndex\``;
    return [{ signature: signatures.growingShard, summary, log: [], concernsSystemFile: true }];
  }
  return [];
}
