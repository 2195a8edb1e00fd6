import type { Key, OpEvent } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { valueKey } from '../../checkers/models/value.ts';
import { type Access, isBlindUpdate, listReads, listWrites } from './accesses.ts';
import { initProcess } from './first-values.ts';
import { trackUnreadKeys } from './unread-keys.ts';

/** Finds out whether a history could have shown a violation at all. */
export interface Witness {
  take(event: OpEvent): void;
  /** Why a history that seems valid proves nothing; null if it proves something. */
  nothingProved(): string | null;
  /** Whether a write succeeded, or a read shows that a write of unknown outcome took effect. */
  readonly hasWrite: () => boolean;
  /** Notes on what a valid verdict does not cover. */
  describeGaps(): readonly string[];
}

/**
 * Creates a tracker that is fed a history's events and reports whether they can prove anything:
 * whether a read and a write succeeded, which operations never did, and which keys were never read.
 * A history without a successful read proves nothing.
 */
export function createWitness(): Witness {
  const attempted = new Set<string>();
  const writes = createWriteDetector();
  const unreadKeys = trackUnreadKeys();
  const succeeded = new Set<string>();
  const unsuccessful = new Set<string>();
  let hasObservation = false;
  return {
    take(event) {
      const { process, phase, op } = event;
      if (process === initProcess) return;
      writes.take(event);
      unreadKeys.take(event);
      if (phase !== 'invoke') (phase === 'ok' ? succeeded : unsuccessful).add(op);
      if (hasObservation) return;
      if (phase === 'ok') hasObservation = !isBlindUpdate(op);
      else if (phase === 'invoke' && !isBlindUpdate(op)) attempted.add(op);
    },
    nothingProved() {
      if (succeeded.size === 0) return 'no operation succeeded, so the history proves nothing';
      if (hasObservation || attempted.size === 0) return null;
      return `no ${[...attempted].join(' and no ')} succeeded, so nothing shows the effect of the other operations`;
    },
    hasWrite: writes.hasWrite,
    describeGaps: () => [
      ...describeUntested(unsuccessful.difference(succeeded)),
      ...unreadKeys.describe(),
    ],
  };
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

function createWriteDetector(): Pick<Witness, 'take' | 'hasWrite'> {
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

function identify(key: Key | undefined, value: Json): string {
  return JSON.stringify([key, value]);
}
