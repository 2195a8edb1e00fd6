import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { decodeNumber, encodeInteger, isExactNumber } from '../core/exact-json.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { isObject } from '../core/json.ts';
import {
  type HistoryViolation,
  type Tally,
  createEventTimeFormatter,
  formatKeySuffix,
  maxExamples,
  groupByKey,
  describeUnsupportedOps,
  createVerdict,
  inconclusive,
  hasViolations,
  createTallies,
  type Tallies,
} from './violations.ts';
import {
  type Hold,
  type Lease,
  isDefinitelyHeld,
  computeHolds,
  isPossiblyHeld,
  renewalNames,
} from './lock-holds.ts';
import { formatValue } from './models/value.ts';
import { findLostLock } from './lost-locks.ts';
import { type Reading, pairWithPriorMaximum } from './rising.ts';

/** Operations that write to the protected resource. */
const writeNames = ['write', 'guarded-write'];
const knownNames = ['acquire', 'release', 'read', ...renewalNames, ...writeNames];

export interface LockOptions {
  /**
   * How long a lock is held if its holder does not release it: `none` means forever, a number means
   * that many milliseconds from the call of `acquire`, and `unknown` means that the lease may
   * expire at any time. A successful `renew` restarts the lease. Default: `unknown`.
   */
  readonly lease?: Lease;
  /** Whether the holder of a lock may acquire it again. Default: false. */
  readonly reentrant?: boolean;
  /** With `none`, only mutual exclusion is checked, and not tokens or writes. Default: `tokens`. */
  readonly fencing?: 'tokens' | 'none';
  /** @internal Whether a lock has the lease that all its acquisitions ask for, if that is longer. Default: false. */
  readonly grantsLongerLeases?: boolean;
  /** @internal The fraction by which the clock of a node may run fast, and end a lease early. Default: 0. */
  readonly clockDrift?: number;
}

interface Analysis extends Tallies<'twoHolders' | 'tokenOrder' | 'staleWrites' | 'lostLocks'> {
  readonly at: (event: OpEvent) => string;
  readonly reentrant: boolean;
  /** Pairs of holds that may not have overlapped, because the first one may have ended early. */
  readonly perhaps: Tally;
  /** Whether there is such a pair on a lock whose resource is not fenced. */
  isInconclusive: boolean;
  acquired: number;
  tokens: number;
  writes: number;
}

/**
 * Checks mutual exclusion: two processes never hold a lock at once. A process definitely holds the
 * lock from the return of `acquire` to the call of its successful `release`. If a holder crashes or
 * a lease may expire, the verdict is `unknown`, unless `lease` gives the duration or the resource
 * is fenced. If `acquire` returns fencing tokens, a later holder must get a greater one. If the
 * history has writes to the protected resource (`write` with `{ token, … }` or `[token, …]`), the
 * resource must reject a token older than one that it has accepted (Kleppmann, "How to do
 * distributed locking", 2016). If the lease duration is known, a dead holder must not block the
 * lock forever. Each key is a separate lock and resource. Time is O(n log n).
 */
export function lock(options: LockOptions = {}): Checker {
  const { lease = 'unknown', reentrant = false, fencing = 'tokens' } = options;
  const { grantsLongerLeases = false, clockDrift = 0 } = options;
  const hasTokens = fencing === 'tokens';
  return {
    name: 'lock',
    summary: `no two processes held a lock at once${hasTokens ? ', later holders got greater tokens, and older tokens were rejected' : ''}`,
    isIrrevocable: hasViolations('twoHolders', 'tokenOrder', 'staleWrites'),
    check(history) {
      const operations = operationsOf(history);
      const problem =
        describeUnsupportedOps(operations, knownNames) ??
        (hasTokens ? validateWrites(operations) : null);
      if (problem !== null) return inconclusive('lock', problem);
      const analysis = createAnalysis(operations, reentrant);
      for (const own of groupByKey(operations).values()) {
        const doubts = analysis.perhaps.count();
        const requestedMs = findRequestedLeaseMs(own);
        const certainLease =
          typeof lease === 'number'
            ? Math.max(lease, grantsLongerLeases ? requestedMs : 0) / (1 + clockDrift)
            : lease;
        checkHolds(analysis, computeHolds(own, certainLease));
        const isHarmless = hasTokens && lease === 'unknown' && isFenced(own);
        analysis.isInconclusive ||= analysis.perhaps.count() > doubts && !isHarmless;
        if (hasTokens) {
          checkTokens(analysis, own);
          checkWrites(analysis, own);
        }
        if (typeof lease === 'number') checkLost(analysis, own, Math.max(lease, requestedMs));
      }
      const { acquired, tokens, writes, perhaps } = analysis;
      const { twoHolders, tokenOrder, staleWrites, lostLocks } = analysis;
      const lapsed = perhaps.count() === 0 ? '' : `, if ${perhaps.count()} leases had ended`;
      return createVerdict({
        checker: 'lock',
        violations: { twoHolders, tokenOrder, staleWrites, lostLocks },
        inconclusiveReasons: listInconclusiveReasons(analysis),
        validSummary: `${acquired} acquisitions, one holder at a time${lapsed}${hasTokens ? ` (${tokens} tokens, ${writes} fenced writes)` : ''}`,
        observations: { perhaps },
        details: { acquired, tokens, writes },
      });
    },
  };
}

/** Returns the shortest `leaseMs` among the acquisitions of a lock, or 0 if one has none. */
function findRequestedLeaseMs(operations: readonly Operation[]): number {
  let minMs = Infinity;
  for (const { invoke } of operations) {
    if (invoke.op !== 'acquire') continue;
    const leaseMs = isObject(invoke.value) ? invoke.value.leaseMs : undefined;
    minMs = Math.min(minMs, typeof leaseMs === 'number' ? leaseMs : 0);
  }
  return minMs === Infinity ? 0 : minMs;
}

function createAnalysis(operations: readonly Operation[], reentrant: boolean): Analysis {
  return {
    at: createEventTimeFormatter(operations),
    reentrant,
    ...createTallies('twoHolders', 'tokenOrder', 'staleWrites', 'lostLocks', 'perhaps'),
    isInconclusive: false,
    acquired: 0,
    tokens: 0,
    writes: 0,
  };
}

/**
 * Returns whether every holder got a token and the resource accepted fenced writes, so that a write
 * by an expired holder would be detected.
 */
function isFenced(operations: readonly Operation[]): boolean {
  const done = operations.flatMap(({ complete }) => (complete?.phase === 'ok' ? [complete] : []));
  return (
    done.some(({ op }) => writeNames.includes(op)) &&
    done.every(({ op, value }) => op !== 'acquire' || isExactNumber(value))
  );
}

function listInconclusiveReasons({
  acquired,
  writes,
  perhaps,
  isInconclusive,
}: Analysis): string[] {
  const inconclusiveReasons: string[] = [];
  const first = perhaps.worst();
  if (first !== undefined && isInconclusive) {
    inconclusiveReasons.push(
      `${first.message}; the first lease may have ended by then: say how long leases last (${perhaps.count()} such cases)`,
    );
  }
  if (acquired === 0 && writes === 0) inconclusiveReasons.push('no lock was acquired');
  return inconclusiveReasons;
}

/** Checks one lock's holds for overlaps. They must be in the order in which they began. */
function checkHolds(analysis: Analysis, holds: readonly Hold[]): void {
  analysis.acquired += holds.length;
  let earlier: Hold[] = [];
  for (const hold of holds) {
    const now = hold.acquired;
    earlier = earlier.filter((each) => isPossiblyHeld(each, now));
    const others = analysis.reentrant
      ? earlier.filter(({ acquired }) => acquired.process !== now.process)
      : earlier;
    const lasts = isDefinitelyHeld(hold, now);
    const holder = others.find(
      // The other hold must cover the whole `acquire`, unless this lock was definitely still held at its return.
      (each) => isDefinitelyHeld(each, now) && (lasts || each.acquired.index < hold.invoked.index),
    );
    // A lease that ended before its response arrived may have preceded the other holds.
    const perhaps = isPossiblyHeld(hold, now) ? others.at(-1) : undefined;
    if (holder !== undefined) analysis.twoHolders.add(describeOverlap(analysis, holder, hold));
    else if (perhaps !== undefined) analysis.perhaps.add(describeOverlap(analysis, perhaps, hold));
    // Unreleased holds would accumulate. The latest ones are enough to find an overlap.
    earlier = [...earlier.slice(1 - maxExamples), hold];
  }
}

function describeOverlap({ at }: Analysis, first: Hold, second: Hold): HistoryViolation {
  const { acquired: one, ended: end } = first;
  const other = second.acquired;
  const held = isDefinitelyHeld(first, other) ? 'had held' : 'may have held';
  // If both asked at once, the second lease may have come and gone first, unless its holder used it later.
  const ofSecond = one.index < second.invoked.index ? [] : [second.renewed, second.ended];
  const renewal = first.renewed === null ? '' : `, and renewed it at ${at(first.renewed)}`;
  return {
    severity: (end ?? other).timeNs - other.timeNs,
    message: `process ${other.process} got the lock${formatKeySuffix(one)} at ${at(other)}, but process ${one.process} ${held} it since ${at(one)}${renewal}`,
    events: [one, ...(end === null ? [] : [end]), other],
    premises: [first.renewed, ...ofSecond].filter((event) => event !== null),
    evidence: {
      firstHolder: one.process,
      firstAcquired: one.index,
      firstReleased: end?.index ?? null,
      secondHolder: other.process,
      secondAcquired: other.index,
      tokens: [one, other].map(({ value }) => (decodeNumber(value) === null ? null : value)),
    },
  };
}

type Token = number | bigint;

const encodeToken = (token: Token): Json =>
  typeof token === 'bigint' ? encodeInteger(token) : token;

function checkTokens(analysis: Analysis, operations: readonly Operation[]): void {
  const acquires = operations.filter(({ invoke }) => invoke.op === 'acquire');
  const tokenIn = (_operation: Operation, { value }: OpEvent): Token | null => decodeNumber(value);
  const holderOf = new Map<Token, Reading<Token>>();
  for (const { reading, before } of pairWithPriorMaximum(acquires, tokenIn)) {
    analysis.tokens++;
    const { event, value } = reading;
    const sameToken = holderOf.get(value);
    holderOf.set(value, reading);
    const wrong = before !== undefined && before.value >= value ? before : sameToken;
    if (wrong === undefined) continue;
    if (analysis.reentrant && wrong.event.process === event.process && wrong.value === value)
      continue;
    analysis.tokenOrder.add(describeTokenInversion(analysis, wrong, reading));
  }
}

function describeTokenInversion(
  { at }: Analysis,
  before: Reading<Token>,
  after: Reading<Token>,
): HistoryViolation {
  return {
    severity: Number(before.value) - Number(after.value),
    message:
      `process ${after.event.process} got token ${after.value}${formatKeySuffix(after.event)} at ` +
      `${at(after.event)}, but process ${before.event.process} had got token ${before.value} at ` +
      at(before.event),
    events: [before.event, after.event],
    evidence: {
      before: encodeToken(before.value),
      beforeIndex: before.event.index,
      after: encodeToken(after.value),
      afterIndex: after.event.index,
    },
  };
}

function checkWrites(analysis: Analysis, operations: readonly Operation[]): void {
  const writes = operations.filter(({ invoke }) => writeNames.includes(invoke.op));
  const { at } = analysis;
  for (const pair of pairWithPriorMaximum(writes, ({ invoke }) => getFencingToken(invoke.value))) {
    analysis.writes++;
    const { reading, before } = pair;
    if (before === undefined || before.value <= reading.value) continue;
    const { event, value } = reading;
    analysis.staleWrites.add({
      severity: Number(before.value) - Number(value),
      message:
        `process ${event.process} wrote with token ${value}${formatKeySuffix(event)} at ${at(event)}, ` +
        `after process ${before.event.process} had written with token ${before.value} at ${at(before.event)}`,
      events: [before.event, event],
      evidence: {
        newer: encodeToken(before.value),
        newerIndex: before.event.index,
        older: encodeToken(value),
        olderIndex: event.index,
      },
    });
  }
}

function checkLost({ at, lostLocks }: Analysis, own: readonly Operation[], leaseMs: number): void {
  const lost = findLostLock(own, leaseMs);
  if (lost === null) return;
  const { first, last } = lost;
  lostLocks.add({
    severity: last.timeNs - first.timeNs,
    message: `no process acquired the lock${formatKeySuffix(first)} again: process ${first.process} found it held from ${at(first)} to ${at(last)}, although leases last ${leaseMs / 1000} s`,
    events: [first, last],
    evidence: { firstIndex: first.index, lastIndex: last.index },
  });
}

/** Returns a write's fencing token, or null if it has none. */
function getFencingToken(value: Json): Token | null {
  if (value === null || typeof value !== 'object') return null;
  const token = Array.isArray(value) ? (value[0] as Json) : (value as { token?: Json }).token;
  return decodeNumber(token);
}

function validateWrites(operations: readonly Operation[]): string | null {
  for (const { invoke } of operations) {
    if (!writeNames.includes(invoke.op) || getFencingToken(invoke.value) !== null) continue;
    return `expected each write to carry its token, as {"token": 7} or [7, …], got ${formatValue(invoke.value)}`;
  }
  return null;
}
