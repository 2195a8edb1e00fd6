// How long dtest waits for a cluster. This is the only place that reads `recoveryTimeoutMs`.
import { getNodeKind } from '../core/cluster/world-traits.ts';
import type { Test } from './test.ts';

/** The times of a recovery. Each field is one effect of a declared `recoveryTimeoutMs`. */
export interface RecoveryPolicy {
  /** A recovery that takes longer is an outage, although it has ended. */
  readonly limitMs: number;
  /** Whether the system has promised that limit. Otherwise such an outage is only a doubt. */
  readonly isDeclared: boolean;
  /** How long the steps of the recovery check may go on after their own deadlines. */
  readonly longWaitMs: number;
  /** Whether very busy nodes get slow links and a shorter wait. A declared time assumes the usual links. */
  readonly throttlesLivelock: boolean;
  /** Whether a node that keeps failing to start in the same way is left down before the wait is over. */
  readonly abandonsFailingNode: boolean;
  /** How long a cluster gets for what it does in the background, such as giving a node its vote back. */
  readonly backOffMs: number;
  /** How long after the main phase the seed's background faults end. A declared time assumes a healthy network. */
  readonly calmAfterMs: number;
  /** A cluster that stops serving before any fault is reported only after this long. */
  readonly minStandstillMs: number;
  /** On real nodes, a fault waits at least this long for the system to serve after the previous one. */
  readonly minProgressWaitMs: number;
}

/** The shortest wait that outlasts the longest back-off of TCP and of gRPC, which is 120 s. */
export const oneBackOffWaitMs = 130_000;

/**
 * Five times that back-off. With a shorter wait, a correct program whose reconnects have backed off
 * during a long partition would be called invalid. A longer one costs CPU time in every run that has
 * a real outage.
 */
export const defaultVirtualWaitMs = 600_000;

/** If background faults went on, a correct system whose links keep losing heartbeats could be blamed for an outage. */
const defaultCalmAfterMs = 5000;

/** Longer than an election or a collection of garbage, and short enough to wait for at a terminal. */
const defaultStandstillMs = 15_000;

/** A simulated program gets a long wait by default, and a real one only if its file asks for it. */
export function getRecoveryPolicy({ plan, system }: Pick<Test, 'plan' | 'system'>): RecoveryPolicy {
  const declaredMs = system.traits.recoveryTimeoutMs;
  if (declaredMs === undefined) {
    return {
      // A back-off that doubles during a fault can outlast it by as long again.
      limitMs: plan.faults.reduce(
        (max, { durationMs }) => Math.max(max, 2 * durationMs),
        oneBackOffWaitMs,
      ),
      isDeclared: false,
      longWaitMs: getNodeKind(plan) === 'program' ? defaultVirtualWaitMs : 0,
      throttlesLivelock: true,
      abandonsFailingNode: true,
      backOffMs: oneBackOffWaitMs,
      calmAfterMs: defaultCalmAfterMs,
      minStandstillMs: defaultStandstillMs,
      minProgressWaitMs: 0,
    };
  }
  return {
    limitMs: declaredMs,
    isDeclared: true,
    longWaitMs: declaredMs,
    throttlesLivelock: false,
    abandonsFailingNode: false,
    backOffMs: declaredMs,
    calmAfterMs: 0,
    minStandstillMs: Math.max(defaultStandstillMs, declaredMs),
    minProgressWaitMs: declaredMs,
  };
}
