// Moves the keys that a transaction names in its value into the run's range of unused keys.
//
// The runner moves only the `key` of an operation, which for a transaction is the start of that range,
// or its prefix. A client that has its own `txn` or `transfer` sees only the value.
import type { Key, Op, Outcome } from '../core/history/event.ts';
import { type Json, type JsonObject, isObject } from '../core/json.ts';
import type { Client, System } from '../core/system/system.ts';
import { translateOperations } from '../core/workload/translate-operations.ts';

type Step = readonly [action: string, key: number, value: Json];

/** The accounts of a workload have smaller numbers. All others belong to a baseline, or to the system's users. */
const maxAccounts = 100_000;

/** Adapts a system to a bundled workload of `txn`, or to `bank`. */
export function withTransactionKeys(system: System): System {
  const { driver } = system;
  return { ...system, driver: { ...driver, connect: translateOperations(driver, invoke) } };
}

function invoke(client: Client, { key: first, ...op }: Op): Promise<Outcome> {
  if (op.op === 'read-accounts')
    return readAccounts(client, op.value as readonly number[], first ?? 0);
  if (first === undefined) return client.invoke(op);
  switch (op.op) {
    case 'txn':
      return transact(client, op.value as readonly Step[], first);
    case 'open-accounts': {
      const balances = Object.entries(op.value as JsonObject);
      const stored = balances.map(([account, balance]) => [shift(Number(account), first), balance]);
      return update(client, op, Object.fromEntries(stored) as JsonObject);
    }
    case 'transfer': {
      const { from, to, amount } = op.value as Readonly<Record<'from' | 'to' | 'amount', number>>;
      return update(client, op, { from: shift(from, first), to: shift(to, first), amount });
    }
    default:
      return client.invoke({ ...op, key: first });
  }
}

function shift(key: number, first: Key): Key {
  return typeof first === 'number' ? first + key : `${first}${key}`;
}

async function update(client: Client, op: Op, stored: Json): Promise<Outcome> {
  const outcome = await client.invoke({ ...op, value: stored });
  return outcome.phase === 'ok' ? { ...outcome, value: op.value } : outcome;
}

/** A result of another form stays as it is, for the checker to judge. */
async function transact(client: Client, steps: readonly Step[], first: Key): Promise<Outcome> {
  const stored = steps.map(([action, key, value]) => [action, shift(key, first), value]);
  const outcome = await client.invoke({ op: 'txn', value: stored });
  if (outcome.phase !== 'ok' || !Array.isArray(outcome.value)) return outcome;
  const keys = new Map<unknown, Json>(steps.map(([, key]) => [String(shift(key, first)), key]));
  const value = (outcome.value as readonly Json[]).map((step) => {
    const key = Array.isArray(step) ? keys.get(String(step[1])) : undefined;
    return key === undefined ? step : (step as readonly Json[]).with(1, key);
  });
  return { ...outcome, value };
}

/** A service may return every account that it has, and not only those of this workload. */
async function readAccounts(
  client: Client,
  accounts: readonly number[],
  first: Key,
): Promise<Outcome> {
  const value = accounts.map((account) => shift(account, first));
  const outcome = await client.invoke({ op: 'read-accounts', value });
  if (outcome.phase !== 'ok') return outcome;
  const { value: found, raw } = outcome;
  if (Array.isArray(found) && found.length > accounts.length) {
    const error = `expected the balances of the ${accounts.length} accounts in the request, got ${found.length} without their accounts`;
    return { phase: 'fail', reason: 'unclear', error, isUnparsed: true, ...(raw && { raw }) };
  }
  if (!isObject(found)) return outcome;
  const own = Object.entries(found).flatMap(([name, balance]) => {
    const account =
      typeof first === 'number' ? Number(name) - first : Number(name.slice(first.length));
    const isOwn = account >= 0 && account < maxAccounts && String(shift(account, first)) === name;
    return isOwn ? [[account, balance] as const] : [];
  });
  return { ...outcome, value: Object.fromEntries(own) };
}
