import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { AdmitAct } from '../../core/faults/fault-act.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import type { RunControl } from '../../core/faults/run-control.ts';
import type { LogSampler } from '../logs/sampler.ts';
import type { FailoverContext } from './failover.ts';
import type { Pace } from './pace.ts';
import type { UpdatesInFlight } from './updates-in-flight.ts';
import type { NodeKind } from '../../core/cluster/world-traits.ts';

/** What the chooser, the triggers and the injector work with. */
export interface FaultLoopOptions extends FailoverContext {
  readonly faults: readonly PlannedFault[];
  readonly nemeses: ReadonlyMap<string, CompleteNemesis>;
  readonly cluster: Cluster;
  /** Aborts if the user interrupts the run. `signal` also aborts at its regular end. */
  readonly interruption?: AbortSignal | undefined;
  readonly nodeKind?: NodeKind | undefined;
  /** The id of the plan's first fault in the history. Default: 0. */
  readonly firstId?: number;
  /** Lists the nodes that a supervisor would restart. They are started whenever a fault ends. */
  readonly listExited?: () => Promise<readonly Node[]>;
  /** Makes each random fault wait until the system has served. Default: faults keep their times. */
  readonly pace?: Pace;
  /** Random faults wait while this is true, because the cluster has stopped serving without any. */
  readonly isAtStandstill?: () => boolean;
  /** Aims random faults at updates. Default: only the plan decides their targets. */
  readonly updates?: UpdatesInFlight;
  /** Finds the node that alone accepts writes. Default: by the writes in `recorder`. */
  readonly findWriter?: (() => Promise<NodeId | undefined>) | undefined;
  /** Reads the logs around each fault that may excuse a line in them. */
  readonly logSampler?: LogSampler | undefined;
  readonly run?: RunControl | undefined;
  /** Default: every fault may begin. */
  readonly admitAct?: AdmitAct | undefined;
}

/** A planned fault, with the ID that its events have in the history. */
export interface NumberedFault {
  readonly id: number;
  readonly planned: PlannedFault;
}

export function getNemesis(kind: string, { nemeses }: FaultLoopOptions): CompleteNemesis {
  const nemesis = nemeses.get(kind);
  if (nemesis === undefined) throw new Error(`expected a known fault, got ${kind}`);
  return nemesis;
}
