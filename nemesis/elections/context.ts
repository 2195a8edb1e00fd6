import { type Clock, withSleep } from '../../core/time/clock.ts';
import type { FaultCluster } from '../../core/faults/fault-cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { RunControl } from '../../core/faults/run-control.ts';
import type { Standings } from './standings.ts';

/** The situations that ambushes create, as they are named in a fault's `effects`. */
export type Situation =
  | 'isolatedLeaders'
  | 'isolatedNewLeaders'
  | 'bareMajorities'
  | 'voterRestarts'
  | 'lateVotes'
  | 'lateAcks'
  | 'idleLeaders';

/** What a script works with. */
export interface AmbushContext {
  readonly cluster: FaultCluster;
  /** The nodes that elect a leader among themselves. */
  readonly nodes: readonly NodeId[];
  /** The leader when the ambush began. */
  readonly leader: NodeId;
  readonly standings: Standings;
  readonly run: RunControl;
  readonly clock: Clock;
  readonly rng: Rng;
  /** Aborts when the planned duration is over. An ambush may still complete its situation. */
  readonly signal: AbortSignal;
  /** Records a step for the history, and counts the situation that it completes. */
  readonly record: (step: string, situation: Situation) => void;
}

/** The scripts state their waits for a system that replaces a leader in this time. */
const nominalElectionMs = 400;

/** Returns a clock on which the elections of a slower system take the nominal time. */
export function scaleClock(clock: Clock, electionMs = nominalElectionMs): Clock {
  const scale = electionMs / nominalElectionMs;
  if (scale <= 1) return clock;
  return withSleep({
    nowNs: () => clock.nowNs() / scale,
    after: (delayMs, act) => clock.after(scale * delayMs, act),
  });
}

/** An ambush gives up if an election takes longer than this, and its planned duration is over. */
const maxElectionMs = 8000;

type Timing = Pick<AmbushContext, 'clock' | 'run' | 'signal'>;

/** Repeats a step until a condition holds. Resolves with false if the time or the run is over first. */
export async function repeatUntil(
  isDone: () => boolean,
  step: () => Promise<unknown>,
  { clock, run, signal }: Timing,
  withinMs?: number,
): Promise<boolean> {
  const endNs = clock.nowNs() + (withinMs ?? maxElectionMs) * 1e6;
  while (!isDone()) {
    const isLate = clock.nowNs() >= endNs && (withinMs !== undefined || signal.aborted);
    if (isLate || run.signal.aborted) return false;
    await step();
  }
  return true;
}

const clientPollMs = 20;

/** Waits until no operation is in progress, for a limited time. */
export async function waitForClients(withinMs: number, timing: Timing): Promise<void> {
  const wait = (): Promise<void> => timing.clock.sleep(clientPollMs);
  await wait();
  await repeatUntil(() => timing.run.clients.isIdle(), wait, timing, withinMs);
}

/** Repeats a step for some time, or until the run is over. */
export async function repeatFor(
  durationMs: number,
  step: () => Promise<unknown>,
  timing: Timing,
): Promise<void> {
  await repeatUntil(() => false, step, timing, durationMs);
}
