import type { Op, Outcome } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Client, System } from '../../core/system/system.ts';
import { translateOperations } from '../../core/workload/translate-operations.ts';

/** The operations of the workload `kafka` that name their logs in their values and results. */
const multiLogOperations = ['poll', 'commit_offsets', 'list_committed_offsets'];

/**
 * An operation without a key gets the start of the run's keys, or in an existing cluster their prefix.
 * This moves the names of logs there too, so that a run never touches the owner's logs.
 */
export function withUnusedLogs(system: System): System {
  const { driver } = system;
  const connect = translateOperations(driver, invokeOnUnusedLogs);
  return {
    ...system,
    driver: { ...driver, connect, ignoresKeys: () => driver.ignoresKeys?.(['send']) },
  };
}

async function invokeOnUnusedLogs(client: Client, op: Op): Promise<Outcome> {
  const { key: first } = op;
  if (first === undefined || !multiLogOperations.includes(op.op)) return client.invoke(op);
  const move = (log: string): string =>
    typeof first === 'number' ? String(first + Number(log)) : first + log;
  const moveBack = (log: string): string => {
    if (typeof first === 'number') return Number(log) >= first ? String(Number(log) - first) : log;
    return log.startsWith(first) ? log.slice(first.length) : log;
  };
  const outcome = await client.invoke({ ...op, value: renameLogs(op.value, move) });
  return outcome.phase === 'ok'
    ? { ...outcome, value: renameLogs(outcome.value, moveBack) }
    : outcome;
}

/** Renames the members of an array of logs, or the keys of an object by log. */
function renameLogs(value: Json, rename: (log: string) => string): Json {
  if (Array.isArray(value)) return value.map((log) => rename(String(log)));
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([log, each]) => [rename(log), each]));
}
