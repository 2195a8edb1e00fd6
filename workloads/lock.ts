import { type Key, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { type History, operationsOf } from '../core/history/history.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkedBy } from './checked-by.ts';
import {
  type SectionOptions,
  criticalSections,
  leaseMs as defaultLeaseMs,
} from './critical-sections.ts';
import { listUsedKeys } from './final-reads.ts';
import { createLockTest } from './lock-smoke-test.ts';
import { lastAcquisitions } from './last-acquisitions.ts';

/** The number of clients that contend for one lock. */
const clientsPerLock = 3;

export const lock: Workload = {
  name: 'lock',
  summary:
    'locks with leases: mutual exclusion and, with fencing tokens, no write by a former holder',
  operations: ['acquire', 'release', 'guarded-write'],
  optional: { operations: ['guarded-write'], otherwise: { fencing: 'none' } },
  generator: (options) => criticalSections(reserveLongLock(getSectionOptions(options))),
  finalGenerator: (options, history) =>
    lastAcquisitions({ ...getSectionOptions(options), locks: listUsedKeys(history) }),
  smokeTest: (options) => createLockTest(getSectionOptions(options), { renews: false }),
  ...checkedBy('lock', (options) => ({ lease: getSectionOptions(options).leaseMs })),
  isMisused: releasesOthers,
  // Without fencing tokens, a restart that forgets locks shows only in a lock that is held across it.
  listUntried(options, history, outages) {
    if (getSectionOptions(options).isFenced || outages.length === 0) return [];
    const isTested = listContestedHolds(history).some(({ fromNs, toNs }) =>
      outages.some(({ stopNs, startNs }) => fromNs < stopNs && startNs < toNs),
    );
    return isTested
      ? []
      : ['a lock held across a restart (none was requested again in time; use a longer --lease)'];
  },
};

/** Lists the periods from a grant to the response to another request for that lock within the lease. */
function listContestedHolds(
  history: History,
): { readonly fromNs: number; readonly toNs: number }[] {
  const holds = [];
  const grants = new Map<OpEvent['key'], OpEvent>();
  for (const { invoke, complete } of operationsOf(history)) {
    // An indeterminate acquisition may have taken a forgotten lock, and hide that it was free.
    if (invoke.op === 'release' || complete?.phase === 'info') grants.delete(invoke.key);
    if (invoke.op !== 'acquire' || complete === undefined) continue;
    if (complete.phase !== 'ok' && complete.reason !== 'mismatch') continue;
    const grant = grants.get(invoke.key);
    if (grant !== undefined && complete.timeNs < getExpiryNs(grant)) {
      holds.push({ fromNs: grant.timeNs, toNs: complete.timeNs });
    }
    if (complete.phase === 'ok') grants.set(invoke.key, invoke);
  }
  return holds;
}

function getExpiryNs({ timeNs, value }: OpEvent): number {
  return timeNs + (value as { readonly leaseMs: number }).leaseMs * 1e6;
}

/** Whether a client released a lock with another client's token, which any system allows. */
function releasesOthers({ concurrency }: WorkloadOptions, history: History): boolean {
  const events = [...history.events()].flatMap((event) => {
    if (isFaultEvent(event)) return [];
    const token = JSON.stringify([event.key, event.value]);
    return { ...event, token, worker: event.process % concurrency };
  });
  const grants = Map.groupBy(
    events.filter(({ op, phase }) => op === 'acquire' && phase === 'ok'),
    ({ token }) => token,
  );
  return events
    .filter(({ op, phase }) => op === 'release' && phase === 'invoke')
    .some(
      ({ token, worker, index }) =>
        grants.get(token)?.every((each) => each.worker !== worker || each.index > index) === true,
    );
}

/**
 * Returns the lock keys, worker count and lease time for the lock workload. A lease lasts one
 * second unless `lockLeaseMs` is set or the checker is told its duration.
 */
export function getSectionOptions(options: WorkloadOptions): SectionOptions {
  const { fencing, lease } = options.checkerOptions ?? {};
  const isFenced = fencing !== 'none';
  const stated = typeof lease === 'number' ? lease : undefined;
  const leaseMs = Number(stated ?? options.settings?.lockLeaseMs ?? defaultLeaseMs);
  return { locks: locksOf(options), workers: options.concurrency, leaseMs, isFenced };
}

/** With fencing tokens, a restart that forgets the locks shows in the next token. */
function reserveLongLock(options: SectionOptions): SectionOptions {
  const [longLock, ...locks] = options.locks;
  if (options.isFenced || longLock === undefined || locks.length === 0) return options;
  return { ...options, locks, longLock };
}

function locksOf({ keys, concurrency }: WorkloadOptions): readonly Key[] {
  const count = Math.max(1, Math.min(keys, Math.floor(concurrency / clientsPerLock)));
  return Array.from({ length: count }, (_, at) => at);
}
