import type { Clock } from '../core/time/clock.ts';
import type { FaultLoop } from './faults/fault-loop.ts';
import type { Observer } from './observer.ts';
import type { Recorder } from './recorder.ts';
import type { Phase, Progress, Test, RunListener } from './test.ts';

/** Reports progress at every change of phase, and twice per second in between. */
export interface ProgressMeter extends Disposable {
  enter(phase: Phase, parts?: Parts): void;
  /** A message within the phase. */
  say(message: string): void;
}

interface Parts {
  readonly recorder: Recorder;
  readonly observer: Observer;
  readonly faults?: FaultLoop;
}

const intervalMs = 500;

/** Creates the reporter of a run's phase, operation counts and throughput. */
export function createProgressMeter(
  { clock, plan, world }: Test,
  { onProgress }: RunListener,
): ProgressMeter {
  if (onProgress === undefined) {
    const ignore = (): void => undefined;
    return { enter: ignore, say: ignore, [Symbol.dispose]: ignore };
  }
  const startNs = clock.nowNs();
  let phase: Phase = 'starting';
  let parts: Parts | undefined;
  let message: string | undefined;
  let last = { timeNs: startNs, ok: 0 };
  let opsPerSecond = 0;
  let stopRepeating = (): void => undefined;

  const report = (): void => {
    const timeNs = clock.nowNs();
    const counts = parts?.recorder.counts ?? { ok: 0, fail: 0, info: 0, mismatch: 0 };
    const elapsedNs = parts === undefined ? timeNs - startNs : parts.recorder.nowNs();
    if (timeNs - last.timeNs > 100e6) {
      opsPerSecond = (counts.ok - last.ok) / ((timeNs - last.timeNs) / 1e9);
      last = { timeNs, ok: counts.ok };
    }
    const leaders = parts?.observer.leaders() ?? [];
    const [leader] = leaders;
    const progress: Progress = {
      phase,
      elapsedMs: elapsedNs / 1e6,
      totalMs: plan.timeMs,
      opsPerSecond,
      ...counts,
      faults: parts?.faults?.active() ?? [],
      ...(leader === undefined ? {} : { leader }),
      ...(leaders.length > 1 ? { leaders } : {}),
      ...(message === undefined ? {} : { message }),
    };
    onProgress(progress);
  };
  return {
    enter(next, given) {
      phase = next;
      parts = given;
      message = undefined;
      stopRepeating();
      // A timer would be an event of a simulation, whose run must not depend on who watches it.
      stopRepeating = world.time?.observe?.(intervalMs, report) ?? repeatWithTimer(clock, report);
      report();
    },
    say(text) {
      message = text;
      report();
    },
    [Symbol.dispose]: () => stopRepeating(),
  };
}

/** Returns a function that ends the repetition. */
function repeatWithTimer(clock: Clock, act: () => void): () => void {
  const repeat = (): void => {
    cancel = clock.after(intervalMs, repeat);
    act();
  };
  let cancel = clock.after(intervalMs, repeat);
  return () => cancel();
}
