import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import type { Peer } from '../../custom/peer.ts';
import { loadLibrary } from '../library.ts';

/** Cassandra's official driver. */
export const cassandraLibrary = 'cassandra-driver';

/** The codes of the consistency levels in the native protocol (§3). */
const levelCodes = { ONE: 0x1, QUORUM: 0x4, ALL: 0x5, SERIAL: 0x8 };
const unavailableCode = 0x1000;

export type Level = keyof typeof levelCodes;

type Row = Readonly<Record<string, unknown>>;

/**
 * The part of the driver that dtest uses. It is declared here because the driver may not be
 * installed at compile time.
 */
interface Library {
  readonly Client: new (options: object) => Client;
  readonly policies: {
    readonly loadBalancing: {
      readonly AllowListPolicy: new (policy: object, addresses: readonly string[]) => object;
      readonly RoundRobinPolicy: new () => object;
    };
    readonly retry: { readonly FallthroughRetryPolicy: new () => object };
  };
}

interface Client {
  connect(): Promise<void>;
  execute(cql: string, values: readonly unknown[], options: object): Promise<{ rows?: Row[] }>;
  shutdown(): Promise<void>;
}

/** A connection to one node, which coordinates all of its statements. */
export interface Session extends AsyncDisposable {
  /** Executes a statement without a condition, and resolves with its first row. */
  execute(cql: string, values: readonly unknown[], level: Level): Promise<Row | undefined>;
  /** Executes a lightweight transaction, and resolves with whether its condition held. */
  transact(cql: string, values: readonly unknown[]): Promise<boolean>;
}

export async function openSession({ address }: Peer): Promise<Session> {
  const client = await connect(address);
  const send: Session['execute'] = async (cql, values, level) =>
    (await client.execute(cql, values, { consistency: levelCodes[level] })).rows?.[0];
  return {
    execute: (cql, values, level) => send(cql, values, level).catch(classifyErrorAt(level)),
    async transact(cql, values) {
      const row = await send(cql, values, 'QUORUM').catch(classifyErrorAt('SERIAL'));
      const isApplied = row?.['[applied]'];
      if (typeof isApplied === 'boolean') return isApplied;
      throw new Error(`expected a row with [applied], got ${JSON.stringify(row)}`);
    },
    [Symbol.asyncDispose]: () => client.shutdown(),
  };
}

async function connect(address: string): Promise<Client> {
  const { Client, policies } = loadLibrary(cassandraLibrary) as Library;
  const { AllowListPolicy, RoundRobinPolicy } = policies.loadBalancing;
  const client = new Client({
    contactPoints: [address],
    isMetadataSyncEnabled: false,
    protocolOptions: { maxVersion: 4 },
    policies: {
      loadBalancing: new AllowListPolicy(new RoundRobinPolicy(), [address]),
      retry: new policies.retry.FallthroughRetryPolicy(),
      // The coordinator assigns timestamps. All clients share one clock, which would hide any skew.
      timestampGeneration: null,
    },
  });
  try {
    await client.connect();
    return client;
  } catch (error) {
    await client.shutdown();
    throw error;
  }
}

/**
 * A statement has definitely failed only if too few replicas were up for its first phase. If the
 * commit of a lightweight transaction is unavailable, a quorum has already accepted its proposal.
 */
function classifyErrorAt(firstLevel: Level): (error: unknown) => never {
  return (error) => {
    const { code, consistencies, message } = error as Row;
    const wasNotBegun = code === unavailableCode && consistencies === levelCodes[firstLevel];
    throw wasNotBegun ? new DefiniteFailure(String(message)) : error;
  };
}
