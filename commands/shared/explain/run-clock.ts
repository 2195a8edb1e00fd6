import type { HistoryEvent } from '../../../core/history/event.ts';
import type { Trace } from '../../../worlds/simulator/trace.ts';

/** Follows the time of a simulation, which starts before the run. The first event of the history relates the two. */
export class RunClock implements Trace {
  /** On the simulation's clock. */
  simulationNs = 0;
  /** When the run's clock read 0. Undefined before that is known. */
  originNs: number | undefined;

  /** On the run's clock. */
  nowNs(): number {
    return this.simulationNs - (this.originNs ?? Infinity);
  }

  event(_number: number, timeNs: number): void {
    this.simulationNs = timeNs;
  }

  draw(): void {
    // Random numbers say nothing about the time.
  }

  note(_who: string, what: string, content: string | Uint8Array): void {
    if (what === 'gets' && typeof content === 'string')
      this.originNs ??= this.simulationNs - (JSON.parse(content) as HistoryEvent).timeNs;
  }
}
