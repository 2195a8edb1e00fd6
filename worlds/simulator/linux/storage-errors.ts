import type { Rng } from '../../../core/math/rng.ts';
import type { MachineEvent } from '../../../core/run/timeline.ts';
import { type FailedCall, describeFailedCall } from '../../../core/simulation/failed-call.ts';
import { sampleMs } from '../environment.ts';
import type { Simulation } from '../virtual-time.ts';
import type { IncarnationState } from './incarnations.ts';
import type { NodeLog } from './node-log.ts';
import type { Storage } from './storage.ts';

/** What `StorageErrors` needs of its machine. */
export interface FailingMachine {
  readonly time: Simulation;
  readonly storage: Storage;
  readonly log: NodeLog;
  readonly record: (event: MachineEvent) => void;
  readonly isRunning: (incarnation: IncarnationState) => boolean;
  /** Asks the simulation whether a fault may act in this way. */
  readonly admit: (how: string) => boolean;
  readonly kill: (how: string) => void;
  readonly boot: () => void;
}

/** A process that outlives a failed sync needs this long to finish its snapshot, and to acknowledge more writes. */
const afterFailedSyncMs = [100, 800] as const;

/** Records the calls that a disk fault makes fail, and restarts the process if the fault is to reach its recovery too. */
export class StorageErrors {
  readonly #machine: FailingMachine;

  constructor(machine: FailingMachine) {
    this.#machine = machine;
  }

  handle(failedCall: FailedCall, incarnation: IncarnationState, rng: Rng): void {
    const { storage, log, record } = this.#machine;
    const description = describeFailedCall(failedCall);
    // A full disk can fail thousands of calls, which would bury the program's own lines.
    if (incarnation.start.failedCall === undefined) log.note(`injected error: ${description}`);
    record({ kind: 'machine', failedCall });
    incarnation.recordFailedCall(description);
    storage.tally.failedCalls++;
    if (failedCall.error === 'EIO') this.#killAfterFailedSync(incarnation, rng);
  }

  /** Acts as a supervisor while the disk fault has an error left for the recovery. */
  restartAfterExit(): void {
    const { storage, boot } = this.#machine;
    if (storage.files.disk.faults.hasErrorForRestart()) boot();
  }

  /**
   * Ends a process that outlives a failed sync, and evicts the pages of that sync, as the remount of a real
   * volume does. If the process has ignored the error, a later snapshot would otherwise hide the loss.
   */
  #killAfterFailedSync(incarnation: IncarnationState, rng: Rng): void {
    const { time, storage, isRunning, admit, kill, boot } = this.#machine;
    const { disk } = storage.files;
    if (disk.faults.current.mayKill !== true || !disk.faults.hasErrorForRestart()) return;
    time.after(1e6 * sampleMs(afterFailedSyncMs, rng), () => {
      if (!isRunning(incarnation) || incarnation.isStopping || !disk.faults.hasErrorForRestart())
        return;
      const how = 'killed (it has outlived a failed sync)';
      if (!admit(how)) return;
      kill(how);
      disk.dropFailedPages();
      boot();
    });
  }
}
