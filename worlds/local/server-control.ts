import type { ClockControl, DiskFault, Node } from '../../core/cluster/cluster.ts';
import {
  type HostFaults,
  formatFaultHitLine,
  formatFaultActiveLine,
  noHostFaults,
} from '../../core/faults/host-faults.ts';
import type { Tally } from '../../core/cluster/real-node.ts';
import { rngOf } from '../../core/math/rng.ts';
import { pollUntil } from '../shared/wait.ts';

/**
 * Controls the faults in the clock and storage layer of the bundled server, which reports their
 * effects in its log.
 */
export interface ServerControl {
  readonly clock: ClockControl;
  readonly setDiskFault: (diskFault: DiskFault) => Promise<Tally>;
  /**
   * Crashes the node during its next sync, or kills it if there is none. Resolves with the number
   * of torn writes.
   */
  tear(seed: number): Promise<number>;
}

export interface ServerAccess {
  /** Replaces the control file that the server reads. */
  write(content: string): Promise<void>;
  /**
   * Whether the node is running and not paused. If not, it reads the file when it resumes or
   * restarts.
   */
  isAwake(): Promise<boolean>;
}

const ackTimeoutMs = 60_000;
const nextSyncMs = 2000;
const pollIntervalMs = 30;

/** Creates the controller of the bundled server's clock and storage faults. */
export function createServerControl(node: Node, access: ServerAccess): ServerControl {
  let faults = noHostFaults;
  let faultySince = 0;
  const change = async (changes: Partial<HostFaults>): Promise<void> => {
    faults = { ...faults, ...changes, version: faults.version + 1 };
    const note = formatFaultActiveLine(faults.version);
    await access.write(JSON.stringify(faults));
    const isDone = async () => !(await access.isAwake()) || (await node.logs()).includes(note);
    if (await pollUntil(isDone, ackTimeoutMs, pollIntervalMs)) return;
    throw new Error(
      `expected ${node.id} to log "${note}" within ${ackTimeoutMs / 1000} s, it did not`,
    );
  };
  const hitsSince = async (first: number): Promise<number> => {
    const log = await node.logs();
    let hits = 0;
    for (let at = first; at <= faults.version; at++)
      hits += log.split(formatFaultHitLine(at)).length - 1;
    return hits;
  };
  return {
    clock: {
      jumpClock: (forwardMs) => change({ jumpedMs: faults.jumpedMs + forwardMs }),
      setClockRate: (clockRate) => change({ clockRate }),
    },
    async setDiskFault(disk) {
      await change({ disk });
      const troubledSyncs = await hitsSince(faultySince);
      faultySince = faults.version;
      return { troubledSyncs };
    },
    async tear(seed) {
      const first = faults.version + 1;
      try {
        await change({ tear: rngOf(seed).float() });
        await pollUntil(async () => !(await node.isRunning()), nextSyncMs, pollIntervalMs);
      } finally {
        await node.kill();
        await change({ tear: null });
      }
      return hitsSince(first);
    },
  };
}
