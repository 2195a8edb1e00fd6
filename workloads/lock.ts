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
/** The lease of the long lock outlasts an outage. Many services would refuse one of more than a minute. */
const longLeaseMs = 30_000;

export const lock: Workload = {
  name: 'lock',
  summary:
    'locks with leases: mutual exclusion and, with fencing tokens, no write by a former holder',
  operations: ['acquire', 'release', 'guarded-write'],
  optional: { operations: ['guarded-write'], otherwise: { fencing: 'none' } },
  generator: (options) => criticalSections(reserveLongLock(options)),
  finalGenerator(options, history) {
    const { longLock } = reserveLongLock(options);
    // Waiting for the long lease would show nothing that the other locks do not.
    const skipped =
      longLock?.leaseMs === longLeaseMs && mayChooseLease(options) ? longLock.key : undefined;
    const locks = listUsedKeys(history).filter((key) => key !== skipped);
    return lastAcquisitions({ ...getSectionOptions(options), locks });
  },
  smokeTest: (options) => createLockTest(getSectionOptions(options), { renews: false }),
  ...checkedBy('lock', (options) => ({
    lease: getSectionOptions(options).leaseMs,
    grantsLongerLeases: mayChooseLease(options),
    clockDrift: options.conditions?.clocks.drift ?? 0,
  })),
  isMisused: releasesOthers,
  // Without fencing tokens, a restart that forgets locks shows only in a lock that is held across it.
  listUntried(options, history, outages) {
    if (getSectionOptions(options).isFenced || outages.length === 0) return [];
    const isTested = listContestedHolds(history).some(({ fromNs, toNs }) =>
      outages.some(({ stopNs, startNs }) => fromNs < stopNs && startNs < toNs),
    );
    if (isTested) return [];
    const waiver = explainNoLongHold(options, history);
    const reason =
      waiver ?? 'none was requested again in time; run longer, or use a longer --lease';
    return [{ name: 'a lock held across a restart', reason, isRequired: waiver === undefined }];
  },
};

/** Says why a run need not hold a lock across a restart. */
function explainNoLongHold(options: WorkloadOptions, history: History): string | undefined {
  if (!mayChooseLease(options)) return 'none was requested again in time; use a longer --lease';
  if (reserveLongLock(options).longLock === undefined)
    return `that needs ${2 * clientsPerLock} clients and two keys`;
  const isRefused = operationsOf(history).some(({ complete }) => complete?.reason === 'mismatch');
  return isRefused ? undefined : 'the service waits for a lock, and never says that it is held';
}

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
function reserveLongLock(workloadOptions: WorkloadOptions): SectionOptions {
  const options = getSectionOptions(workloadOptions);
  const [key, ...locks] = options.locks;
  if (options.isFenced || key === undefined || locks.length === 0) return options;
  const leaseMs = mayChooseLease(workloadOptions) ? longLeaseMs : options.leaseMs;
  return { ...options, locks, longLock: { key, leaseMs } };
}

/** Whether the service grants the lease that a client asks for, and the user has named none. */
function mayChooseLease({ checkerOptions, settings, undeclared = [] }: WorkloadOptions): boolean {
  return (
    (checkerOptions?.lease ?? settings?.lockLeaseMs) === undefined && !undeclared.includes('lease')
  );
}

function locksOf({ keys, concurrency }: WorkloadOptions): readonly Key[] {
  const count = Math.max(1, Math.min(keys, Math.floor(concurrency / clientsPerLock)));
  return Array.from({ length: count }, (_, at) => at);
}
