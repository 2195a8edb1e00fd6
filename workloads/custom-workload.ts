import { createModel } from '../checkers/models/index.ts';
import type { ModelEntry } from '../checkers/models/model.ts';
import { registerOperations } from '../checkers/stale-reads.ts';
import { type HistoryEvent, isFaultEvent } from '../core/event.ts';
import type { Json } from '../core/json.ts';
import { assertKnown } from '../core/nearest.ts';
import type { Workload, WorkloadDefinition } from '../core/workload.ts';
import {
  type Checking,
  checkedAsCounters,
  checkedAsRegisters,
  checkedBy,
  checkedByCustom,
  checkedByModel,
} from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { type Slot, rotatingKeys } from './rotating-keys.ts';

/**
 * Converts a `defineWorkload` definition into a `Workload`. Throws if its model or checker is
 * unknown.
 */
export function createCustomWorkload(definition: WorkloadDefinition): Workload {
  const { name, summary, operations, reads = [] } = definition;
  const changes = Object.keys(operations).filter((op) => !reads.includes(op));
  return {
    name,
    summary: summary ?? `${Object.keys(operations).join(', ')}, a custom workload`,
    operations: Object.keys(operations),
    reads,
    generator: (options) =>
      rotatingKeys(options, {
        op(slot, fresh, random) {
          const isRead = changes.length === 0 || random.float() < options.readRatio;
          const op = random.pick(isRead && reads.length > 0 ? reads : changes);
          const value = operations[op] ?? null;
          const draw = { fresh, random, answers: answersIn(slot) };
          return { op, key: slot.key, value: typeof value === 'function' ? value(draw) : value };
        },
        seen: answered,
      }),
    finalReads: (_, history) => listKeyReads(history, reads),
    ...chooseChecking(definition),
  };
}

/** Returns the definition's model if it is an object and not a name. */
function modelOf({ model }: WorkloadDefinition): ModelEntry | undefined {
  // `defineModel` returns only this type.
  return typeof model === 'object' ? (model as ModelEntry) : undefined;
}

function chooseChecking(definition: WorkloadDefinition): Checking {
  const { checker, operations, reads = [] } = definition;
  const model = modelOf(definition) ?? (definition.model as string | undefined);
  if (typeof checker === 'object') return checkedByCustom(checker);
  if (checker !== undefined) {
    return model === undefined ? checkedBy(checker) : checkedByModel(model, checker);
  }
  const made = createModel(model ?? '');
  const names = Object.keys(operations);
  assertKnown(names, made.operations, `operations of the model ${made.name}`);
  if (model === 'counter' && reads.includes('read')) return checkedAsCounters();
  const isRegister =
    typeof model === 'string' &&
    ['register', 'cas-register', 'kv'].includes(model) &&
    reads.includes('read') &&
    names.every((name) => registerOperations.includes(name));
  return isRegister ? checkedAsRegisters(model) : checkedByModel(model ?? '');
}

/** Adds an event's result to the latest results by operation. */
function answered(event: HistoryEvent, before: Json): Json {
  return isFaultEvent(event) ? before : { ...answersIn({ seen: before }), [event.op]: event.value };
}

function answersIn({ seen }: Pick<Slot, 'seen'>): Readonly<Record<string, Json>> {
  return (seen ?? {}) as Readonly<Record<string, Json>>;
}
