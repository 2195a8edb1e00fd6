import type { Clock } from '../../../core/time/clock.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import type { GrpcSession } from './grpc-session.ts';
import { etcdOperation, classifyResult } from './operations.ts';

export interface EtcdClientOptions {
  /** Opens a connection. Rejects with the reason if that fails or times out. */
  open(timeoutMs: number): Promise<GrpcSession>;
  readonly clock: Clock;
  /** The timeout of one operation, including any reconnection. */
  readonly timeoutMs: number;
  /** Whether reads are serializable, which means that they may be stale. */
  readonly isSerializable: boolean;
}

/**
 * Creates a client of one node with a dedicated connection. Each call is a separate HTTP/2 stream,
 * so late responses are harmless.
 */
export async function createEtcdClient(options: EtcdClientOptions): Promise<Client> {
  const { timeoutMs, clock, isSerializable } = options;
  let session = await options.open(timeoutMs);
  let isDisposed = false;

  const ensureConnected = async (untilMs: number): Promise<string | null> => {
    if (isDisposed) return 'disposed of';
    if (session.isOpen) return null;
    try {
      session = await options.open(Math.max(1, untilMs - clock.nowNs() / 1e6));
      return null;
    } catch (error) {
      return (error as Error).message;
    }
  };

  return {
    async invoke(op: Op): Promise<Outcome> {
      const operation = etcdOperation(op, isSerializable);
      if (operation === undefined) {
        const error = `expected an operation of this client, got ${op.op}`;
        return { phase: 'fail', reason: 'refused', error };
      }
      const untilMs = clock.nowNs() / 1e6 + timeoutMs;
      const connectError = await ensureConnected(untilMs);
      if (connectError !== null)
        return { phase: 'fail', reason: 'unreachable', error: connectError };
      const leftMs = Math.max(1, Math.ceil(untilMs - clock.nowNs() / 1e6));
      return classifyResult(operation, await session.call(operation.call, leftMs));
    },
    [Symbol.asyncDispose]() {
      isDisposed = true;
      session.close();
      return Promise.resolve();
    },
  };
}
