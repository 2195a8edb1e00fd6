import { type Address, type Node, clientAddress } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { NodeStatus } from '../../../core/system/system.ts';
import { type GrpcSession, openGrpc } from './grpc-session.ts';
import {
  type Call,
  type MemberStatus,
  memberListCall,
  readMemberList,
  readStatus,
  statusCall,
} from './messages.ts';
import { bitsField, readMessage } from './protobuf.ts';

/** A node that does not report its status within this time counts as unresponsive. */
const deadlineMs = 500;

/** Queries a node's leader and log position. Rejects if it does not respond in time. */
export async function inspectEtcd(id: NodeId, address: Address): Promise<NodeStatus> {
  const session = await openGrpc(address, deadlineMs);
  try {
    const status = readStatus(await callOrThrow(session, statusCall));
    // Any member serves the member list locally.
    const names = readMemberList(await callOrThrow(session, memberListCall));
    return toNodeStatus(id, status, names);
  } finally {
    session.close();
  }
}

export async function readVersion(node: Node): Promise<string> {
  const session = await openGrpc(clientAddress(node), deadlineMs);
  try {
    const status = readMessage(await callOrThrow(session, statusCall));
    return `etcd ${new TextDecoder().decode(status.bytes(2))}`;
  } finally {
    session.close();
  }
}

/** Asks each node to hand its leadership to `to`. Those that do not lead refuse. */
export async function moveLeader(nodes: readonly Node[], to: NodeId): Promise<void> {
  for (const node of nodes) {
    const session = await openGrpc(clientAddress(node), deadlineMs);
    try {
      const names = readMemberList(await callOrThrow(session, memberListCall));
      const member = [...names].find(([, name]) => name === to)?.[0] ?? '0';
      const body = bitsField(1, BigInt(`0x${member}`));
      await session.call({ path: '/etcdserverpb.Maintenance/MoveLeader', body }, deadlineMs);
    } finally {
      session.close();
    }
  }
}

async function callOrThrow(session: GrpcSession, call: Call): Promise<Uint8Array> {
  const result = await session.call(call, deadlineMs);
  if (result.kind === 'ok') return result.body;
  const why = result.kind === 'status' ? result.text : result.error;
  throw new Error(`expected an answer to ${call.path} within ${deadlineMs} ms, got ${why}`);
}

function toNodeStatus(
  id: NodeId,
  { member, leader, ...status }: MemberStatus,
  names: ReadonlyMap<string, NodeId>,
): NodeStatus {
  const leaderName = names.get(leader);
  return {
    id,
    term: status.term,
    members: [...names.values()].sort(),
    role: leader === member ? 'leader' : leader === '0' ? 'candidate' : 'follower',
    ...(leaderName === undefined ? {} : { leader: leaderName }),
    commitIndex: status.raftIndex,
    appliedIndex: status.appliedIndex,
    counters: { databaseBytes: status.databaseBytes },
  };
}
