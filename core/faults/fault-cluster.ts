import type {
  Administrable,
  ClientCuts,
  ClockControl,
  Cluster,
  CpuLimit,
  ImpairableNetwork,
  Network,
  Node,
  Pausable,
  WallClockControl,
} from '../cluster/cluster.ts';
import type { PodControl } from '../system/kubernetes.ts';
import type { Limited, NameControl, Stoppable, Storage, Upgradable } from '../cluster/real-node.ts';

/** A node as a `Nemesis` sees it. An optional member is absent if the world does not support it. */
export interface FaultNode
  extends
    Node,
    Partial<Pausable>,
    Partial<Stoppable>,
    Partial<ClockControl>,
    Partial<WallClockControl>,
    Partial<CpuLimit>,
    Partial<Limited>,
    Partial<NameControl>,
    Partial<Upgradable>,
    Partial<PodControl> {
  /** Its data directory. Present only if a planned fault `changes` disks or files. */
  readonly storage?: Storage;
  /** Runs a program in the node. Resolves with its output, or rejects with it if it fails. */
  exec?(command: readonly string[], signal: AbortSignal): Promise<string>;
}

/** A running cluster as a `Nemesis` sees it. An optional member is absent if it is not supported. */
export interface FaultCluster extends Cluster, Partial<Administrable> {
  readonly nodes: readonly FaultNode[];
  /** The links between the nodes, which can be cut and, in most worlds, impaired. */
  readonly network: Network & Partial<ImpairableNetwork & ClientCuts>;
}
