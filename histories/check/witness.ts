import { type Key, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { sameValue, valueKey } from '../../checkers/models/value.ts';
import {
  type Access,
  hasMicroOperations,
  isBlindUpdate,
  isRead,
  listReads,
  listWrites,
} from './accesses.ts';
import { type FaultService, trackFaultService } from './fault-service.ts';
import { initProcess } from './first-values.ts';
import { trackUnreadKeys } from './unread-keys.ts';

/** The numbers of operations by name and outcome. One without a completion is indeterminate. */
export type OperationCounts = Readonly<
  Record<string, { readonly ok: number; readonly fail: number; readonly info: number }>
>;

/** Finds out whether a history could have shown a violation at all. */
export interface Witness extends FaultService {
  countOperations(): OperationCounts;
  /** Why a history that seems valid proves nothing; null if it proves something. */
  nothingProved(): string | null;
  /** Whether a write succeeded, or a read shows that a write of unknown outcome took effect. */
  readonly hasWrite: () => boolean;
  /**
   * Whether a successful read returned something other than the initial state or, if the checker
   * `usesRealTime`, began after a write to its key was acknowledged. Also true if no read was attempted.
   */
  readonly hasSeenWrite: (usesRealTime: boolean) => boolean;
  /** Whether some process invoked more than one operation. */
  readonly hasProcessOrder: () => boolean;
  /** Notes on what a valid verdict does not cover. */
  describeGaps(): readonly string[];
}

/**
 * Creates a tracker that is fed a history's events and reports whether they can prove anything:
 * whether a read saw a write, which operations never succeeded, and which keys were never read.
 * `init` is the initial value that the user gave.
 */
export function createWitness(init: Json = null): Witness {
  const counts = new Map<string, { ok: number; fail: number; info: number }>();
  const writes = createWriteDetector();
  const observations = createObservationDetector(init);
  const unreadKeys = trackUnreadKeys();
  const faults = trackFaultService();
  const processes = new Set<number>();
  let hasProcessOrder = false;
  let hasBooleanResults = false;
  const listOps = (haveSucceeded: boolean): readonly string[] =>
    [...counts].filter(([, { ok }]) => ok > 0 === haveSucceeded).map(([op]) => op);
  return {
    describeOutage: faults.describeOutage,
    take(event) {
      faults.take(event);
      if (isFaultEvent(event)) return;
      const { process, phase, op } = event;
      if (process === initProcess) return;
      writes.take(event);
      observations.take(event);
      unreadKeys.take(event);
      if (phase === 'invoke' && !hasProcessOrder) {
        hasProcessOrder = processes.has(process);
        if (processes.size < maxTracked) processes.add(process);
      }
      hasBooleanResults ||= phase === 'ok' && isBooleanResult(event);
      let count = counts.get(op);
      if (count === undefined) counts.set(op, (count = { ok: 0, fail: 0, info: 0 }));
      if (phase === 'invoke') count.info++;
      else if (phase !== 'info') {
        count.info--;
        if (phase === 'ok') count.ok++;
        else count.fail++;
      }
    },
    countOperations: () => Object.fromEntries(counts),
    nothingProved() {
      const succeeded = listOps(true);
      if (succeeded.length === 0) return 'no operation succeeded, so the history proves nothing';
      const attempted = listOps(false).filter((op) => !isBlindUpdate(op));
      if (attempted.length === 0 || !succeeded.every(isBlindUpdate)) return null;
      return `no ${attempted.join(' and no ')} succeeded, so nothing shows the effect of the other operations`;
    },
    hasWrite: writes.hasWrite,
    hasSeenWrite: observations.hasSeenWrite,
    hasProcessOrder: () => hasProcessOrder,
    describeGaps: () => [
      ...([...counts.keys()].every(isBlindUpdate) && !hasBooleanResults ? [onlyUpdatesNote] : []),
      ...describeUntested(new Set(listOps(false))),
      ...unreadKeys.describe(),
    ],
  };
}

const onlyUpdatesNote = 'the history has no reads, so a lost write would go unnoticed';

/** Whether an update of a set returned whether it changed the set, which is also a read. */
function isBooleanResult({ op, value }: OpEvent): boolean {
  return (op === 'add' || op === 'remove') && typeof value === 'boolean';
}

/** Jepsen's Kafka workload has operations that are not meant to succeed. */
const neverSuccessfulOps: ReadonlySet<string> = new Set(['crash', 'debug-topic-partitions']);

function describeUntested(ops: ReadonlySet<string>): readonly string[] {
  const names = [...ops.difference(neverSuccessfulOps)];
  if (names.length === 0) return [];
  return [
    `no ${names.join(' and no ')} succeeded; --checker stats requires a success of every kind of operation`,
  ];
}

/** Bounds the memory that a streamed history without any successful write can use. */
const maxTracked = 100_000;

type Detector<Fact extends keyof Witness> = Pick<Witness, Fact> & { take(event: OpEvent): void };

function createWriteDetector(): Detector<'hasWrite'> {
  /** How many writes of each key and value were invoked and did not fail. */
  const possibleWrites = new Map<string, number>();
  const invocations = new Map<number, readonly Access[]>();
  const firstReads = new Map<Key | undefined, string | number>();
  let hasWrite = false;

  const count = (writes: readonly Access[], change: number): void => {
    for (const { key, value } of writes) {
      const id = identify(key, value);
      const total = (possibleWrites.get(id) ?? 0) + change;
      if (total <= 0) possibleWrites.delete(id);
      else if (possibleWrites.size < maxTracked) possibleWrites.set(id, total);
    }
  };
  const showsWrite = ({ key, value }: Access): boolean => {
    const elements = Array.isArray(value) ? (value as readonly Json[]) : [];
    if ([value, ...elements].some((each) => possibleWrites.has(identify(key, each)))) return true;
    const first = firstReads.get(key);
    if (first === undefined && firstReads.size < maxTracked) firstReads.set(key, valueKey(value));
    return first !== undefined && first !== valueKey(value);
  };

  return {
    hasWrite: () => hasWrite,
    take(event) {
      if (hasWrite) return;
      if (event.phase === 'invoke') {
        const writes = listWrites(event);
        invocations.set(event.process, writes);
        count(writes, 1);
        return;
      }
      const writes = invocations.get(event.process) ?? [];
      invocations.delete(event.process);
      if (event.phase === 'fail') count(writes, -1);
      if (event.phase === 'ok') hasWrite = writes.length > 0 || listReads(event).some(showsWrite);
    },
  };
}

function createObservationDetector(init: Json): Detector<'hasSeenWrite'> {
  const writtenKeys = new Set<Key | undefined>();
  /** The processes whose open operation began after a write to its key was acknowledged. */
  const lateProcesses = new Set<number>();
  let hasReads = false;
  let hasLateRead = false;
  let hasResult = false;

  const isInitial = (value: Json): boolean =>
    sameValue(value, init) || emptyResults.some((empty) => sameValue(value, empty));
  const showsState = (event: OpEvent): boolean => {
    const { op, value } = event;
    if (op === 'contains') return (Array.isArray(value) ? value[1] : value) !== false;
    return isBooleanResult(event) || listReads(event).some((read) => !isInitial(read.value));
  };

  return {
    hasSeenWrite: (usesRealTime) => hasResult || (usesRealTime && hasLateRead) || !hasReads,
    take(event) {
      if (hasResult) return;
      const { process, phase, op, key } = event;
      if (phase === 'invoke') {
        hasReads ||= isRead(op) || hasMicroOperations(event);
        if (writtenKeys.has(key)) lateProcesses.add(process);
        return;
      }
      const isLate = lateProcesses.delete(process);
      if (phase !== 'ok') return;
      hasResult = showsState(event);
      if (isRead(op)) hasLateRead ||= isLate;
      else if (writtenKeys.size < maxTracked) writtenKeys.add(key);
    },
  };
}

const emptyResults: readonly Json[] = [null, '', [], {}];

function identify(key: Key | undefined, value: Json): string {
  return JSON.stringify([key, value]);
}
