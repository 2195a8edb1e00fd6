// Durations and timers, in nanoseconds of the machine's monotonic clock.
import { encodeLongs, readLong } from '../abi.ts';
import { fail } from '../errors.ts';
import type { Kernel, Process } from './state.ts';

export const clocks = { wall: 0, monotonic: 1, boot: 7 } as const;
/** The unit of the second field, in a `timespec` and a `timeval`. */
export const unitsNs = { timespec: 1, timeval: 1000 } as const;

export function decodeDuration(bytes: Buffer, unitNs: number = unitsNs.timespec): number {
  const seconds = readLong(bytes, 0);
  const restNs = readLong(bytes, 8) * unitNs;
  if (seconds < 0 || restNs < 0 || (unitNs === unitsNs.timespec && restNs >= 1e9)) fail('EINVAL');
  return seconds * 1e9 + restNs;
}

export function encodeDuration(durationNs: number, unitNs: number): Buffer {
  return encodeLongs(Math.floor(durationNs / 1e9), Math.floor((durationNs % 1e9) / unitNs));
}

/** A null pointer stands for no timeout. */
export function loadTimeout({ memory }: Process, address: number, unitNs?: number): number {
  return address === 0 ? Infinity : decodeDuration(memory.load(address, 16), unitNs);
}

/** Returns the time in the middle of a turn, which only the guest knows. */
export function readNowNs({ kernel, image }: Process): number {
  return Math.max(kernel.nowNs, image.readNowNs());
}

/** A wall time in nanoseconds is not exact as a number, and a timer must not fire early. */
const roundingNs = 2000;

export function toMonotonicNs(kernel: Kernel, clock: number, timeNs: number): number {
  return clock === clocks.wall ? timeNs - 1e6 * kernel.getWallOffsetMs() + roundingNs : timeNs;
}

export function fireTimers({ armedTimers, nowNs }: Kernel): void {
  for (const timer of armedTimers) {
    const { dueNs, intervalNs } = timer;
    if (dueNs > nowNs) continue;
    const expirations = intervalNs === 0 ? 1 : 1 + Math.floor((nowNs - dueNs) / intervalNs);
    if (intervalNs === 0) armedTimers.delete(timer);
    timer.dueNs += expirations * intervalNs;
    timer.fire(expirations);
  }
}
