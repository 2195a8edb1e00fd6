import type { Operation } from '../../core/history.ts';
import type { Json } from '../../core/json.ts';
import {
  type Access,
  countSightings,
  isRead,
  isSameValue,
  listResults,
  listWrites,
} from './accesses.ts';
import { isList } from './json.ts';

/** The operations that a checker named, and the other operations on their keys. */
export interface Suspects {
  readonly named: readonly Operation[];
  readonly culprits: readonly Operation[];
  readonly neighbors: readonly Operation[];
  readonly summary: string;
  /** The value that the checker's finding is about, if it names one. */
  readonly value: Json | undefined;
}

/** A value that identifies its write, so that it can be followed through the run. */
export interface FollowedValue extends Access {
  readonly write: Operation;
  /** Whether reads return it inside a collection. */
  readonly isElement: boolean;
}

/** An operation that the wrong result depends on, or that bounds the time of the damage. */
export interface Dependency {
  readonly record: Operation;
  readonly relevance: 'cause' | 'suspect' | 'context';
  readonly note?: string;
  /** Whether it shows the same damage as the culprit, but earlier. */
  readonly isSymptom?: true;
}

const maxFollowed = 3;

/** Finds the values that a violation is about, with the operations that wrote them. */
export function findFollowedValues(suspects: Suspects): FollowedValue[] {
  const { named, culprits, neighbors, summary, value } = suspects;
  const identify = (access: Access): string => JSON.stringify([access.key, access.value]);
  const writers = Map.groupBy(
    neighbors.flatMap((write) => listWrites(write).map((access) => ({ ...access, write }))),
    identify,
  );
  const results = culprits.flatMap(listResults);
  const elements = results.flatMap(({ key, value: all }) =>
    isList(all) ? all.map((each) => ({ key, value: each })) : [],
  );
  const counts = Map.groupBy(elements, identify);
  const isOdd = (access: Access): boolean =>
    (counts.get(identify(access))?.length ?? 0) > culprits.length ||
    writers.get(identify(access))?.[0]?.write.complete?.phase === 'fail';
  const words = new Set(summary.match(/[\w.-]+/gu));
  const isQuoted = (access: Access): boolean =>
    words.has(JSON.stringify(access.value).replaceAll('"', ''));
  // A transaction's finding names the elements that contradict a read after quoting that read.
  const objections = new Set(summary.split(', but ')[1]?.match(/[\w.-]+/gu));
  const rivals = [...writers.values()]
    .flat()
    .filter(
      ({ key, value: own }) =>
        summary.includes(`read ${key} as `) && objections.has(JSON.stringify(own)),
    );
  const wanted =
    value === undefined
      ? [
          ...elements.filter(isOdd),
          ...rivals,
          ...named.toReversed().flatMap(listWrites).filter(isQuoted),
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
    .map(({ key, value: own, write }) => ({
      key,
      value: own,
      write,
      isElement: collections.has(key),
    }));
}

/** Finds the operations that could have led to the wrong result, besides those that the checker named. */
export function findDependencies(
  suspects: Suspects,
  followed: readonly FollowedValue[],
): Dependency[] {
  const culprit = suspects.culprits.at(-1);
  if (culprit === undefined) return [];
  const earlier = suspects.neighbors.filter(
    ({ invoke }) => invoke.index < getEnd(culprit) && invoke.index !== culprit.invoke.index,
  );
  const all = [
    ...followed.map(({ write }): Dependency => ({ record: write, relevance: 'cause' })),
    ...followed.slice(0, 2).flatMap((value) => findSightings(value, earlier, culprit)),
    // The other elements of a collection do not affect the one that is followed.
    ...(followed.some(({ isElement }) => isElement) ? [] : findUpdates(suspects, earlier, culprit)),
    ...(followed.length > 0 ? [] : findPredecessors(suspects)),
  ];
  const seen = new Set(suspects.named.map(({ invoke }) => invoke.index));
  return all.filter(({ record: { invoke } }) => !seen.has(invoke.index) && seen.add(invoke.index));
}

/** The reads that bound the time at which a value appeared, was repeated or vanished. */
function findSightings(
  value: FollowedValue,
  earlier: readonly Operation[],
  culprit: Operation,
): Dependency[] {
  const name = JSON.stringify(value.value);
  const found = countSightings(culprit, value) ?? 0;
  const sightings = earlier.filter((each) => (countSightings(each, value) ?? 0) > 0);
  if (found > 0) {
    const first = sightings.find(
      (each) => getEnd(each) < getEnd(culprit) && countSightings(each, value) === found,
    );
    if (first === undefined) return [];
    const note = `the first result with ${name}${found > 1 ? ' repeated' : ''}`;
    return [{ record: first, relevance: 'suspect', note, ...(found > 1 && { isSymptom: true }) }];
  }
  // Other replicas may keep an element that the culprit's node has lost.
  const isLocal = ({ invoke }: Operation): boolean =>
    !value.isElement || invoke.node === culprit.invoke.node;
  const last = sightings.findLast(isLocal);
  const since = Math.max(getEnd(value.write), last === undefined ? 0 : getEnd(last));
  const miss = earlier.find(
    (each) =>
      value.isElement &&
      isLocal(each) &&
      each.invoke.index > since &&
      countSightings(each, value) === 0,
  );
  const dependencies: Dependency[] = [];
  if (last !== undefined) dependencies.push({ record: last, relevance: 'context' });
  if (miss !== undefined && miss.invoke.index < culprit.invoke.index) {
    const note = `the first of the reads that miss ${name}`;
    dependencies.push({ record: miss, relevance: 'cause', note, isSymptom: true });
  }
  return dependencies;
}

/** What the processes of the named operations last did on the key, such as acquiring a lock. */
function findPredecessors({ named, neighbors }: Suspects): Dependency[] {
  if (named.length !== 2) return [];
  return named.flatMap(({ invoke: { process, index } }) => {
    const own = neighbors.filter(
      ({ invoke, complete }) =>
        invoke.process === process && invoke.index < index && complete?.phase === 'ok',
    );
    const last = own.at(-1);
    // An operation of another kind usually began the session.
    const start = own.findLast(({ invoke }) => invoke.op !== last?.invoke.op) ?? own.at(-2);
    return [start, last].flatMap((record) =>
      record === undefined ? [] : { record, relevance: 'context' as const },
    );
  });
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
): Dependency[] {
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
