import { findMax } from '../../core/collections/arrays.ts';
import type { LinearizabilityFailure } from '../../core/verdict/evidence.ts';
import type { Operation } from '../../core/history/history.ts';
import { hasUsableTimes, findTimeWindow } from '../event-times.ts';
import { toEvidenceOperation } from '../evidence-operation.ts';
import { createEventTimeFormatter } from '../violations.ts';
import type { Partition } from '../linearizability/partition.ts';
import type { Model } from '../models/model.ts';
import { type Program, type ProgramOperation, buildProgram } from './program.ts';
import { type OrderSearch, searchForOrder } from './search.ts';

/** The evidence shows this many operations, and only counts the others. */
const maxShownOperations = 60;
/** Steps of the search for the longest order. */
const stepsForEvidence = 200_000;
/** The proof names this many processes. */
const maxNamedProcesses = 4;

/**
 * Builds the counterexample for sub-histories (`parts`) that have no sequentially consistent order;
 * `all` holds their operations before shrinking. It has the form of a linearizability failure so
 * that reports can render it: without a sequential order there is no linearization either.
 */
export function buildSequentialCounterexample(
  model: Model,
  parts: readonly Partition[],
  all: readonly Operation[],
): LinearizabilityFailure {
  const isTimed = hasUsableTimes(all);
  const program = buildProgram(model, parts);
  const search = searchForOrder(program, { lookAhead: false });
  search.run(stepsForEvidence);
  const stuck = findBlockedOperations(program, search);
  const shown = selectShown(program, stuck);
  const places = new Map(shown.map((operation, place) => [operation, place]));
  const times = stuck.map((operation) => operationOf(program, operation).record);
  return {
    key: parts.length === 1 ? (parts[0]?.key ?? null) : null,
    model: model.name,
    violation: 'has no place in any order that keeps the order of every process',
    ...summarize(program, search, createEventTimeFormatter(all)),
    window: findTimeWindow(times, isTimed),
    operations: shown.map((place) => {
      const { operation, record } = operationOf(program, place);
      return toEvidenceOperation(model, operation, record, isTimed);
    }),
    linearization: search.longest().flatMap(({ operation, state }) => {
      const place = places.get(operation);
      return place === undefined ? [] : [{ operation: place, state: search.describe(state) }];
    }),
    stuck: stuck.map((operation) => places.get(operation)).filter((place) => place !== undefined),
    omitted: program.operations.length - shown.length,
  };
}

/** Returns each process's first operation that is missing from the longest order. */
export function findBlockedOperations(program: Program, search: OrderSearch): number[] {
  const placed = new Set(search.longest().map(({ operation }) => operation));
  return program.sessions
    .map((session) => session.find((operation) => !placed.has(operation)))
    .filter((operation) => operation !== undefined);
}

function summarize(
  program: Program,
  search: OrderSearch,
  at: (event: Operation['invoke']) => string,
): { readonly summary: string; readonly proof: string } {
  const stuck = findBlockedOperations(program, search);
  const states = new Map(
    search.longest().map(({ operation, state }) => [program.operations[operation]?.part, state]),
  );
  const named = stuck.slice(0, maxNamedProcesses).map((operation) => {
    const { operation: asked, record, part } = operationOf(program, operation);
    const state = states.get(part);
    const key = program.parts[part] ?? null;
    const where = key === null ? 'the object' : `key ${key}`;
    const held =
      state === undefined
        ? program.model.describeState(program.model.init)
        : search.describe(state);
    return `process ${record.invoke.process} cannot do ${program.model.describeOperation(asked)} at ${at(record.invoke)} while ${where} is ${held}`;
  });
  const more =
    stuck.length > maxNamedProcesses
      ? `, and ${stuck.length - maxNamedProcesses} other processes are blocked too`
      : '';
  const length = search.longest().length;
  const proof = `no order of all operations keeps the order of every process: after ${length} of ${program.operations.length} operations, ${named.join('; ')}${more}`;
  return { summary: `after the longest valid order, ${named[0]}`, proof };
}

/** Selects all operations if they are few, or else the blocked ones and their neighbors. */
function selectShown(program: Program, stuck: readonly number[]): number[] {
  const all = [...program.operations.keys()];
  const last = Math.max(0, findMax(stuck));
  const byDistance = all.sort((one, other) => Math.abs(one - last) - Math.abs(other - last));
  return [...new Set([...stuck, ...byDistance])].slice(0, maxShownOperations).sort((a, b) => a - b);
}

function operationOf(program: Program, at: number): ProgramOperation {
  const operation = program.operations[at];
  if (operation === undefined) throw new Error(`expected an operation, got number ${at}`);
  return operation;
}
