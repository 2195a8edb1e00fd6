import {
  type Field,
  type DecodedMessage,
  bytesField,
  message,
  numberField,
  readMessage,
} from './protobuf.ts';

/** An encoded call to etcd's v3 API (etcd-io/etcd, `rpc.proto`). All strings are byte strings. */
export interface Call {
  readonly path: string;
  readonly body: Uint8Array;
}

/**
 * Encodes a `KV/Range` gRPC call for one key. Serializable reads are served locally, and may be
 * stale.
 */
export function rangeCall(key: string, isSerializable: boolean): Call {
  return { path: '/etcdserverpb.KV/Range', body: rangeRequest(key, isSerializable) };
}

/** Encodes a `KV/Put` gRPC call. */
export function putCall(key: string, value: string): Call {
  return { path: '/etcdserverpb.KV/Put', body: putRequest(key, value) };
}

/** Encodes a `KV/DeleteRange` gRPC call for one key. */
export function deleteCall(key: string): Call {
  return { path: '/etcdserverpb.KV/DeleteRange', body: message(bytesField(1, key)) };
}

/**
 * Encodes a `KV/Txn` gRPC call that puts `to` if the key's value is `from`, or if `from` is null
 * and the key does not exist.
 */
export function casCall(key: string, from: string | null, to: string): Call {
  const equal = numberField(1, 0);
  const compare =
    from === null
      ? message(equal, numberField(2, targets.version), bytesField(3, key), numberField(4, 0))
      : message(equal, numberField(2, targets.value), bytesField(3, key), bytesField(7, from));
  const put = bytesField(2, putRequest(key, to));
  return {
    path: '/etcdserverpb.KV/Txn',
    body: message(bytesField(1, compare), bytesField(2, put)),
  };
}

export const statusCall: Call = {
  path: '/etcdserverpb.Maintenance/Status',
  body: new Uint8Array(0),
};

export const memberListCall: Call = {
  path: '/etcdserverpb.Cluster/MemberList',
  body: new Uint8Array(0),
};

/** Values of `Compare.CompareTarget`. */
const targets = { version: 0, value: 3 } as const;

function rangeRequest(key: string, isSerializable: boolean): Uint8Array {
  const fields: Field[] = [bytesField(1, key)];
  if (isSerializable) fields.push(numberField(7, 1));
  return message(...fields);
}

function putRequest(key: string, value: string): Uint8Array {
  return message(bytesField(1, key), bytesField(2, value));
}

/** Decodes the value of the requested key, or null if it does not exist. */
export function readRange(body: Uint8Array): string | null {
  const pair = readMessage(body).bytes(2);
  if (pair === undefined) return null;
  return Buffer.from(readMessage(pair).bytes(5) ?? []).toString('latin1');
}

/** Decodes from a `KV/Txn` response whether the comparison succeeded. */
export function readTxn(body: Uint8Array): boolean {
  return readMessage(body).number(2) === 1;
}

/** A member's status. IDs are 64-bit integers in hexadecimal, as etcdctl prints them. */
export interface MemberStatus {
  readonly member: string;
  /** `0` if the member knows no leader. */
  readonly leader: string;
  readonly term: number;
  readonly raftIndex: number;
  readonly appliedIndex: number;
  readonly databaseBytes: number;
}

/** Decodes a member's status from a protobuf response. */
export function readStatus(body: Uint8Array): MemberStatus {
  const status = readMessage(body);
  const header = readMessage(status.bytes(1) ?? new Uint8Array(0));
  return {
    member: readId(header, 2),
    leader: readId(status, 4),
    term: status.number(6),
    raftIndex: status.number(5),
    appliedIndex: status.number(7),
    databaseBytes: status.number(3),
  };
}

/** Maps the IDs of started members to their names. */
export function readMemberList(body: Uint8Array): ReadonlyMap<string, string> {
  const members = readMessage(body)
    .all(2)
    .map((each) => readMessage(each));
  return new Map(
    members.map((each) => [readId(each, 1), Buffer.from(each.bytes(2) ?? []).toString()]),
  );
}

function readId(from: DecodedMessage, field: number): string {
  return from.bits(field).toString(16);
}
