import {
  type HistoryEvent,
  type Key,
  type OpEvent,
  isFaultEvent,
} from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { kafkaOperations } from '../../checkers/kafka/transactions.ts';
import { valueKey } from '../../checkers/models/value.ts';
import { type MicroOperation, isMicroOperation } from '../events/transactions.ts';
import { type WorkloadChecker, listWorkloadCheckers } from './workload-checkers.ts';

/** An inferred checker with its model if it needs one, or the reason why none applies. */
export type CheckerGuess =
  | {
      readonly kind: 'known';
      readonly checker: string;
      readonly model: string | null;
      /** Present if workloads have these operations: their checkers, of which `checker` is the first. */
      readonly ofWorkloads?: readonly WorkloadChecker[];
    }
  | { readonly kind: 'unknown'; readonly reason: string };

/**
 * Infers the checker from the operation names and the types of some values. It consumes all of
 * `events`.
 */
export function guessChecker(events: GuessBasis): CheckerGuess {
  const traits = collectTraits(events);
  return (
    byLogOperations(traits) ??
    byTransactions(traits) ??
    byBooleanResults(traits) ??
    bySpecialReads(traits) ??
    byCheckers(traits) ??
    byModels(traits) ??
    byWorkloads(traits) ??
    noGuess(`no checker supports all of these operations: ${[...traits.names].sort().join(', ')}`)
  );
}

/**
 * Infers which model (sequential specification) fits the operations of a history, for a checker
 * that was already selected and needs one.
 */
export function guessModel(events: GuessBasis): CheckerGuess {
  const traits = collectTraits(events);
  if (traits.microOperations.has('append')) {
    return noGuess('no model has transactions that append');
  }
  return (
    byBooleanResults(traits) ??
    byModels(traits) ??
    noGuess(`no model has all of these operations: ${[...traits.names].sort().join(', ')}`)
  );
}

/** The type of the value that a successful read returned. */
type ValueKind = 'one' | 'list' | 'map' | 'micro-operations' | 'nothing';

interface Traits {
  readonly names: ReadonlySet<string>;
  readonly reads: ReadonlySet<ValueKind>;
  /** The kinds of micro-operations in transactions: `append`, `r`, `w`, … */
  readonly microOperations: ReadonlySet<string>;
  /** Whether acquiring a lock returned a fencing token. */
  readonly hasTokens: boolean;
  /** The booleans that `add` and `remove` returned, unless the elements themselves are booleans. */
  readonly updateResults: ReadonlySet<boolean>;
  /** Whether a cas expected null, which stands for an absent key. */
  readonly expectsNull: boolean;
  /** Whether transactions have different keys of their own. */
  readonly hasKeyedTransactions: boolean;
  /** Whether a read in a transaction returned a list. */
  readonly readsListsInTransactions: boolean;
  /** Whether a read is marked as final, as in Maelstrom's workloads of eventual consistency. */
  readonly hasFinalReads: boolean;
  /** Whether any written value is an array. */
  readonly hasListsWritten: boolean;
  /** Whether no value was written to a key twice, and no element was added twice. */
  readonly hasUniqueWrites: boolean;
}

/** After this many distinct values, all writes are assumed to be unique. */
const maxTrackedValues = 1_000_000;

/** Collects the traits of a history while it is read, which saves a pass over its events. */
export interface TraitCollector {
  take(event: OpEvent): void;
  finish(): Traits;
}

/** The events of a history, or a collector that has seen them. */
export type GuessBasis = Iterable<HistoryEvent> | TraitCollector;

function collectTraits(basis: GuessBasis): Traits {
  if ('finish' in basis) return basis.finish();
  const collector = createTraitCollector();
  for (const event of basis) if (!isFaultEvent(event)) collector.take(event);
  return collector.finish();
}

export function createTraitCollector(): TraitCollector {
  const names = new Set<string>();
  const reads = new Map<ValueKind, { count: number }>();
  const microOperations = new Set<string>();
  const written = new Set<string>();
  const transactionKeys = new Set<Key>();
  let hasTokens = false;
  const updateResults = new Set<boolean>();
  let hasBooleanElements = false;
  let expectsNull = false;
  let readsListsInTransactions = false;
  let hasFinalReads = false;
  let [hasUniqueWrites, hasListsWritten] = [true, false];
  const write = (key: Json, value: Json): void => {
    if (!hasUniqueWrites || written.size >= maxTrackedValues) return;
    const pair = `${valueKey(key)} ${valueKey(value)}`;
    hasUniqueWrites = !written.has(pair);
    written.add(pair);
  };
  const take = (event: OpEvent): void => {
    if (event.phase === 'ok' && (event.op === 'read' || event.op === 'get')) {
      const kind = classifyValue(event.value);
      const tally = reads.get(kind);
      if (tally === undefined) reads.set(kind, { count: 1 });
      else tally.count++;
    }
    if (event.phase === 'ok' && event.op === 'acquire' && event.value !== null) hasTokens = true;
    if (event.op === 'add' || event.op === 'remove') {
      const result = Array.isArray(event.value) ? (event.value[1] as Json) : event.value;
      if (typeof result === 'boolean' && event.phase === 'ok') updateResults.add(result);
      if (typeof result === 'boolean' && event.phase === 'invoke') hasBooleanElements = true;
    }
    // This matters only in a history without writes.
    if (event.phase === 'ok' && event.op === 'txn' && microOperations.size <= 1) {
      readsListsInTransactions ||= listMicroOperations(event).some(([, , value]) =>
        Array.isArray(value),
      );
    }
    if (event.phase !== 'invoke') return;
    names.add(event.op);
    if (event.final === true) hasFinalReads = true;
    if (event.op === 'txn' && event.key !== undefined && transactionKeys.size < 2)
      transactionKeys.add(event.key);
    if (event.op === 'add') write(event.key ?? null, event.value);
    if (!Array.isArray(event.value)) return;
    if (event.op === 'cas' && event.value[0] === null) expectsNull = true;
    if (event.op === 'write') hasListsWritten = true;
    if (event.op === 'txn' && event.value.some(isPoll)) microOperations.add('poll');
    for (const [kind, key, value] of listMicroOperations(event)) {
      microOperations.add(kind);
      if (kind === 'w' || kind === 'write') write(key, value);
    }
  };
  const finish = (): Traits => ({
    names,
    reads: listUsualKinds(reads),
    microOperations,
    hasTokens,
    updateResults: hasBooleanElements ? new Set() : updateResults,
    expectsNull,
    hasKeyedTransactions: transactionKeys.size > 1,
    readsListsInTransactions,
    hasFinalReads,
    hasListsWritten,
    hasUniqueWrites,
  });
  return { take, finish };
}

/** A few results of another type are evidence against the system, and must not change the checker. */
function listUsualKinds(counts: ReadonlyMap<ValueKind, { count: number }>): ReadonlySet<ValueKind> {
  const rivals: readonly ValueKind[] = ['one', 'list', 'map'];
  const ranked = [...counts]
    .sort(([, one], [, other]) => other.count - one.count)
    .map(([kind]) => kind);
  const usual = ranked.find((kind) => rivals.includes(kind));
  return new Set(ranked.filter((kind) => kind === usual || !rivals.includes(kind)));
}

function classifyValue(value: Json): ValueKind {
  if (value === null) return 'nothing';
  if (typeof value !== 'object') return 'one';
  if (!Array.isArray(value)) return 'map';
  return value.length > 0 && value.every(isMicroOperation) ? 'micro-operations' : 'list';
}

function listMicroOperations({ op, value }: OpEvent): readonly MicroOperation[] {
  const mayBe = op === 'txn' || op === 'read' || op === 'write';
  return mayBe && Array.isArray(value)
    ? (value as readonly unknown[]).filter(isMicroOperation)
    : [];
}

/** A poll of Kafka's workload has no key, so it is not a `MicroOperation`. */
function isPoll(step: unknown): boolean {
  return Array.isArray(step) && step[0] === 'poll';
}

/** Recognizes Kafka's workload by its operations, or by the steps of its transactions. */
function byLogOperations({ names, microOperations }: Traits): CheckerGuess | null {
  const usesLogs = ['send', 'poll'].some((name) => names.has(name) || microOperations.has(name));
  return usesLogs && names.isSubsetOf(new Set(kafkaOperations)) ? known('kafka') : null;
}

function byTransactions(traits: Traits): CheckerGuess | null {
  const { names, microOperations, readsListsInTransactions, hasUniqueWrites } = traits;
  if (!names.has('txn')) return null;
  if (names.size > 1) return null;
  if (traits.hasKeyedTransactions) {
    return {
      kind: 'unknown',
      reason:
        'transactions have a key besides those that they access; ' +
        'if each such key is a separate object, use --model multi-register, and otherwise choose --checker rw-register or list-append, which ignore it',
    };
  }
  if (microOperations.has('append')) return known('list-append');
  if (readsListsInTransactions && microOperations.size === 1) return known('list-append');
  // Dependencies between transactions can only be inferred if each value is written once.
  return hasUniqueWrites ? known('rw-register') : linearizableAs('multi-register');
}

/** Recognizes a set whose updates report whether they changed it. */
function byBooleanResults({ names, reads, updateResults }: Traits): CheckerGuess | null {
  if (updateResults.size === 0 || reads.has('one')) return null;
  if (!names.isSubsetOf(new Set(['add', 'remove', 'contains', 'read']))) return null;
  if (!names.has('read')) return linearizableAs('boolean-set');
  // If all that is known is that every add returned true, `set-full` is much faster.
  const isGrowOnly = !names.has('remove') && !names.has('contains') && !updateResults.has(false);
  return isGrowOnly ? null : linearizableAs('boolean-whole-set');
}

/** Infers the checker from reads that return several values. */
function bySpecialReads({ names, reads, hasListsWritten }: Traits): CheckerGuess | null {
  const others = [...names].filter((name) => name !== 'read');
  const only = (...allowed: readonly string[]): boolean =>
    others.every((name) => allowed.includes(name));
  if (reads.has('micro-operations') && only('write')) return known('long-fork');
  if (reads.has('map') && only('transfer')) return known('bank');
  if (reads.has('list') && only('add', 'broadcast')) return known('set-full');
  if (reads.has('list') && names.has('write') && !hasListsWritten) {
    return noGuess(
      'reads return lists while writes have single values, so this is not a register (--rename write=add checks it as a set)',
    );
  }
  return null;
}

/** The operations of Jepsen's tests that dtest's workloads name differently. The first one is required. */
const jepsenRules: readonly (readonly [readonly string[], string])[] = [
  [['broadcast', 'read'], 'set-full'],
  [['transfer', 'read'], 'bank'],
  [['drain', 'enqueue', 'dequeue'], 'total-queue'],
];

function byCheckers({ names, reads, hasUniqueWrites, hasFinalReads }: Traits): CheckerGuess | null {
  const isCounter = names.isSubsetOf(new Set(['add', 'read'])) && !reads.has('list');
  if (isCounter && hasFinalReads && names.has('add')) return known('counter-bounds');
  // Distinct elements without reads suggest a set rather than a counter.
  if (names.size === 1 && names.has('add') && hasUniqueWrites) return known('set-full');
  for (const [operations, name] of jepsenRules) {
    const isOnly = [...names].every((each) => operations.includes(each));
    if (isOnly && names.has(operations[0] ?? '')) return known(name);
  }
  return null;
}

/**
 * The first entry that has all operations of a history applies. Read results select among its
 * models.
 */
const modelRules: readonly {
  readonly operations: readonly string[];
  readonly model: string | ((traits: Traits) => string);
}[] = [
  { operations: ['read', 'write'], model: 'register' },
  { operations: ['read', 'write', 'cas'], model: 'cas-register' },
  {
    operations: ['get', 'put', 'append', 'delete', 'cas', 'increment'],
    // A key-value store returns null for a missing key; in Porcupine's logs, keys start as empty
    // strings.
    model: ({ reads, expectsNull }) => (reads.has('nothing') || expectsNull ? 'kv' : 'kv-string'),
  },
  {
    operations: ['append', 'read'],
    model: ({ reads }) => (reads.has('list') ? 'append-list' : 'kv'),
  },
  { operations: ['read', 'write', 'append', 'delete', 'cas', 'increment'], model: 'kv' },
  { operations: ['enqueue', 'dequeue'], model: 'fifo-queue' },
  { operations: ['push', 'pop'], model: 'stack' },
  {
    operations: ['acquire', 'release'],
    model: ({ hasTokens }) => (hasTokens ? 'fenced-mutex' : 'mutex'),
  },
  {
    operations: ['add', 'remove', 'contains'],
    model: ({ names }) => (names.size === 1 && names.has('add') ? 'counter' : 'set'),
  },
  {
    operations: ['add', 'remove', 'contains', 'read'],
    model: ({ names, reads }) =>
      reads.has('list') || names.has('remove') || names.has('contains') ? 'whole-set' : 'counter',
  },
  { operations: ['add', 'decrement', 'add-and-get', 'read'], model: 'counter' },
  { operations: ['txn'], model: 'multi-register' },
  { operations: ['request'], model: 'etcd' },
];

function byModels(traits: Traits): CheckerGuess | null {
  for (const { operations, model } of modelRules) {
    if (![...traits.names].every((each) => operations.includes(each))) continue;
    return linearizableAs(typeof model === 'string' ? model : model(traits));
  }
  return null;
}

function byWorkloads({ names }: Traits): CheckerGuess | null {
  const ofWorkloads = listWorkloadCheckers(names);
  const [first] = ofWorkloads;
  return first === undefined
    ? null
    : { kind: 'known', checker: first.name, model: null, ofWorkloads };
}

function known(checker: string): CheckerGuess {
  return { kind: 'known', checker, model: null };
}

function linearizableAs(model: string): CheckerGuess {
  return { kind: 'known', checker: 'linearizable', model };
}

function noGuess(reason: string): CheckerGuess {
  return {
    kind: 'unknown',
    reason: `${reason}; name a checker with --checker, or a model or a file that defines one with --model (--write-mapping translates other names of operations)`,
  };
}
