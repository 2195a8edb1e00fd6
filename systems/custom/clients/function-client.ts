import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Client } from '../../../core/system/system.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import { describeClientError } from '../../../core/history/client-errors.ts';
import type { Json } from '../../../core/json.ts';
import { type ClientFunctions, bindFunctions, findOwnFunction } from './client-functions.ts';
import type { ClientOptions } from './client-options.ts';
import { createDeadline, createOperationDeadline } from '../deadline.ts';
import { type GuardedCall, runGuarded } from '../guarded.ts';
import { KeyUse } from './key-use.ts';
import { isDefiniteFailure } from '../../../core/history/definite-failure.ts';
import { type OpenTarget, type Operations, isDataLoss } from '../operations.ts';
import {
  indeterminateOutcome,
  failOutcome,
  rejectedOutcome,
  returnedOutcome,
  formatError,
} from '../outcomes.ts';
import { createExchangeRecorder } from '../raw-exchange.ts';
import { probeConnection } from '../reachable.ts';
import { createTransactionFunction, isRolledBack } from '../transactions.ts';
import { toClientName } from './client-call.ts';

interface Connection {
  readonly opened: unknown;
  isBroken: boolean;
}

/** The state of a client between operations. */
interface ClientState {
  readonly functions: ClientFunctions;
  readonly options: ClientOptions;
  connection: Connection | null;
  /** Whether the node has accepted a connection since the last error. */
  isReachable: boolean;
  current: GuardedCall<Json | undefined> | null;
}

/**
 * Runs the user's functions, which may throw anywhere or never return. Enforces their deadline, and
 * reports `ok` or `fail` only if that is certain. In the simulator, `functions` are their stand-ins.
 */
export function createFunctionClient(
  operations: Operations<unknown>,
  options: ClientOptions,
  keyUse = new KeyUse(),
  functions = bindFunctions(operations),
): Client {
  const state: ClientState = {
    functions,
    options,
    connection: null,
    isReachable: false,
    current: null,
  };
  return {
    async invoke(op) {
      const own = findOwnFunction(operations, op);
      if ((own ?? createTransactionFunction(operations, op)) === undefined)
        return failOutcome('refused', `the client has no function ${toClientName(op.op)}`);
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
      state.current = runGuarded(
        signal,
        () => keyUse.observe(op.op, (onKeyRead) => functions.perform(op, target, onKeyRead)),
        { network: options.transport?.virtualNetwork },
      );
      try {
        return attachTo(interpretResult(op, await state.current.result));
      } catch (error) {
        return attachTo(handleError(state, op, { error, isLate: signal.aborted }));
      } finally {
        state.current = null;
      }
    },
    [Symbol.asyncDispose]: () => disconnect(state),
  };
}

function interpretResult(op: Op, result: Json | undefined): Outcome {
  const isIdentifier = op.op === 'generate' || op.op === 'acquire';
  if (isIdentifier && Number.isInteger(result) && !Number.isSafeInteger(result)) {
    const error = `the client returned the number ${Number(result)}, which is beyond 2^53 and may have been rounded; return a bigint or a string`;
    return indeterminateOutcome(op, 'unclear', error);
  }
  return returnedOutcome(op, result);
}

function createOpenTarget(
  { node, nodes = [{ ...node, internal: node }], settings = {} }: ClientOptions,
  signal: AbortSignal,
): OpenTarget {
  return { ...node, nodes, settings, signal };
}

/** Resolves with the reason why there is no connection, or null. No request has been sent yet. */
async function connect(state: ClientState, signal: AbortSignal): Promise<string | null> {
  const { functions, options } = state;
  const network = options.transport?.virtualNetwork;
  if (state.connection?.isBroken === true) void disconnect(state);
  if (!state.isReachable && options.asksAllNodes !== true) {
    const problem = await probeConnection(options.node, signal, { network });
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
      const opened = await functions.open(createOpenTarget(options, signal));
      if (signal.aborted) await functions.close(opened);
      signal.throwIfAborted();
      return opened;
    };
    const opened = await runGuarded(signal, open, { onStray, network }).result;
    connection = { opened, isBroken: false };
    state.connection = connection;
    return null;
  } catch (error) {
    state.isReachable = false;
    return `not connected: ${describeError(error)}`;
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
  const message = describeError(error);
  if (isDefiniteFailure(error)) return rejectedOutcome(op, message);
  // This rolls back a transaction, and keeps a late response from reaching the next operation.
  void disconnect(state);
  if (isDataLoss(error)) return indeterminateOutcome(op, 'data-loss', message);
  state.isReachable = false;
  if (isRolledBack(error)) return failOutcome('refused', message);
  return indeterminateOutcome(op, isLate ? 'timeout' : 'unclear', message);
}

/** A client that declares the outcome has expected its error, whatever the cause is. */
function describeError(error: unknown): string {
  const isDeclared = isDefiniteFailure(error) || isDataLoss(error);
  const own = isDeclared ? undefined : describeClientError(error);
  return maskSecrets(own ?? formatError(error));
}

const closeMs = 2000;

async function disconnect(state: ClientState): Promise<void> {
  const { functions, options, connection } = state;
  state.connection = null;
  if (connection === null) return;
  using deadline = createDeadline(options.clock, closeMs);
  const close = (): unknown => functions.close(connection.opened);
  const network = options.transport?.virtualNetwork;
  await runGuarded(deadline.signal, close, { network }).result.catch(() => undefined);
}
