import type { Clock } from '../../core/time/clock.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Client } from '../../core/system/system.ts';
import type { RespConnection } from '../../core/wire/resp-connection.ts';
import { type Wire, attempt } from './attempt.ts';
import { type RespOperation, toOutcome, respOperation } from './operations.ts';
import { type RespSession, writeInSession } from './session.ts';
import { transactionOperation } from './transactions.ts';

export interface RespClientOptions {
  /** Opens a connection. Rejects with the reason if that fails or times out. */
  open(timeoutMs: number): Promise<RespConnection>;
  readonly clock: Clock;
  /** The timeout of one operation, including any reconnection. */
  readonly timeoutMs: number;
  /**
   * Whether writes use a session and are retried with the same sequence number until they time out.
   * Default: false (one attempt per operation).
   */
  readonly sessions?: boolean;
  /** Returns how long to stall before a write is retried. Default: 0. */
  readonly nextStallMs?: () => number;
  /** Maps an operation to RESP commands. Default: the commands of the bundled stores. */
  readonly operation?: (op: Op) => RespOperation | undefined;
}

/**
 * Creates a client of one node. Any failure after a request was sent makes a write indeterminate,
 * and the next operation uses a new connection.
 */
export async function createRespClient(options: RespClientOptions): Promise<Client> {
  const { timeoutMs, clock, sessions = false, operation: operationOf = bundledOperation } = options;
  const leftMs = (untilMs: number): number => Math.max(1, Math.ceil(untilMs - clock.nowNs() / 1e6));
  let connection = await options.open(timeoutMs);
  let isBusy = false;
  let isDisposed = false;

  const wire: Wire = {
    async ask(commands, untilMs) {
      if (!connection.isOpen()) {
        const opened = await tryOpen(options, leftMs(untilMs));
        if (typeof opened === 'string') return { kind: 'unsent', error: opened };
        connection = opened;
      }
      if (isDisposed) connection.close();
      if (!connection.isOpen()) return { kind: 'unsent', error: 'the connection is closed' };
      return connection.ask(commands, leftMs(untilMs));
    },
    disconnect: () => connection.close(),
  };
  const { nextStallMs = () => 0 } = options;
  const session: RespSession = { wire, timeoutMs, clock, nextStallMs, id: undefined, sequence: 0 };

  return {
    async invoke(op: Op): Promise<Outcome> {
      const operation = operationOf(op);
      if (operation === undefined) {
        return refusal(`expected an operation of this client, got ${op.op}`);
      }
      if (isBusy || isDisposed) {
        return refusal(isBusy ? 'an operation is under way' : 'disposed of');
      }
      isBusy = true;
      const outcome =
        sessions && !operation.isRead
          ? await writeInSession(session, operation)
          : toOutcome(operation, await attempt(wire, operation, clock.nowNs() / 1e6 + timeoutMs));
      isBusy = false;
      return outcome;
    },
    [Symbol.asyncDispose]() {
      isDisposed = true;
      connection.close();
      return Promise.resolve();
    },
  };
}

function bundledOperation(op: Op): RespOperation | undefined {
  return respOperation(op) ?? transactionOperation(op);
}

/** The outcome of an operation that the client rejects without sending it. */
function refusal(error: string): Outcome {
  return { phase: 'fail', reason: 'refused', error };
}

/** Returns the connection, or the error message. In that case nothing was sent. */
async function tryOpen(
  options: RespClientOptions,
  timeoutMs: number,
): Promise<RespConnection | string> {
  try {
    return await options.open(timeoutMs);
  } catch (error) {
    return (error as Error).message;
  }
}
