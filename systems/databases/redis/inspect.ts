import type { Address } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { NodeStatus } from '../../../core/system/system.ts';
import { openResp } from '../../resp/connection.ts';
import { parseInfoFields } from '../redis-connection.ts';

/** A node that does not report its status within this time counts as unresponsive. */
const deadlineMs = 500;

/**
 * Queries the status with INFO. A server that is still loading its data responds too, but is not
 * ready.
 */
export async function inspectRedis(id: NodeId, address: Address): Promise<NodeStatus> {
  const connection = await openResp(address, deadlineMs);
  try {
    const answer = await connection.ask([['INFO']], deadlineMs);
    if (answer.kind === 'lost') throw new Error(`no INFO from ${id}: ${answer.error}`);
    const [reply] = answer.replies;
    if (reply?.kind === 'bulk' && reply.value !== null) return parseInfo(id, reply.value);
    throw new Error(`expected INFO from ${id}, got ${JSON.stringify(reply)}`);
  } finally {
    connection.close();
  }
}

/** Maps dtest's counter names to INFO fields. */
const counterFields = {
  commands: 'total_commands_processed',
  connections: 'total_connections_received',
  inputBytes: 'total_net_input_bytes',
  outputBytes: 'total_net_output_bytes',
  memoryBytes: 'used_memory',
  delayedFsyncs: 'aof_delayed_fsync',
} as const;

/** Parses the reply to Redis's INFO into a node status. */
export function parseInfo(id: NodeId, info: string): NodeStatus {
  const fields = parseInfoFields(info);
  const numberOf = (name: string): number => Number(fields[name] ?? 0) || 0;
  const serves = fields.role === 'master' && fields.loading === '0';
  const offset = numberOf('master_repl_offset');
  return {
    id,
    term: 0,
    commitIndex: offset,
    appliedIndex: offset,
    role: serves ? 'leader' : 'other',
    ...(serves ? { leader: id } : {}),
    counters: Object.fromEntries(
      Object.entries(counterFields).map(([name, field]) => [name, numberOf(field)]),
    ),
  };
}
