/*
 * A read reveals the store at one revision, whenever it returned. Comparing each new revision with those
 * reads makes a log of earlier revisions unnecessary, and rejects a wrong indeterminate update at once.
 */
import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import type { JsonObject } from '../../core/json.ts';
import {
  type EtcdState,
  asObject,
  getLease,
  getNumber,
  getObjects,
  getString,
  isInRange,
  noLease,
  readRange,
  sameRange,
} from './etcd-store.ts';
import {
  type Snapshot,
  findRevisions,
  listChanges,
  listResults,
  listSnapshots,
} from './etcd-versions.ts';
import type { ModelOperation } from './model.ts';
import type { VersionedWrite } from './versioning.ts';

/** What a history says about the changes of one key. */
interface KeyFacts {
  /** The revision of each certain put and delete, in ascending order. */
  readonly puts: number[];
  readonly deletes: number[];
  /** Whether it may be deleted at other revisions too. */
  mayVanish: boolean;
  /** The most puts in one transaction whose revision or effect is unknown. */
  maxUncertainPuts: number;
  /** The mod revisions that a result or a condition has. It includes 0 if a result has none. */
  readonly mentioned: Set<number>;
}

/** The puts that a key needs within the next revisions whose transactions are unknown. */
interface Demand {
  readonly puts: number;
  readonly revisions: number;
}

/** Looking further would only reject a wrong update sooner. */
const maxReadsAhead = 64;

export class Lookahead {
  readonly #snapshots: readonly Snapshot[];
  readonly #pastReads: ReadonlyMap<number, readonly Snapshot[]>;
  readonly #keys = new Map<string, KeyFacts>();
  /** The revisions whose transaction is known, in ascending order. */
  readonly #known: number[] = [];
  #maxUncertainChanges = 0;

  constructor(operations: readonly ModelOperation[], isCompleted: (at: number) => boolean) {
    this.#snapshots = operations
      .flatMap((operation, at) => (isCompleted(at) ? listSnapshots(operation) : []))
      .sort((one, other) => one.revision - other.revision);
    this.#pastReads = Map.groupBy(
      this.#snapshots.filter(({ isPast }) => isPast),
      ({ revision }) => revision,
    );
    const revisions = findCertainRevisions(operations, isCompleted);
    for (const [at, operation] of operations.entries()) {
      this.#learnChanges(operation, revisions[at]);
      this.#learnMentions(operation);
    }
    const lists = [...this.#keys.values()].flatMap(({ puts, deletes }) => [puts, deletes]);
    for (const list of [this.#known, ...lists]) list.sort((one, other) => one - other);
  }

  /** Whether the later reads of this state's revision have returned its keys. */
  fitsPastReads(state: EtcdState): boolean {
    const reads = this.#pastReads.get(state.revision) ?? [];
    return reads.every(({ options, result }) => sameRange(readRange(state, options), result));
  }

  /** Returns false only if some key can no longer become what its next read has returned. */
  mayReachReads(state: EtcdState): boolean {
    const demands: Demand[] = [];
    for (const [key, snapshot] of this.#findNextSnapshots(state)) {
      const demand = this.#findDemand(state, key, snapshot);
      if (demand === false) return false;
      if (demand !== true) demands.push(demand);
    }
    // The keys compete for the same revisions.
    let total = 0;
    return demands
      .sort((one, other) => one.revisions - other.revisions)
      .every(({ puts, revisions }) => (total += puts) <= revisions * this.#maxUncertainChanges);
  }

  /** Whether any result or condition may depend on which put this was. */
  isMentioned(key: string, modRevision: number): boolean {
    const { mentioned } = this.#getFacts(key);
    return mentioned.has(modRevision) || mentioned.has(0);
  }

  /** Finds the next read of each key that exists now or in that read. */
  #findNextSnapshots({ keys, revision }: EtcdState): ReadonlyMap<string, Snapshot> {
    const all = this.#snapshots;
    const first = findPartitionPoint(all.length, (at) => (all[at] as Snapshot).revision < revision);
    const existing = Object.keys(keys);
    const byKey = new Map<string, Snapshot>();
    for (const snapshot of all.slice(first, first + maxReadsAhead)) {
      const found = getObjects(snapshot.result, 'KVs').map((each) => getString(each, 'Key'));
      for (const key of [...existing, ...found])
        if (!byKey.has(key) && reveals(snapshot, key)) byKey.set(key, snapshot);
    }
    return byKey;
  }

  /** Returns false if the key cannot reach its next read, and true if it may without a known demand. */
  #findDemand({ keys, revision }: EtcdState, key: string, snapshot: Snapshot): Demand | boolean {
    const facts = this.#getFacts(key);
    const { version = 0, modRevision = 0 } = keys[key] ?? {};
    const countUntil = (end: number, revisions: readonly number[]): number =>
      countUpTo(revisions, end) - countUpTo(revisions, revision);
    const countUnknown = (end: number): number => end - revision - countUntil(end, this.#known);
    const mayBeDeleted = (end: number): boolean =>
      countUntil(end, facts.deletes) > 0 || (facts.mayVanish && countUnknown(end) > 0);
    const found = findKey(snapshot, key);
    if (found === undefined) return version === 0 || mayBeDeleted(snapshot.revision);
    const lastPut = getNumber(found, 'ModRevision');
    const lastVersion = getNumber(found, 'Version');
    if (lastPut === 0) return true;
    if (lastPut <= revision) return modRevision === lastPut && [0, version].includes(lastVersion);
    if (lastVersion === 0) return true;
    const missingPuts = lastVersion - version - countUntil(lastPut, facts.puts);
    if (missingPuts < 0) return mayBeDeleted(lastPut);
    const revisions = countUnknown(lastPut);
    return missingPuts <= facts.maxUncertainPuts * revisions && { puts: missingPuts, revisions };
  }

  #learnChanges(operation: ModelOperation, revision: number | undefined): void {
    const changes = listChanges(operation);
    if (revision !== undefined) this.#known.push(revision);
    else this.#maxUncertainChanges = Math.max(this.#maxUncertainChanges, changes.length);
    const putCounts = new Map<KeyFacts, number>();
    for (const change of changes) {
      const isPut = change.Type === 'put-operation';
      const target = asObject(isPut ? change.Put : change.Delete);
      const facts = this.#getFacts(getString(target, 'Key'));
      if (revision !== undefined) {
        (isPut ? facts.puts : facts.deletes).push(revision);
        continue;
      }
      facts.mayVanish ||= !isPut || getLease(target) !== noLease;
      if (isPut) putCounts.set(facts, (putCounts.get(facts) ?? 0) + 1);
    }
    for (const [facts, count] of putCounts)
      facts.maxUncertainPuts = Math.max(facts.maxUncertainPuts, count);
  }

  #learnMentions(operation: ModelOperation): void {
    for (const result of [asObject(asObject(operation.output).Range), ...listResults(operation)]) {
      for (const found of getObjects(result, 'KVs'))
        this.#getFacts(getString(found, 'Key')).mentioned.add(getNumber(found, 'ModRevision'));
    }
    for (const condition of getObjects(asObject(asObject(operation.input).Txn), 'Conditions')) {
      const expected = getNumber(condition, 'ExpectedRevision');
      if (expected !== 0) this.#getFacts(getString(condition, 'Key')).mentioned.add(expected);
    }
  }

  #getFacts(key: string): KeyFacts {
    let facts = this.#keys.get(key);
    if (facts === undefined) {
      facts = {
        puts: [],
        deletes: [],
        mayVanish: false,
        maxUncertainPuts: 0,
        mentioned: new Set(),
      };
      this.#keys.set(key, facts);
    }
    return facts;
  }
}

/**
 * Returns the revision of each operation that has certainly made all its changes. That includes
 * indeterminate puts with a value that was read, and that no other operation writes.
 */
function findCertainRevisions(
  operations: readonly ModelOperation[],
  isCompleted: (at: number) => boolean,
): readonly (number | undefined)[] {
  const identify = ({ key, value }: VersionedWrite): string => JSON.stringify([key, value]);
  const hints = operations.map(findRevisions);
  const writers = Map.groupBy(
    hints.flatMap(({ writes = [] }) => writes),
    identify,
  );
  const completed = hints.filter((_, at) => isCompleted(at));
  const known = new Set(completed.filter(({ isUpdate }) => isUpdate).map(({ version }) => version));
  const reads = completed.flatMap(
    (hint) => hint.reads?.filter(({ version }) => !known.has(version)) ?? [],
  );
  const observed = new Map(reads.map((read) => [identify(read), read.version]));
  return hints.map(({ version, isUpdate, writes = [] }, at) => {
    if (isCompleted(at)) return isUpdate === true ? version : undefined;
    const own = writes
      .map(identify)
      .find((id) => observed.has(id) && writers.get(id)?.length === 1);
    return own !== undefined && isAllOrNothing(operations[at] as ModelOperation)
      ? observed.get(own)
      : undefined;
  });
}

function isAllOrNothing(operation: ModelOperation): boolean {
  const onFailure = getObjects(asObject(asObject(operation.input).Txn), 'OperationsOnFailure');
  return (
    onFailure.every((each) => each.Type === 'range-operation') &&
    listChanges(operation).every(
      (each) => each.Type === 'put-operation' && getLease(asObject(each.Put)) === noLease,
    )
  );
}

/** A read that has reached its limit does not show that a key is absent. */
function reveals(snapshot: Snapshot, key: string): boolean {
  const { options, result } = snapshot;
  if (!isInRange(key, options)) return false;
  const limit = getNumber(options, 'Limit');
  return (
    limit <= 0 || getObjects(result, 'KVs').length < limit || findKey(snapshot, key) !== undefined
  );
}

function findKey({ result }: Snapshot, key: string): JsonObject | undefined {
  return getObjects(result, 'KVs').find((each) => each.Key === key);
}

function countUpTo(ascending: readonly number[], limit: number): number {
  return findPartitionPoint(ascending.length, (at) => (ascending[at] as number) <= limit);
}
