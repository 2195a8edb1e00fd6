import type { Operation } from '../../core/history/history.ts';
import {
  type Access,
  countOccurrences,
  isRead,
  isSameValue,
  listKeys,
  listResults,
  listWrites,
} from './accesses.ts';
import { isList } from './json.ts';
import type { Reference, Violation } from './violations.ts';

/** An operation of a witness, and the reason why it belongs there. */
export interface Member {
  readonly record: Operation;
  readonly relevance: Reference['relevance'] | 'suspect' | 'context';
  /** The checker's description, if it gave one. */
  readonly label?: string | undefined;
  readonly note?: string | undefined;
  /** Whether it shows the same damage as the culprit, but earlier. */
  readonly isSymptom?: true;
}

/** Whether the violation is known to depend on an operation. */
export function isEssential({ relevance }: Member): boolean {
  return relevance === 'culprit' || relevance === 'named' || relevance === 'cause';
}

export function listRecords(
  members: readonly Member[],
  ...wanted: Member['relevance'][]
): Operation[] {
  return members.filter(({ relevance }) => wanted.includes(relevance)).map(({ record }) => record);
}

/** The operations that a checker named, and the other operations on their keys. */
interface Suspects {
  readonly named: readonly Operation[];
  readonly culprits: readonly Operation[];
  readonly neighbors: readonly Operation[];
}

/** A value that identifies its write, so that it can be followed through the run. */
export interface FollowedValue extends Access {
  readonly write: Operation;
  /** Whether reads return it inside a collection. */
  readonly isElement: boolean;
}

/** Adds the operations that could have led to the wrong result, and sorts all by invocation. */
export function addDependencies(
  violation: Violation,
  referenced: readonly Member[],
  neighbors: readonly Operation[],
): { readonly members: readonly Member[]; readonly followed: readonly FollowedValue[] } {
  const named = listRecords(referenced, 'culprit', 'named');
  const suspects = { named, culprits: listRecords(referenced, 'culprit'), neighbors };
  const followed = findFollowedValues(suspects, violation);
  const byIndex = new Map<number, Member>();
  for (const each of [...referenced, ...findDependencies(suspects, followed)]) {
    const { index } = each.record.invoke;
    byIndex.set(index, { ...byIndex.get(index), ...each });
  }
  const members = [...byIndex].sort(([one], [other]) => one - other).map(([, each]) => each);
  return { members, followed };
}

const maxFollowed = 3;

/** Finds the values that a violation is about, with the operations that wrote them. */
function findFollowedValues(
  { named, culprits, neighbors }: Suspects,
  violation: Violation,
): FollowedValue[] {
  const { value, elements: stated = [] } = violation;
  const identify = (access: Access): string => JSON.stringify([access.key, access.value]);
  const writers = Map.groupBy(
    neighbors.flatMap((write) => listWrites(write).map((access) => ({ ...access, write }))),
    identify,
  );
  const results = culprits.flatMap(listResults);
  // An element is odd if one result has it twice, or if its write failed.
  const oddElements = results.flatMap(({ key, value: all }) => {
    const elements = isList(all) ? all.map((each) => ({ key, value: each })) : [];
    return [...Map.groupBy(elements, identify)].flatMap(([id, copies]) =>
      copies.length > 1 || writers.get(id)?.[0]?.write.complete?.phase === 'fail' ? copies : [],
    );
  });
  const wanted =
    value === undefined
      ? [
          ...stated,
          ...oddElements,
          ...listConflictingWrites(violation, named).toReversed(),
          ...results,
          ...named.flatMap(listResults),
        ]
      : results.map(({ key }) => ({ key, value }));
  const collections = new Set(
    neighbors.flatMap(listResults).flatMap((each) => (isList(each.value) ? each.key : [])),
  );
  return [...new Set(wanted.map(identify))]
    .flatMap((id) => (writers.get(id)?.length === 1 ? (writers.get(id) ?? []) : []))
    .slice(0, maxFollowed)
    .map((each) => ({ ...each, isElement: collections.has(each.key) }));
}

/** Lists the writes through which the operations of a violation conflict with each other. */
function listConflictingWrites(violation: Violation, named: readonly Operation[]): Access[] {
  if (violation.kind === 'cycle') {
    return violation.cycle.dependencies.flatMap(({ kind }, at) => {
      const from = named[at];
      const to = named[(at + 1) % named.length];
      if (from === undefined || to === undefined) return [];
      if (kind === 'ww' || kind === 'rw') return listSharedWrites(to, [from]);
      const isObserved = (write: Access): boolean => (countOccurrences(to, write) ?? 0) > 0;
      return kind === 'wr' ? listWrites(from).filter(isObserved) : [];
    });
  }
  // The related operations of a failure come last, and only justify the name of its anomaly.
  const related = violation.kind === 'failure' ? (violation.failure.related?.length ?? 0) : 0;
  const writers = named.slice(0, named.length - related);
  // A structured argument, such as a transfer, is not a value that a node stores.
  return writers
    .flatMap((each) => listSharedWrites(each, named))
    .filter(({ value }) => typeof value !== 'object');
}

/** Lists an operation's writes to the keys that other operations use. */
function listSharedWrites(writer: Operation, others: readonly Operation[]): Access[] {
  const keys = new Set(others.filter((each) => each !== writer).flatMap(listKeys));
  return listWrites(writer).filter(({ key }) => keys.has(key));
}

/** Finds the operations that the wrong result may depend on, or that bound the time of the damage. */
function findDependencies(suspects: Suspects, followed: readonly FollowedValue[]): Member[] {
  const culprit = suspects.culprits.at(-1);
  if (culprit === undefined) return [];
  const earlier = suspects.neighbors.filter(
    ({ invoke }) => invoke.index < getEnd(culprit) && invoke.index !== culprit.invoke.index,
  );
  const all = [
    ...followed.map(({ write }): Member => ({ record: write, relevance: 'cause' })),
    ...followed.slice(0, 2).flatMap((value) => findObservations(value, earlier, culprit)),
    // The other elements of a collection do not affect the one that is followed.
    ...(followed.some(({ isElement }) => isElement) ? [] : findUpdates(suspects, earlier, culprit)),
  ];
  const seen = new Set(suspects.named.map(({ invoke }) => invoke.index));
  return all.filter(({ record: { invoke } }) => !seen.has(invoke.index) && seen.add(invoke.index));
}

/** The reads that bound the time at which a value appeared, was repeated or vanished. */
function findObservations(
  value: FollowedValue,
  earlier: readonly Operation[],
  culprit: Operation,
): Member[] {
  const name = JSON.stringify(value.value);
  const found = countOccurrences(culprit, value) ?? 0;
  const observations = earlier.filter((each) => (countOccurrences(each, value) ?? 0) > 0);
  if (found > 0) {
    const first = observations.find(
      (each) => getEnd(each) < getEnd(culprit) && countOccurrences(each, value) === found,
    );
    if (first === undefined) return [];
    const note = `the first result with ${name}${found > 1 ? ' repeated' : ''}`;
    return [{ record: first, relevance: 'suspect', note, ...(found > 1 && { isSymptom: true }) }];
  }
  // Other replicas may keep an element that the culprit's node has lost.
  const isLocal = ({ invoke }: Operation): boolean =>
    !value.isElement || invoke.node === culprit.invoke.node;
  const last = observations.findLast(isLocal);
  const since = Math.max(getEnd(value.write), last === undefined ? 0 : getEnd(last));
  const miss = earlier.find(
    (each) =>
      value.isElement &&
      isLocal(each) &&
      each.invoke.index > since &&
      countOccurrences(each, value) === 0,
  );
  const dependencies: Member[] = [];
  if (last !== undefined) dependencies.push({ record: last, relevance: 'context' });
  if (miss !== undefined && miss.invoke.index < culprit.invoke.index) {
    const note = `the first of the reads that miss ${name}`;
    dependencies.push({ record: miss, relevance: 'cause', note, isSymptom: true });
  }
  return dependencies;
}

const maxUncertain = 2;

/**
 * The updates of uncertain effect that the result may include. If the checker named a single
 * operation, such as a read of a sum, also the previous result and the last acknowledged update.
 */
function findUpdates(
  { named }: Suspects,
  earlier: readonly Operation[],
  culprit: Operation,
): Member[] {
  const updates = earlier.filter((each) => !isRead(each));
  const isAlone = named.length === 1;
  const since = isAlone ? 0 : Math.min(...named.map(({ invoke }) => invoke.index));
  const uncertain = updates.filter(({ complete }) => {
    if (complete === undefined) return true;
    // A client may be wrong about a failure, unless it sent nothing or the state rejected it.
    const mayBeWrong =
      isAlone && complete.reason !== 'mismatch' && complete.reason !== 'unreachable';
    return (
      complete.index > since &&
      (complete.phase === 'info' || (complete.phase === 'fail' && mayBeWrong))
    );
  });
  const completed = earlier.filter(
    (each) => isAlone && each.complete?.phase === 'ok' && getEnd(each) < culprit.invoke.index,
  );
  const result = culprit.complete?.value ?? null;
  const previous = completed.findLast(
    (each) => isRead(each) && !isSameValue(each.complete?.value ?? null, result),
  );
  return [
    ...uncertain.slice(-maxUncertain).map((record) => ({ record, relevance: 'suspect' as const })),
    ...[previous, completed.findLast((each) => !isRead(each))].flatMap((record) =>
      record === undefined ? [] : { record, relevance: 'context' as const },
    ),
  ];
}

function getEnd({ invoke, complete = invoke }: Operation): number {
  return complete.index;
}
