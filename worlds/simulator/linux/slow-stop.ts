import { stopGraceMs } from '../../../core/cluster/real-node.ts';
import type { Simulation } from '../virtual-time.ts';
import type { IncarnationState } from './incarnations.ts';
import type { IpHost } from './network/ip.ts';

export interface SlowStopOptions {
  readonly time: Simulation;
  readonly host: IpHost;
  /** Every process that the machine has had. */
  readonly all: readonly IncarnationState[];
  readonly dumpStacks: () => Promise<unknown>;
}

/** More than systemd or Kubernetes allow by default. The load goes on meanwhile, so a longer wait costs CPU time. */
const maxSlowStopMs = 120_000;

/**
 * Tells a slow shutdown from one that never ends, once the grace period after SIGTERM is over. A program
 * may refuse to end while it cannot save its data.
 */
export async function waitForSlowStop(
  incarnation: IncarnationState,
  { time, host, all, dumpStacks }: SlowStopOptions,
): Promise<void> {
  const { signal } = incarnation.ended;
  const isKnown = all.some((each) => each.hasEndlessShutdown());
  if (isKnown || incarnation.start.failedCall !== undefined) return;
  for (let waitedMs = stopGraceMs; waitedMs < maxSlowStopMs; waitedMs += stopGraceMs) {
    if (signal.aborted) return;
    // Some servers, such as PostgreSQL, wait until their clients have left.
    host.resetClientConnections();
    await time.clock.sleep(stopGraceMs, signal);
  }
  if (signal.aborted) return;
  await dumpStacks();
  incarnation.recordEndlessShutdown(maxSlowStopMs);
}
