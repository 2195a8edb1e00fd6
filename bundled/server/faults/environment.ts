import { readFileSync } from 'node:fs';
import {
  type HostFaults,
  formatFaultHitLine,
  hostFaultsVariable,
  formatFaultActiveLine,
  noHostFaults,
} from '../../../core/faults/host-faults.ts';
import type { Log } from '../log.ts';
import { monotonicMs } from '../monotonic.ts';
import { eventLoopSchedule } from '../schedule.ts';
import type { Disk } from '../wal/disk.ts';
import { withDiskFaults } from './faulty-disk.ts';
import { type HostTime, createSkewedClock } from './skewed-clock.ts';

const pollIntervalMs = 25;

/**
 * Returns a node's disk and clock, wrapped for fault injection if the run has planned such faults.
 */
export function createEnvironment(disk: Disk, log: Log): HostTime & { readonly disk: Disk } {
  const real = { nowMs: monotonicMs, schedule: eventLoopSchedule };
  const path = process.env[hostFaultsVariable];
  if (path === undefined) return { ...real, disk };
  const clock = createSkewedClock(real);
  let faults = noHostFaults;
  let failures = 0;
  const poll = (): void => {
    const next = readFaults(path);
    if (next === null || next.version === faults.version) return;
    if (next.disk.failingSyncs !== faults.disk.failingSyncs) failures = next.disk.failingSyncs;
    faults = next;
    const clockAheadMs = Math.round(clock.set(next));
    log('info', formatFaultActiveLine(next.version), { clockAheadMs });
  };
  poll();
  setInterval(poll, pollIntervalMs).unref();
  return {
    ...clock,
    disk: withDiskFaults(disk, {
      current: () => faults,
      takeFailure: () => failures-- > 0,
      onHit: () => log('info', formatFaultHitLine(faults.version)),
      die: () => process.kill(process.pid, 'SIGKILL'),
    }),
  };
}

/** Returns null before the first fault, and while the file is being written. */
function readFaults(path: string): HostFaults | null {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as HostFaults;
  } catch {
    return null;
  }
}
