import { setTimeout as sleep } from 'node:timers/promises';
import type { Pausable, CpuLimit } from '../../core/cluster/cluster.ts';

/** Longer than the kernel's CFS period, because each pause scans the process table. */
const periodMs = 300;

/** Limits a node to a fraction of the time by pausing it for the rest. This needs no privileges. */
export function createDutyCycle(node: Pausable): CpuLimit['limitCpu'] {
  let ended = new AbortController();
  let cycling = Promise.resolve(0);
  return async (share) => {
    ended.abort();
    const periods = await cycling;
    ended = new AbortController();
    cycling = share === null ? Promise.resolve(0) : cycle(node, share, ended.signal);
    return periods;
  };
}

async function cycle(node: Pausable, share: number, signal: AbortSignal): Promise<number> {
  const wait = (delayMs: number) => sleep(delayMs, undefined, { signal }).catch(() => undefined);
  let periods = 0;
  try {
    for (; !signal.aborted; periods++) {
      await node.pause();
      await wait((1 - share) * periodMs);
      const turn = wait(share * periodMs);
      await node.resume();
      await turn;
    }
  } catch {
    // The node has exited, or one of its processes did not stop. Resume the others.
    await node.resume().catch(() => undefined);
  }
  return periods;
}
