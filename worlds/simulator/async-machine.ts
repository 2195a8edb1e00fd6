import type { SimulatedMachine } from '../../bundled/async-node/simulated/machine.ts';
import type { Rng } from '../../core/math/rng.ts';
import { sampleMs } from './environment.ts';
import { delaySyncMs } from './mounted-disk.ts';
import { createFileSystem } from './file-system.ts';
import { type MachineState, unlessHung, whileUp } from './machine-state.ts';

/** The time of a system call that only touches the page cache, including the thread pool. */
const fileCallMs = [0.02, 0.2] as const;

/** Creates what the current process of an async node sees of its machine. */
export function createAsyncMachine(
  state: MachineState,
  rng: Rng,
  print: (line: string) => void,
): SimulatedMachine {
  const { drive, health, incarnation, options } = state;
  const { id, simulation, conditions } = options;
  return {
    nowMs: () => state.clock.nowMs(),
    wallMs: (atMs) => state.clock.wallMs(atMs),
    sockets: options.connections.open(id),
    files: createFileSystem({
      drive,
      health,
      rng,
      onSync() {
        state.synced();
        options.onSync?.();
      },
      onWrite: (bytes) => simulation.trace?.note(id, 'writes', bytes),
      onFileChange: options.onFileChange,
    }),
    afterFileDelay(kind, act) {
      const isSync = kind === 'sync';
      const delayMs = isSync
        ? sampleMs(conditions.disk.syncMs, rng) + delaySyncMs(health)
        : sampleMs(fileCallMs, rng);
      simulation.quietly.after(
        1e6 * delayMs,
        (isSync ? unlessHung : whileUp)(state, act, incarnation),
      );
    },
    losesPowerBefore: (kind) =>
      state.failingIncarnation === incarnation ||
      (kind === 'sync' && state.hungIncarnation === incarnation),
    print,
    yieldToHost: () => simulation.markPromisesPending(),
    abort: (error) =>
      simulation.soon(() => {
        throw error;
      }),
  };
}
