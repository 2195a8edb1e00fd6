import { connect } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';

export interface ProbeTarget {
  readonly address: Address;
  readonly isClosed: boolean;
  /** Whether the target's kernel has dropped a connection attempt. */
  readonly isDropped: () => Promise<boolean>;
}

const pollIntervalMs = 20;

/**
 * Connects to a port as a client would, and resolves with whether it is in the expected state: a
 * closed port drops the attempt, and an open one responds, if only with a refusal. With published
 * ports, Docker's proxy responds even for a closed port.
 */
export async function probePortState(target: ProbeTarget, deadlineMs: number): Promise<boolean> {
  const { address, isClosed, isDropped } = target;
  const seen = { isAnswered: false };
  const answered = (): void => {
    seen.isAnswered = true;
  };
  const socket = connect({ ...address })
    .on('connect', answered)
    .on('error', answered);
  const endMs = performance.now() + deadlineMs;
  try {
    while (performance.now() < endMs) {
      if (await isDropped()) return isClosed;
      if (seen.isAnswered && !isClosed) return true;
      await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
    }
    return false;
  } finally {
    socket.destroy();
  }
}
