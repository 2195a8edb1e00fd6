import type { IncarnationStart } from '../../../core/cluster/incarnation-start.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { SimulatedEnvironment } from '../../../core/simulation/environment.ts';
import { sampleMs } from '../environment.ts';
import type { Simulation } from '../virtual-time.ts';
import type { MachineContext } from './calls/context.ts';
import type { SlowParts } from './slow-parts.ts';
import { createStalls } from './stalls.ts';
import type { Storage } from './storage.ts';

export interface DiskDelayOptions {
  readonly time: Simulation;
  readonly conditions: SimulatedEnvironment;
  readonly storage: Storage;
  readonly slowParts: SlowParts;
  readonly start: IncarnationStart;
  readonly rng: Rng;
}

type DiskDelays = Pick<MachineContext, 'drawSyncMs' | 'drawStallMs' | 'drawReadStallMs'>;

/** Decides how long the calls of one process on files take, from the seed's conditions and the current faults. */
export function createDiskDelays(options: DiskDelayOptions): DiskDelays {
  const { time, conditions, storage, slowParts, start, rng } = options;
  const drawStallMs = createStalls(time, conditions.goroutines, rng.split('stalls'));
  return {
    drawSyncMs() {
      const { slowMs } = storage.files.disk.faults.current;
      if (slowMs > 0) storage.tally.slowCalls++;
      return sampleMs(conditions.disk.syncMs, rng) + slowMs + slowParts.drawHoldMs('sync');
    },
    drawStallMs: (change) =>
      (slowParts.isCalm ? 0 : drawStallMs(change)) + slowParts.drawHoldMs('file'),
    // A start may read all of the data, and has no requests that could race.
    drawReadStallMs: () =>
      slowParts.isCalm || start.respondedMs === undefined ? 0 : drawStallMs('read'),
  };
}
