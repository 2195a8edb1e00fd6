import { type Key, type Op, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { isLargeInteger } from '../core/exact-json.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { Json } from '../core/json.ts';
import type { Rng } from '../core/math/rng.ts';
import type { Workload } from '../core/workload/workload.ts';
import { type SectionOptions, prioritizeHolders } from './critical-sections.ts';
import { pending } from './generators/combinators.ts';
import { createLockTest } from './lock-smoke-test.ts';
import { lock, getSectionOptions } from './lock.ts';
import { listUsedKeys } from './final-reads.ts';
import { lastAcquisitions } from './last-acquisitions.ts';

/**
 * Models leader leases: a holder works, renews its lease in time, and releases the lock if a
 * renewal fails.
 */
export const lease: Workload = {
  ...lock,
  name: 'lease',
  summary: 'renewed leases: no other client may acquire a lock while its holder keeps renewing it',
  operations: ['acquire', 'renew-lease', 'release', 'guarded-write'],
  smokeTest: (options) => createLockTest(getSectionOptions(options), { renews: true }),
  // It has no long lock, because its holders must renew their leases.
  listUntried: (options, ...facts) => {
    const { leaseMs } = getSectionOptions(options);
    const checkerOptions = { ...options.checkerOptions, lease: leaseMs };
    return lock.listUntried?.({ ...options, checkerOptions }, ...facts) ?? [];
  },
  finalGenerator: (options, history) =>
    lastAcquisitions({ ...getSectionOptions(options), locks: listUsedKeys(history) }),
  generator: (options) =>
    holders(
      getSectionOptions(options),
      Array.from({ length: options.concurrency }, () => outside),
    ),
};

interface Holder {
  /** Its remaining steps; empty if it holds no lock. */
  readonly steps: readonly Step[];
  readonly key: Key;
  readonly token: Json;
  /** When the next step is due; Infinity while one is in flight. */
  readonly fromNs: number;
}

interface Step {
  readonly op: string;
  readonly afterNs: number;
}

const outside: Holder = { steps: [], key: 0, token: 0, fromNs: 0 };
const release: Step = { op: 'release', afterNs: 0 };
const maxRenewals = 24;
const roundsPerWrite = 8;
/** The largest fraction of a lease that passes before it is renewed. */
const workShare = 0.4;
const retryDelayNs = 50e6;

function holders(options: SectionOptions, all: readonly Holder[]): OpGenerator {
  const self: OpGenerator = {
    next(context) {
      const { free, timeNs, rng } = context;
      const dueOf = (worker: number): number => all[worker]?.fromNs ?? Infinity;
      const readySinceNs = (worker: number): number =>
        all[worker]?.steps.length === 0 ? Infinity : dueOf(worker);
      const worker = prioritizeHolders(context, options, readySinceNs).find(
        (each) => dueOf(each) <= timeNs,
      );
      if (worker === undefined) return pending(Math.min(...free.map(dueOf)), self);
      const before = all[worker] ?? outside;
      const holder = before.steps.length > 0 ? before : newHolder(options, rng);
      const then = holders(options, all.with(worker, { ...holder, fromNs: Infinity }));
      return { kind: 'op', draw: { op: opOf(holder, options.leaseMs), worker }, then };
    },
    update(event) {
      if (isFaultEvent(event) || event.phase === 'invoke') return self;
      const worker = event.process % all.length;
      return holders(options, all.with(worker, after(options, all[worker] ?? outside, event)));
    },
  };
  return self;
}

function newHolder({ locks, leaseMs, isFenced }: SectionOptions, rng: Rng): Holder {
  const rounds = Array.from({ length: rng.int(1, maxRenewals) }, (_, round) => {
    const afterNs = Math.round(rng.float() * workShare * leaseMs * 1e6);
    // An indeterminate write ends the hold, so with few writes more holds outlast a fault.
    if (!isFenced || round % roundsPerWrite !== 0) return [{ op: 'renew-lease', afterNs }];
    return [
      { op: 'guarded-write', afterNs },
      { op: 'renew-lease', afterNs: 0 },
    ];
  });
  const steps = [{ op: 'acquire', afterNs: 0 }, ...rounds.flat(), release];
  return { ...outside, steps, key: rng.pick(locks) };
}

function opOf({ steps: [{ op } = release], key, token }: Holder, leaseMs: number): Op {
  if (op === 'acquire') return { op, key, value: { leaseMs } };
  if (op === 'release') return { op, key, value: token };
  return { op, key, value: op === 'renew-lease' ? { token, leaseMs } : { token } };
}

function after(
  { isFenced }: SectionOptions,
  holder: Holder,
  { op, phase, value, timeNs }: OpEvent,
): Holder {
  // After an indeterminate outcome the process is gone, and its lease expires by itself.
  if (phase === 'info' || op === 'release' || (phase === 'fail' && op === 'acquire')) {
    return { ...outside, fromNs: timeNs + retryDelayNs };
  }
  const steps = phase === 'fail' && op === 'renew-lease' ? [release] : holder.steps.slice(1);
  const isToken = isFenced ? typeof value === 'number' || isLargeInteger(value) : op === 'acquire';
  const token = isToken ? value : holder.token;
  return { ...holder, steps, token, fromNs: timeNs + (steps[0]?.afterNs ?? 0) };
}
