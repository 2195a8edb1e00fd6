import { type HistoryEvent, type Key, type Op, isFaultEvent } from '../core/history/event.ts';
import type { GeneratorContext, OpGenerator } from '../core/workload/generator.ts';
import type { Json } from '../core/json.ts';
import type { Rng } from '../core/math/rng.ts';
import { toToken } from './fencing-token.ts';
import { pending } from './generators/combinators.ts';

/** The default lease: how long a lock is held if its holder does not release it. */
export const leaseMs = 1000;

export interface SectionOptions {
  readonly locks: readonly Key[];
  readonly workers: number;
  readonly leaseMs: number;
  /** Whether holders get fencing tokens and write with them. */
  readonly isFenced: boolean;
  /**
   * A lock that is held for whole leases, and requested only just after the system has answered.
   * It is then held across outages, and no request that timed out takes it unseen after a restart.
   */
  readonly longLock?: { readonly key: Key; readonly leaseMs: number };
}

/** A worker's critical section, chosen at random when it requests the lock. */
interface Section {
  readonly lock: Key;
  readonly leaseMs: number;
  readonly writes: number;
  /** A pause before the last write, or before the release if there is none. It may exceed the lease, like that of a stopped process. */
  readonly awayNs: number;
}

type Stage =
  | { readonly at: 'outside'; readonly fromNs: number; readonly section?: Section }
  | { readonly at: 'asking'; readonly section: Section }
  | {
      readonly at: 'inside';
      readonly section: Section;
      readonly token: Json;
      readonly writesLeft: number;
      readonly fromNs: number;
    };

const outside: Stage = { at: 'outside', fromNs: 0 };
/** The delay before the next attempt after the lock was held. */
const retryDelayNs = 50e6;
const pausedShare = 0.1;
/** Without writes, holders keep the lock for up to this fraction of a lease, so that an overlap can show. */
const maxHoldShare = 0.5;
/** The long lock is requested rarely, so that few requests meet the beginning of an outage. */
const longLockRequestsPerLease = 6;
/** With longer pauses, no request may fall between two outages. */
const maxLongLockPauseNs = 1e9;

/**
 * Generates critical sections: a worker acquires a lock, writes with its fencing token, and
 * releases it. Some workers pause in between until their lease has expired.
 */
export function criticalSections(options: SectionOptions): OpGenerator {
  return sections(
    options,
    Array.from({ length: options.workers }, () => outside),
    0,
  );
}

function sections(
  options: SectionOptions,
  stages: readonly Stage[],
  longLockDueNs: number,
): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      let untilNs = Infinity;
      const readySinceNs = (worker: number): number => {
        const stage = stages[worker] ?? outside;
        if (stage.at === 'outside' && stage.section !== undefined) return -Infinity;
        return stage.at === 'inside' ? stage.fromNs : Infinity;
      };
      for (const worker of prioritizeHolders(context, options, readySinceNs)) {
        const next = step(options, stages[worker] ?? outside, context);
        if (next.kind === 'wait') {
          untilNs = Math.min(untilNs, next.untilNs);
          continue;
        }
        const { op, then } = next;
        const draw = { op, worker };
        const following = sections(options, stages.with(worker, then), longLockDueNs);
        return { kind: 'op', draw, then: following };
      }
      return pending(untilNs, self);
    },
    update(event) {
      if (isFaultEvent(event) || event.phase === 'invoke') return self;
      const worker = event.process % options.workers;
      const before = stages[worker] ?? outside;
      const after = follow(options, before, event);
      const { longLock } = options;
      const isAnswered = event.phase === 'ok' || event.reason === 'mismatch';
      const isDue = longLock !== undefined && event.timeNs >= longLockDueNs;
      if (isDue && isAnswered && after.at === 'outside') {
        const section = {
          lock: longLock.key,
          leaseMs: longLock.leaseMs,
          writes: 0,
          awayNs: longLock.leaseMs * 1e6,
        };
        const requesting = stages.with(worker, { at: 'outside', fromNs: 0, section });
        const dueNs =
          event.timeNs + Math.min(maxLongLockPauseNs, section.awayNs / longLockRequestsPerLease);
        return sections(options, requesting, dueNs);
      }
      return after === before ? self : sections(options, stages.with(worker, after), longLockDueNs);
    },
  };
  return self;
}

/**
 * Orders the free workers so that a holder comes first once it has waited for a tenth of its lease.
 * Under a low rate, the attempts of the others would outlast the lease. `readySinceNs` is infinite
 * for a worker that holds no lock.
 */
export function prioritizeHolders(
  { free, timeNs }: GeneratorContext,
  { leaseMs }: SectionOptions,
  readySinceNs: (worker: number) => number,
): readonly number[] {
  if (free.length === 1) return free;
  const isLate = (worker: number): boolean => timeNs - readySinceNs(worker) > (leaseMs * 1e6) / 10;
  return free.toSorted((one, other) => Number(isLate(other)) - Number(isLate(one)));
}

type Step =
  | { readonly kind: 'wait'; readonly untilNs: number }
  | {
      readonly kind: 'op';
      readonly op: Op;
      readonly then: Stage;
    };

function step(options: SectionOptions, stage: Stage, { timeNs, rng }: GeneratorContext): Step {
  if (stage.at === 'asking') return { kind: 'wait', untilNs: Infinity };
  if (stage.fromNs > timeNs) return { kind: 'wait', untilNs: stage.fromNs };
  if (stage.at === 'outside') {
    const section = stage.section ?? chooseSection(options, rng);
    const op = { op: 'acquire', key: section.lock, value: { leaseMs: section.leaseMs } };
    return { kind: 'op', op, then: { at: 'asking', section } };
  }
  const { section, token, writesLeft } = stage;
  const key = section.lock;
  if (writesLeft === 0) {
    return { kind: 'op', op: { op: 'release', key, value: token }, then: stage };
  }
  return { kind: 'op', op: { op: 'guarded-write', key, value: { token } }, then: stage };
}

function chooseSection(options: SectionOptions, rng: Rng): Section {
  const { locks, isFenced, longLock } = options;
  const lock = rng.pick(locks);
  const writes = isFenced ? rng.int(1, 3) : 0;
  const common = { lock, leaseMs: options.leaseMs, writes };
  if (rng.float() < pausedShare) return { ...common, awayNs: 2 * options.leaseMs * 1e6 };
  const holdShare = isFenced ? 0 : rng.float() * maxHoldShare;
  // Beside the long lock, the others change hands often under any lease.
  const spanMs = longLock === undefined ? options.leaseMs : Math.min(options.leaseMs, leaseMs);
  return { ...common, awayNs: Math.round(holdShare * spanMs * 1e6) };
}

/** Returns a worker's stage after one of its operations has completed. */
function follow(
  options: SectionOptions,
  stage: Stage,
  event: Exclude<HistoryEvent, { process: 'nemesis' }>,
): Stage {
  const { phase, timeNs, value } = event;
  // The worker may or may not hold the lock; the lease expires by itself.
  if (phase === 'info') return outside;
  if (stage.at === 'asking') {
    if (phase !== 'ok') return { at: 'outside', fromNs: timeNs + retryDelayNs };
    const { section } = stage;
    return inside(section, toToken(value, options), section.writes, timeNs);
  }
  if (stage.at === 'outside' || event.op === 'release') return outside;
  return inside(stage.section, stage.token, stage.writesLeft - 1, timeNs);
}

function inside(section: Section, token: Json, writesLeft: number, timeNs: number): Stage {
  const fromNs = writesLeft === Math.min(1, section.writes) ? timeNs + section.awayNs : timeNs;
  return { at: 'inside', section, token, writesLeft, fromNs };
}
