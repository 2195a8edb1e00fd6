import type { Json } from '../../../core/json.ts';
import type { Peer } from '../../custom/peer.ts';
import { loadLibrary } from '../library.ts';
import { startMemberProxy } from './member-proxy.ts';
import type { ClusterPeer, OpenTarget } from '../types.ts';

/** MongoDB's official driver. */
export const mongodbLibrary = 'mongodb';
export const replicaSet = 'dtest';
export const database = 'dtest';
export const collection = 'objects';

/**
 * The part of the driver that dtest uses. It is declared here because the driver may not be
 * installed at compile time.
 */
interface Library {
  readonly MongoClient: new (url: string, options: object) => MongoClient;
}

interface MongoClient {
  connect(): Promise<unknown>;
  db(name: string): {
    command(command: object): Promise<unknown>;
    collection(name: string): Collection;
  };
  startSession(): Session;
  close(): Promise<void>;
}

interface Collection {
  findOne(filter: object, options: object): Promise<StoredObject | null>;
  findOneAndUpdate(filter: object, update: object, options: object): Promise<StoredObject | null>;
  updateOne(filter: object, update: object, options: object): Promise<UpdateResult>;
}

interface StoredObject {
  readonly value?: Json;
}

export interface UpdateResult {
  readonly matchedCount: number;
  readonly upsertedCount: number;
}

interface Session {
  startTransaction(options: object): void;
  commitTransaction(): Promise<unknown>;
  /** Aborts the transaction unless it has been committed. */
  endSession(): Promise<void>;
}

/** A client of the whole replica set. The driver finds the primary. */
export interface Mongodb {
  readonly client: MongoClient;
  readonly objects: Collection;
  /** The session of the transaction in progress. */
  session: Session | undefined;
  close(): Promise<void>;
}

/** Connects to the replica set, with the write concern of the `w` setting and without retries. */
export async function openMongodb({ nodes, settings }: OpenTarget): Promise<Mongodb> {
  const proxy = needsProxy(nodes) ? await startMemberProxy(nodes) : undefined;
  const members = nodes.map(({ internal }) => internal.address);
  const client = await connect(members, {
    ...(proxy && { proxyHost: proxy.host, proxyPort: proxy.port }),
    replicaSet,
    w: settings.w === '1' ? 1 : 'majority',
    retryWrites: false,
    retryReads: false,
    heartbeatFrequencyMS: 1000,
  }).catch((error: unknown) => {
    proxy?.close();
    throw error;
  });
  return {
    client,
    objects: client.db(database).collection(collection),
    session: undefined,
    close: () => client.close().finally(() => proxy?.close()),
  };
}

/** Throws unless the driver has what it needs to reach these members. */
export function assertCanConnect(nodes: readonly ClusterPeer[]): void {
  if (needsProxy(nodes)) loadLibrary('socks', 'reach MongoDB through published ports');
}

function needsProxy(nodes: readonly ClusterPeer[]): boolean {
  return nodes.some(({ address, internal }) => address !== internal.address);
}

/** Runs one command on a member, whether or not it is the primary. */
export async function runCommand(node: Peer, command: object, on = 'admin'): Promise<unknown> {
  const client = await connect([node.address], { directConnection: true, socketTimeoutMS: 30_000 });
  try {
    return await client.db(on).command(command);
  } finally {
    await client.close();
  }
}

async function connect(addresses: readonly string[], options: object): Promise<MongoClient> {
  const { MongoClient } = loadLibrary(mongodbLibrary) as Library;
  const url = `mongodb://${addresses.join()}`;
  // Selection must time out before the operation does, because only that failure is definite.
  const timeouts = { serverSelectionTimeoutMS: 1000, connectTimeoutMS: 2000 };
  const client = new MongoClient(url, { ...timeouts, ...options });
  try {
    await client.connect();
    return client;
  } catch (error) {
    await client.close();
    throw error;
  }
}
