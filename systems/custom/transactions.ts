import { addExact, isLargeInteger } from '../../core/exact-json.ts';
import type { Key, Op } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { type ClientTarget, type Operations, isDataLoss } from './operations.ts';
import { formatError } from './outcomes.ts';

const bankOperations = ['open-accounts', 'transfer', 'read-accounts'];

/**
 * Replaces `transaction` in a list of operation names with the transactional operations that dtest
 * builds from `read`, `write` and `append`.
 */
export function withTransactions(own: readonly string[]): readonly string[] {
  if (!['transaction', 'read', 'write'].every((name) => own.includes(name))) return own;
  const made = own.includes('append') ? ['txn', ...bankOperations] : bankOperations;
  return [...own.filter((name) => name !== 'transaction' && name !== 'batch'), ...made];
}

/** A transaction failed before its commit. The connection must be closed, which rolls it back. */
class RolledBack extends Error {
  override readonly name = 'RolledBack';
}

/** Whether an error is a `RolledBack`, also of a simulated process. */
export function isRolledBack(error: unknown): boolean {
  return error instanceof Error && error.name === 'RolledBack';
}

/**
 * Returns a function that executes a transactional operation, or undefined for any other operation.
 */
export function createTransactionFunction(
  operations: Operations<unknown>,
  { op, key: first, value }: Op,
): ((variables: unknown, node: ClientTarget<unknown>) => Promise<Json>) | undefined {
  const execute = steps[op];
  const { transaction } = operations;
  if (execute === undefined || transaction === undefined) return undefined;
  return async (_, node) => {
    if (op === 'txn' && operations.batch !== undefined) {
      const asked = value as readonly MicroOp[];
      const parts = asked.map(([does, key, given]) => [does, keyName(key, first), given] as const);
      const read = (await operations.batch({ parts }, node)) as readonly Json[] | undefined;
      if (read !== undefined) {
        return asked.map(([does, key, given], at) => [
          does,
          key,
          does === 'r' ? (read[at] ?? null) : given,
        ]);
      }
    }
    let answer: Json | undefined;
    const run = async (): Promise<void> => {
      answer = await execute(bindSteps(operations, node, first), value);
    };
    try {
      await transaction.call(operations, run, node);
    } catch (error) {
      if (answer !== undefined || isDataLoss(error)) throw error;
      throw new RolledBack(formatError(error), { cause: error });
    }
    if (answer !== undefined) return answer;
    throw new Error('`transaction` returned before its steps were done: does it await them?');
  };
}

/** The client's functions, bound to the transaction's connection. */
interface Steps {
  read(key: Key): Promise<Json>;
  write(key: Key, value: Json): unknown;
  append(key: Key, value: Json): unknown;
}

/**
 * `first` is this run's key offset (a number) or prefix (a string), which avoids keys that are
 * already in use.
 */
function keyName(key: Key, first: Key = ''): string {
  return typeof first === 'number'
    ? String(addExact(first, isLargeInteger(String(key)) ? key : Number(key)))
    : `${first}${key}`;
}

function bindSteps(
  operations: Operations<unknown>,
  node: ClientTarget<unknown>,
  first: Key | undefined,
): Steps {
  const nameOf = (key: Key): string => keyName(key, first);
  const update = async (name: 'write' | 'append', key: Key, value: Json): Promise<void> => {
    const result = await operations[name]?.({ key: nameOf(key), value }, node);
    if (result === false) throw new Error(`the function ${name} returned false`);
  };
  return {
    read: async (key) => ((await operations.read?.({ key: nameOf(key) }, node)) ?? null) as Json,
    write: (key, value) => update('write', key, value),
    append: (key, value) => update('append', key, value),
  };
}

type MicroOp = readonly [does: 'r' | 'w' | 'append', key: Key, value: Json];

interface Transfer {
  readonly from: Key;
  readonly to: Key;
  readonly amount: number;
}

/** Each resolves with the operation's result, which is valid only if the transaction commits. */
const steps: Readonly<Record<string, (own: Steps, value: Json) => Promise<Json>>> = {
  async txn(own, value) {
    const done: Json[] = [];
    for (const [does, key, given] of value as readonly MicroOp[]) {
      if (does === 'w') await own.write(key, given);
      else if (does === 'append') await own.append(key, given);
      done.push([does, key, does === 'r' ? await own.read(key) : given]);
    }
    return done;
  },
  async 'open-accounts'(own, value) {
    for (const [account, balance] of Object.entries(value as Readonly<Record<string, Json>>)) {
      await own.write(account, balance);
    }
    return value;
  },
  async transfer(own, value) {
    const { from, to, amount } = value as unknown as Transfer;
    const left = Number(await own.read(from)) - amount;
    // Nothing has been written, so it is safe to commit.
    if (left < 0) return false;
    const sum = Number(await own.read(to)) + amount;
    await own.write(from, left);
    await own.write(to, sum);
    return value;
  },
  async 'read-accounts'(own, value) {
    const balances: [string, Json][] = [];
    for (const account of value as readonly Key[]) {
      balances.push([String(account), await own.read(account)]);
    }
    return Object.fromEntries(balances);
  },
};
