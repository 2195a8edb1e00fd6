import type { ClockBehavior } from '../../core/simulation/environment.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Simulation } from './virtual-time.ts';

/**
 * A machine's monotonic clock, with an arbitrary offset and a slight drift. It can jump forward, as
 * after a suspend, and goes back only at a reboot.
 */
export interface LocalClock {
  nowMs(): number;
  /** The machine's wall clock. It follows the monotonic one, but steps back to the shared time at `synchronize`. */
  wallMs(atMs?: number): number;
  /** The difference between the wall clock and the monotonic one. */
  getWallOffsetMs(): number;
  synchronize(): void;
  /** Converts a duration on this clock to simulation time. */
  trueNs(localMs: number): number;
  /** Sets the clock's rate: 1.01 is one percent fast. */
  setRate(rate: number): void;
  jump(forwardMs: number): void;
  /** Lets the monotonic clock start again, and leaves the wall clock alone. */
  reboot(uptimeMs: number): void;
}

/** The wall clock at the start of a simulation without a date: 15 January 2027. */
const defaultEpochMs = 1.8e12;

/** Creates a machine's simulated clocks. `skewMs` is how far its wall clock is ahead of the shared time. */
export function createLocalClock(
  simulation: Simulation,
  { offsetMs, rate: initialRate, skewMs }: Readonly<Record<'offsetMs' | 'rate' | 'skewMs', number>>,
  epochMs = defaultEpochMs,
): LocalClock {
  let rate = initialRate;
  let sinceNs = 0;
  let shownMs = offsetMs;
  let wallOffsetMs = skewMs - offsetMs;
  const nowMs = (): number => shownMs + ((simulation.nowNs() - sinceNs) / 1e6) * rate;
  const restart = (fromMs: number): void => {
    shownMs = fromMs;
    sinceNs = simulation.nowNs();
  };
  return {
    nowMs,
    wallMs: (atMs = nowMs()) => epochMs + Math.floor(atMs + wallOffsetMs),
    getWallOffsetMs: () => epochMs + wallOffsetMs,
    synchronize: () => void (wallOffsetMs = simulation.nowNs() / 1e6 + skewMs - nowMs()),
    trueNs: (localMs) => (localMs / rate) * 1e6,
    setRate(next) {
      restart(nowMs());
      rate = next;
    },
    jump: (forwardMs) => restart(nowMs() + Math.max(0, forwardMs)),
    reboot(uptimeMs) {
      wallOffsetMs += nowMs() - uptimeMs;
      restart(uptimeMs);
    },
  };
}

/** Wall clocks agree about as well as NTP makes them. */
const maxSkewMs = 10;

/** Creates clocks with a random offset and skew, whose rate is off by at most `drift`. */
export function createMachineClock(
  simulation: Simulation,
  { drift, date }: ClockBehavior,
  rng: Rng,
): LocalClock {
  const clock = {
    offsetMs: 1000 * rng.int(1, 1_000_000),
    rate: 1 + drift * (2 * rng.float() - 1),
    skewMs: rng.split('wall clock').int(-maxSkewMs, maxSkewMs),
  };
  return createLocalClock(simulation, clock, date === undefined ? undefined : Date.parse(date));
}
