// A simulated program may need minutes of real time to start, in which its virtual clock hardly moves.
import { join } from 'node:path';
import type { Node } from '../core/cluster/cluster.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { maskSecrets } from '../core/secrets/mask.ts';
import type { RunListener } from '../runner/test.ts';
import { realClock } from '../worlds/shared/real-clock.ts';
import { overwriteInside } from '../core/host/files.ts';

const logIntervalMs = 2000;

/** The members of a listener that work in real time. They only read, so the run is the same without them. */
export interface SimulationFollower
  extends Required<Pick<RunListener, 'onNodes' | 'realTimers'>>, Disposable {
  /** Writes the logs now. Resolves when that is done. */
  readonly writeLogs: () => Promise<void>;
}

/** Keeps the end of each node's log in `nodes/` of a directory, until it is disposed of. */
export function followSimulation(directory: string): SimulationFollower {
  const timers = new DisposableStack();
  const written = new Map<NodeId, string>();
  let nodes: readonly Node[] = [];
  const writeLogs = async (): Promise<void> => {
    for (const node of nodes) {
      const log = await node.logs();
      if (log !== written.get(node.id) && !timers.disposed) tryWriteLog(directory, node.id, log);
      written.set(node.id, log);
    }
  };
  return {
    writeLogs,
    onNodes(created) {
      nodes = created;
      timers.use(setInterval(() => void writeLogs(), logIntervalMs));
    },
    // If an event throws, the run never gets to cancel its timers.
    realTimers: {
      after(delayMs, act) {
        if (timers.disposed) return () => undefined;
        const cancel = realClock.after(delayMs, act);
        timers.defer(cancel);
        return cancel;
      },
    },
    [Symbol.dispose]: () => timers.dispose(),
  };
}

/** It is synchronous, so that it cannot overwrite the complete log that a run writes at its end. */
function tryWriteLog(directory: string, node: NodeId, log: string): void {
  const path = join('nodes', node, 'node.log');
  try {
    // The rest of an unfinished line may complete a secret.
    overwriteInside(directory, path, maskSecrets(log.slice(0, log.lastIndexOf('\n') + 1)));
  } catch {
    // The verdict does not depend on it.
  }
}
