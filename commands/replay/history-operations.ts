import type { Op, OpEvent } from '../../core/history/event.ts';
import { UsageError } from '../../core/failure.ts';
import type { Json } from '../../core/json.ts';
import type { PlannedOperation } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import { guessChecker } from '../../histories/check/guess-checker.ts';
import { isMicroOperation, kinds } from '../../histories/events/transactions.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { listSupportedWorkloads } from '../../plan/registry/parts.ts';

/** The names that workloads have for the operations of linearizable stores and counters. */
const workloadNames = new Map(
  Object.entries({ get: 'read', put: 'write', add: 'add-and-get', decrement: 'add-and-get' }),
);

/** Finds the workload that has the operations of a history, and translates them. Throws `UsageError` if none does. */
export function translateOperations(
  events: readonly OpEvent[],
  system: System,
  named: string | undefined,
  notes: string[],
): { readonly workload: string; readonly translate: (op: Op) => Op } {
  const guess = guessChecker(events);
  const guessed = guess.kind === 'known' && named === undefined ? guess.checker : null;
  const hasBounds = listSupportedWorkloads(system).some(
    (each) => each.checkerSpec?.name === guessed,
  );
  // Without a workload for a counter's bounds, the ordinary counter takes its operations.
  const checker = guessed === 'counter-bounds' && !hasBounds ? 'linearizable' : guessed;
  const rename = (op: string) => (checker === 'linearizable' ? (workloadNames.get(op) ?? op) : op);
  const used = [...new Set(events.map(({ op }) => rename(op)))];
  const supported = listSupportedWorkloads(system);
  const fitting = supported.filter(({ operations }) => used.every((op) => operations.includes(op)));
  // Equal names do not show that operations mean the same.
  const workload = fitting.find(
    ({ name, checkerSpec }) => name === named || checkerSpec?.name === checker,
  );
  if (workload === undefined) {
    const missing = used.filter(
      (op) => !supported.some(({ operations }) => operations.includes(op)),
    );
    throw new UsageError(
      fitting.length > 0
        ? `expected --workload ${fitting.map(({ name }) => name).join(' or ')}, if its operations mean the same as those of the history; got ${named ?? 'none'}`
        : `expected a system with a workload that has ${used.join(', ')}, got ${system.name}, which lacks ${missing.join(', ') || 'this combination'}; choose another --system, or translate them with --rename`,
    );
  }
  if (workload.setup !== undefined || workload.isMisused !== undefined) {
    throw new UsageError(
      `expected operations that stand alone, but those of "${workload.name}" depend on its setup or on earlier responses; replay a saved run instead`,
    );
  }
  // Some of Maelstrom's workloads have no keys.
  const defaultKey = workload.dialect !== undefined && !workload.checkerSpec ? undefined : 0;
  const number = named === undefined ? createNumbering() : (value: Json) => value;
  const isOtherAmount = ({ op, value }: Op): boolean =>
    workload.name in workloads &&
    rename(op) === 'add-and-get' &&
    (op === 'decrement' || value !== 1);
  if (events.some((event) => event.phase === 'invoke' && isOtherAmount(event))) {
    notes.push('every change of a counter is sent as an increment of 1, which all clients support');
  }
  const translate = (recorded: Op): Op => {
    const { op: name, key = defaultKey } = recorded;
    const op = rename(name);
    const value = isOtherAmount(recorded) ? 1 : recorded.value;
    if (workload.name in workloads && !isSupportedArgument(op, value)) {
      throw new UsageError(
        `expected operations that "${workload.name}" could send, got ${name} ${JSON.stringify(value)}; translate it with --mapping`,
      );
    }
    if (op === 'txn' && Array.isArray(value)) {
      const steps = (value as [string, Json, Json][]).map(([action, item, argument]) =>
        action === 'r' || action === 'read'
          ? ['r', number(item), null]
          : [action === 'write' ? 'w' : action, number(item), number(argument)],
      );
      return { op, value: steps };
    }
    const argument = op === 'cas' && Array.isArray(value) ? value.map(number) : number(value);
    const call = { op, value: op === 'read' ? null : argument };
    return key === undefined ? call : { ...call, key: number(key) as typeof key };
  };
  return { workload: workload.name, translate };
}

/** A client may reject or misread what no bundled workload sends, which would look like a violation. */
function isSupportedArgument(op: string, value: Json): boolean {
  if (op === 'cas') return Array.isArray(value) && value.length === 2 && value[1] !== null;
  if (op === 'txn')
    return (
      Array.isArray(value) && value.every((step) => isMicroOperation(step) && kinds.has(step[0]))
    );
  return value !== null || !['write', 'append', 'add', 'enqueue'].includes(op);
}

const firstReplacement = 1e9;

/** Clients need to store only 32-bit integers, so each other value is replaced with one of its own. */
function createNumbering(): (value: Json) => Json {
  const numbers = new Map<string, number>();
  return (value) => {
    if (value === null || (Number.isInteger(value) && Math.abs(Number(value)) < firstReplacement))
      return value;
    const text = JSON.stringify(value);
    const number = numbers.get(text) ?? firstReplacement + numbers.size;
    numbers.set(text, number);
    return number;
  };
}

/**
 * Gives each process a worker on its recorded node, or as in Jepsen on that of its number. It takes
 * over the worker of a process that has ended.
 */
export function assignWorkers(
  events: readonly OpEvent[],
  names: readonly (string | undefined)[],
  translate: (op: Op) => Op,
): PlannedOperation[] {
  const lastIndexes = new Map(events.map(({ process }, index) => [process, index]));
  const workers = new Map<number, number>();
  const busyUntil: number[] = [];
  return events.flatMap((event, index) => {
    const { phase, process, node = '', timeNs } = event;
    if (phase !== 'invoke') return [];
    let worker = workers.get(process);
    if (worker === undefined) {
      worker = names.includes(node) ? names.indexOf(node) : Math.abs(process) % names.length;
      while ((busyUntil[worker] ?? 0) > index) worker += names.length;
      busyUntil[worker] = lastIndexes.get(process) ?? index;
      workers.set(process, worker);
    }
    return { atNs: timeNs, worker, ...translate(event) };
  });
}
