// Calls the functions of a user's client. This runs where they do: in dtest, or in a simulated process.
import type { Op } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import type { ClientTarget, OpenTarget, Operations } from '../operations.ts';
import { hasResult, isRefusal } from '../outcomes.ts';
import { createTransactionFunction } from '../transactions.ts';
import { decodeArguments, encodeResult } from './bigint-values.ts';
import { toClientCall, toClientName } from './client-call.ts';

/** The functions of a client, without deadlines or outcomes. Each may throw, or never finish. */
export interface ClientFunctions {
  open(target: OpenTarget): unknown;
  close(connection: unknown): unknown;
  /**
   * Resolves with the operation's result, or with `false` if the function has refused it.
   * Calls `onKeyRead` if the function reads the key among its arguments.
   */
  perform(op: Op, target: ClientTarget<unknown>, onKeyRead?: () => void): Promise<Json | undefined>;
}

type OperationFunction = (variables: unknown, node: ClientTarget<unknown>) => unknown;

/** Returns the client's own function for an operation. */
export function findOwnFunction(
  operations: Operations<unknown>,
  { op }: Op,
): OperationFunction | undefined {
  return (operations as Readonly<Record<string, OperationFunction | undefined>>)[toClientName(op)];
}

export function bindFunctions(operations: Operations<unknown>): ClientFunctions {
  return {
    open: (target) => operations.open?.(target),
    close: (connection) => operations.close?.(connection),
    async perform(op, target, onKeyRead) {
      const { name, variables } = toClientCall(op);
      const work = findOwnFunction(operations, op) ?? createTransactionFunction(operations, op);
      if (work === undefined) throw new Error(`the client has no function ${name}`);
      const args = { ...(decodeArguments(operations, variables) as object), key: variables.key };
      const given = onKeyRead === undefined ? args : watchKey(args, onKeyRead);
      const result = await work.call(operations, given, target);
      if (isRefusal(op, result)) return false;
      return hasResult(op) ? encodeResult(operations, result) : undefined;
    },
  };
}

function watchKey(args: object, onKeyRead: () => void): object {
  return new Proxy(args, {
    get(target, name) {
      if (name === 'key') onKeyRead();
      return Reflect.get(target, name) as unknown;
    },
  });
}
