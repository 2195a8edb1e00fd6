import type { Op, Outcome } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { RespCommand } from '../../core/wire/resp-connection.ts';
import type { RespReply } from '../../core/wire/resp-reply.ts';
import { encodeAppended, encodeValue, encodeKey, decodeStoredValue } from '../json-bytes.ts';
import type { RespOperation } from './operations.ts';

/** The operations that access several keys atomically. */
export const transactionNames = ['txn', 'open-accounts', 'transfer', 'read-accounts'] as const;

/**
 * Maps a transaction to its RESP commands. Returns undefined if the operation is not a transaction
 * or its value is malformed.
 */
export function transactionOperation({ op, value }: Op): RespOperation | undefined {
  switch (op) {
    case 'txn':
      return isMicroOpList(value) ? transaction(value) : undefined;
    case 'open-accounts':
      if (!isObject(value)) return undefined;
      return writeTransaction(
        Object.entries(value).map(([account, balance = null]) => [
          'SET',
          encodeKey(account),
          encodeValue(balance),
        ]),
        value,
      );
    case 'transfer': {
      if (!isTransfer(value)) return undefined;
      const { from, to, amount } = value;
      // If the withdrawal is rejected, the deposit must be rolled back too.
      const deposit = ['ADD', encodeKey(to), String(amount)];
      return writeTransaction([deposit, ['ADD', encodeKey(from), String(-amount)]], value);
    }
    case 'read-accounts':
      return Array.isArray(value) && value.every(isKey) ? balances(value) : undefined;
    default:
      return undefined;
  }
}

/**
 * A micro-operation in Elle's notation: `["r", key, null]`, `["w", key, value]` or `["append", key,
 * element]`.
 */
type MicroOp = readonly [does: 'r' | 'w' | 'append', key: string | number, value: Json];

function isMicroOpList(value: Json): value is readonly MicroOp[] {
  return Array.isArray(value) && value.length > 0 && value.every(isMicroOp);
}

function isMicroOp(part: Json): part is MicroOp {
  if (!Array.isArray(part)) return false;
  const [does, key] = part as readonly Json[];
  return part.length === 3 && isKey(key) && (does === 'r' || does === 'w' || does === 'append');
}

function transaction(parts: readonly MicroOp[]): RespOperation {
  return {
    ...multiExec(parts.map(toCommand)),
    isRead: parts.every(([does]) => does === 'r'),
    interpret: (reply) =>
      interpretExec(reply, parts.length, (items) =>
        parts.map(([does, key, value], at) =>
          does === 'r' ? [does, key, decodeBulk(items[at])] : [does, key, value],
        ),
      ),
  };
}

function multiExec(steps: readonly RespCommand[]): Pick<RespOperation, 'before' | 'args'> {
  return { before: [['MULTI'], ...steps], args: ['EXEC'] };
}

function toCommand([does, key, value]: MicroOp): RespCommand {
  const name = encodeKey(key);
  switch (does) {
    case 'r':
      return ['GET', name];
    case 'w':
      return ['SET', name, encodeValue(value)];
    case 'append':
      return ['APPEND', name, encodeAppended(value)];
  }
}

function balances(accounts: readonly (string | number)[]): RespOperation {
  return {
    ...multiExec(accounts.map((account) => ['GET', encodeKey(account)])),
    isRead: true,
    interpret: (reply) =>
      interpretExec(reply, accounts.length, (items) =>
        Object.fromEntries(accounts.map((account, at) => [account, decodeBulk(items[at])])),
      ),
  };
}

function writeTransaction(steps: readonly RespCommand[], value: Json): RespOperation {
  return {
    ...multiExec(steps),
    isRead: false,
    interpret: (reply) => interpretExec(reply, steps.length, () => value),
  };
}

function interpretExec(
  reply: RespReply,
  length: number,
  result: (items: readonly RespReply[]) => Json,
): Outcome | undefined {
  if (reply.kind !== 'array' || reply.items?.length !== length) return undefined;
  if (reply.items.some(({ kind }) => kind === 'error')) return undefined;
  return { phase: 'ok', value: result(reply.items) };
}

function decodeBulk(reply: RespReply | undefined): Json {
  return reply?.kind === 'bulk' && reply.value !== null ? decodeStoredValue(reply.value) : null;
}

function isKey(value: Json | undefined): value is string | number {
  return typeof value === 'string' || typeof value === 'number';
}

interface Transfer {
  readonly from: string | number;
  readonly to: string | number;
  readonly amount: number;
}

/** Whether the value is a bank transfer, with `from`, `to` and `amount`. */
export function isTransfer(value: Json): value is Transfer & Readonly<Record<string, Json>> {
  if (!isObject(value)) return false;
  return isKey(value.from) && isKey(value.to) && typeof value.amount === 'number';
}
