import type { Versioned } from '../../../checkers/models/versioned-register.ts';
import type { HistoryKind, HistoryOptions } from './history-options.ts';
import { targetLength, readFraction, writeFraction } from './history-options.ts';
import type { SimulatedObject } from './simulated.ts';
import { createTransactions } from './transactions.ts';

/** Generates the next value to write. */
export type ValueGenerator = () => number;

/** Creates a generator of values to write: unique ones, or random integers below `values`. */
export function createValueGenerator(
  draw: () => number,
  { values = 'unique' }: HistoryOptions,
): ValueGenerator {
  let last = 0;
  return values === 'unique' ? () => ++last : () => Math.floor(draw() * values);
}

/**
 * Creates the in-memory data structure, such as a register, queue or transactional store, from
 * which a benchmark history is generated. Only `propose` consumes random numbers, and always in the
 * same order.
 */
export function createObject(options: HistoryOptions, draw: () => number): SimulatedObject {
  const value = createValueGenerator(draw, options);
  const makers: Record<HistoryKind, () => SimulatedObject> = {
    register: () => createRegisters(options, draw, value),
    'versioned-register': () => createVersionedRegister(draw, value),
    kv: () => createRegisters(options, draw, value),
    queue: () => createContainer(draw, value, 'enqueue', 'dequeue'),
    stack: () => createContainer(draw, value, 'push', 'pop'),
    set: () => createSet(draw),
    'list-append': () => createTransactions(options, draw, value),
  };
  return makers[options.kind]();
}

/**
 * Creates registers with read, write and cas. A cas expects the client's last seen value, or a
 * random one if values repeat.
 */
function createRegisters(
  options: HistoryOptions,
  draw: () => number,
  value: ValueGenerator,
): SimulatedObject {
  const { kind, keys = 1, values = 'unique', clients } = options;
  const content = new Map<number, number>();
  const seen = Array.from({ length: clients }, () => new Map<number, number>());
  return {
    propose(client) {
      const choice = draw();
      const at = kind === 'kv' ? Math.floor(draw() * keys) : 0;
      const key = kind === 'kv' ? at : null;
      if (choice < readFraction) return { op: 'read', key, input: null };
      if (choice < readFraction + writeFraction) return { op: 'write', key, input: value() };
      const from = values === 'unique' ? (seen[client]?.get(at) ?? 0) : Math.floor(draw() * values);
      return { op: 'cas', key, input: [from, value()] };
    },
    apply(operation) {
      const { op, key, input, client } = operation;
      const at = key ?? 0;
      const now = content.get(at);
      if (op === 'read') {
        operation.output = now ?? null;
        if (now !== undefined) seen[client]?.set(at, now);
        return;
      }
      if (op === 'cas' && now !== (input as number[])[0]) {
        operation.phase = 'fail';
        return;
      }
      const next = op === 'cas' ? ((input as number[])[1] ?? 0) : (input as number);
      content.set(at, next);
      seen[client]?.set(at, next);
    },
  };
}

/** Creates a register whose results have versions. A cas expects the version at its invocation. */
function createVersionedRegister(draw: () => number, value: ValueGenerator): SimulatedObject {
  let state: Versioned = { value: null, version: 0 };
  return {
    propose() {
      const choice = draw();
      if (choice < readFraction) return { op: 'read', key: null, input: null };
      if (choice < readFraction + writeFraction) return { op: 'write', key: null, input: value() };
      return { op: 'cas', key: null, input: [state.version, value()] };
    },
    apply(operation) {
      const { op, input } = operation;
      const [expected, next = null] = op === 'cas' ? (input as number[]) : [state.version, input];
      if (op === 'read') operation.output = { ...state };
      else if (expected === state.version) {
        state = { value: next, version: state.version + 1 };
        operation.output = { version: state.version };
      } else operation.phase = 'fail';
    },
  };
}

/** Creates a container with equal put and take rates. Puts become rarer above the target length. */
function createContainer(
  draw: () => number,
  value: ValueGenerator,
  put: 'enqueue' | 'push',
  take: 'dequeue' | 'pop',
): SimulatedObject {
  const items: number[] = [];
  return {
    propose() {
      const puts = draw() < (items.length > targetLength ? 0.3 : 0.5);
      return { op: puts ? put : take, key: null, input: puts ? value() : null };
    },
    apply(operation) {
      if (operation.op === put) items.push(operation.input as number);
      else operation.output = (take === 'pop' ? items.pop() : items.shift()) ?? null;
    },
  };
}

const possibleElements = 64;

function createSet(draw: () => number): SimulatedObject {
  const members = new Set<number>();
  return {
    propose() {
      const choice = draw();
      const input = Math.floor(draw() * possibleElements);
      if (choice < readFraction) return { op: 'contains', key: null, input };
      return {
        op: choice < readFraction + (1 - readFraction) / 2 ? 'add' : 'remove',
        key: null,
        input,
      };
    },
    apply(operation) {
      const element = operation.input as number;
      if (operation.op === 'contains') operation.output = [element, members.has(element)];
      else if (operation.op === 'add') members.add(element);
      else members.delete(element);
    },
  };
}
