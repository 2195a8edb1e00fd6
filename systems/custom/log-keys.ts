import type { Op, Outcome } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Client, System } from '../../core/system/system.ts';
import { translateOperations } from '../../core/workload/translate-operations.ts';

/** The operations of the workload `kafka` that name their logs in their values and results. */
const multiLogOperations = ['poll', 'commit_offsets', 'list_committed_offsets'];

/**
 * In an existing cluster every key has the run's prefix, which is all that an operation without a
 * key gets. This adds it to the names of logs too, so that a run never touches the owner's logs.
 */
export function withPrefixedLogs(system: System): System {
  const { driver } = system;
  const connect = translateOperations(driver, invokeWithPrefix);
  return { ...system, driver: { ...driver, connect } };
}

async function invokeWithPrefix(client: Client, op: Op): Promise<Outcome> {
  if (!multiLogOperations.includes(op.op)) return client.invoke(op);
  const prefix = String(op.key ?? '');
  const outcome = await client.invoke({
    ...op,
    value: renameLogs(op.value, (log) => prefix + log),
  });
  if (outcome.phase !== 'ok') return outcome;
  const removePrefix = (log: string): string =>
    log.startsWith(prefix) ? log.slice(prefix.length) : log;
  return { ...outcome, value: renameLogs(outcome.value, removePrefix) };
}

/** Renames the members of an array of logs, or the keys of an object by log. */
function renameLogs(value: Json, rename: (log: string) => string): Json {
  if (Array.isArray(value)) return value.map((log) => rename(String(log)));
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([log, each]) => [rename(log), each]));
}
