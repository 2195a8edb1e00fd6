import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import { maskExternalText } from '../../../core/secrets/mask.ts';
import { decodeArguments, encodeResult } from './bigint-values.ts';
import type { ClientOptions } from './client-options.ts';
import { createDeadline, createOperationDeadline } from '../deadline.ts';
import { type GuardedCall, runGuarded } from '../guarded.ts';
import { KeyUse } from './key-use.ts';
import { isDefiniteFailure } from '../../../core/history/definite-failure.ts';
import { type ClientTarget, type OpenTarget, type Operations, isDataLoss } from '../operations.ts';
import {
  okOutcome,
  hasResult,
  indeterminateOutcome,
  failOutcome,
  rejectedOutcome,
  isRejection,
  formatError,
} from '../outcomes.ts';
import { createExchangeRecorder } from '../raw-exchange.ts';
import { probeConnection } from '../reachable.ts';
import { RolledBack, createTransactionFunction } from '../transactions.ts';
import { toClientCall } from './client-call.ts';

type OperationFunction = (variables: unknown, node: ClientTarget<unknown>) => unknown;

interface Connection {
  readonly opened: unknown;
  isBroken: boolean;
}

/** The state of a client between operations. */
interface ClientState {
  readonly operations: Operations<unknown>;
  readonly options: ClientOptions;
  connection: Connection | null;
  /** Whether the node has accepted a connection since the last error. */
  isReachable: boolean;
  current: GuardedCall<unknown> | null;
}

/**
 * Runs the user's functions, which may throw anywhere or never return. Enforces their deadline, and
 * reports `ok` or `fail` only if that is certain.
 */
export function createFunctionClient(
  operations: Operations<unknown>,
  options: ClientOptions,
  keyUse = new KeyUse(),
): Client {
  const state: ClientState = {
    operations,
    options,
    connection: null,
    isReachable: false,
    current: null,
  };
  return {
    async invoke(op) {
      const { name, variables } = toClientCall(op);
      const own = (operations as Readonly<Record<string, OperationFunction | undefined>>)[name];
      const work = own ?? createTransactionFunction(operations, op);
      if (work === undefined) return failOutcome('refused', `the client has no function ${name}`);
      // A transaction holds its locks until it is aborted, even one that only reads.
      using deadline =
        own === undefined
          ? createDeadline(options.clock, options.timeoutMs)
          : createOperationDeadline(options, { op, hasSession: operations.open !== undefined });
      const { signal } = deadline;
      const problem = await connect(state, signal);
      if (problem !== null) return failOutcome('unreachable', problem);
      const { record, attachTo } = createExchangeRecorder();
      const connection = state.connection?.opened;
      const target = { ...createOpenTarget(options, signal), connection, record };
      const given = { ...(decodeArguments(operations, variables) as object), key: variables.key };
      state.current = runGuarded(signal, () =>
        keyUse.observe(op.op, given, (args) => work.call(operations, args, target)),
      );
      try {
        return attachTo(interpretResult(operations, op, await state.current.result));
      } catch (error) {
        return attachTo(handleError(state, op, { error, isLate: signal.aborted }));
      } finally {
        state.current = null;
      }
    },
    [Symbol.asyncDispose]: () => disconnect(state),
  };
}

function interpretResult(operations: Operations<unknown>, op: Op, result: unknown): Outcome {
  if (isRejection(op, result)) return failOutcome('mismatch', 'its state does not allow it');
  const isIdentifier = op.op === 'generate' || op.op === 'acquire';
  if (isIdentifier && Number.isInteger(result) && !Number.isSafeInteger(result)) {
    const error = `the client returned the number ${String(result)}, which is beyond 2^53 and may have been rounded; return a bigint or a string`;
    return indeterminateOutcome(op, 'unclear', error);
  }
  return okOutcome(op, hasResult(op) ? encodeResult(operations, result) : undefined);
}

function createOpenTarget(
  { node, nodes = [{ ...node, internal: node }], settings = {} }: ClientOptions,
  signal: AbortSignal,
): OpenTarget {
  return { ...node, nodes, settings, signal };
}

/** Resolves with the reason why there is no connection, or null. No request has been sent yet. */
async function connect(state: ClientState, signal: AbortSignal): Promise<string | null> {
  const { operations, options } = state;
  const { node } = options;
  if (state.connection?.isBroken === true) void disconnect(state);
  if (!state.isReachable && options.asksAllNodes !== true) {
    const problem = await probeConnection(node, signal);
    if (problem !== null) return problem;
    state.isReachable = true;
  }
  if (state.connection !== null) return null;
  // An error of a socket belongs to the connection that opened it, whenever it occurs.
  const onStray = (error: unknown): void => {
    if (state.connection !== connection) return;
    connection.isBroken = true;
    state.current?.end(error);
  };
  let connection: Connection = { opened: undefined, isBroken: false };
  try {
    const open = async (): Promise<unknown> => {
      const opened = await operations.open?.(createOpenTarget(options, signal));
      if (signal.aborted) await operations.close?.(opened);
      return opened;
    };
    connection = { opened: await runGuarded(signal, open, onStray).result, isBroken: false };
    state.connection = connection;
    return null;
  } catch (error) {
    state.isReachable = false;
    return `not connected: ${maskExternalText(formatError(error))}`;
  }
}

/**
 * Even a "connection refused" is indeterminate, because client libraries retry and report only
 * their last attempt. The next operation probes the node before it sends anything.
 */
function handleError(
  state: ClientState,
  op: Op,
  { error, isLate }: { readonly error: unknown; readonly isLate: boolean },
): Outcome {
  const message = maskExternalText(formatError(error));
  if (isDefiniteFailure(error)) return rejectedOutcome(op, message);
  if (isDataLoss(error)) return indeterminateOutcome(op, 'data-loss', message);
  // A late response could otherwise arrive during the next operation.
  void disconnect(state);
  state.isReachable = false;
  if (error instanceof RolledBack) return failOutcome('refused', maskExternalText(error.message));
  return indeterminateOutcome(op, isLate ? 'timeout' : 'unclear', message);
}

const closeMs = 2000;

async function disconnect(state: ClientState): Promise<void> {
  const { operations, options, connection } = state;
  state.connection = null;
  if (connection === null || operations.close === undefined) return;
  using deadline = createDeadline(options.clock, closeMs);
  const close = (): unknown => operations.close?.(connection.opened);
  await runGuarded(deadline.signal, close).result.catch(() => undefined);
}
