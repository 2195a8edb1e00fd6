import type { NodeActivity } from './ambush.ts';
import type { Mechanism } from '../cluster/mechanism.ts';
import type { Clock } from '../time/clock.ts';
import { type Cluster, holdsTrafficFor } from '../cluster/cluster.ts';
import type { FaultCluster, FaultNode } from './fault-cluster.ts';
import type { JsonObject } from '../json.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { Tally } from '../cluster/real-node.ts';
import type { Rng } from '../math/rng.ts';
import type { RunControl } from './run-control.ts';
import type { StatementRoute } from '../system/statement.ts';
import type { NodeStatus } from '../cluster/node-status.ts';
import type { FaultClass } from './fault-class.ts';
import type { FaultEvidence } from './fault-evidence.ts';

/** The state of the cluster when a fault's targets are chosen. */
export interface FaultContext {
  /** The nodes to choose from: the whole cluster, or one of its roles. */
  readonly nodes: readonly NodeId[];
  /** The nodes of other roles, whose links to a target a link fault also affects. Default: none. */
  readonly otherNodes?: readonly NodeId[];
  /** @internal Whether `nodes` need a majority of each other. Default: true. */
  readonly isQuorum?: boolean;
  /** The nodes of a second role, if a link fault must affect only the links to them. */
  readonly peers?: readonly NodeId[];
  /** Who can call whom through a statement proxy. Absent if the cluster has none. */
  readonly routes?: readonly StatementRoute[];
  /** The current leader, if it is known. In a sharded cluster, the leader of one shard. */
  readonly leader: NodeId | undefined;
  /** The leaders of all shards. Default: only `leader`. */
  readonly leaders?: readonly NodeId[];
  /** The voting members, as the leader knows them. Absent if membership is fixed. */
  readonly members?: readonly NodeId[];
  /** The members with which the run began. Absent if membership is fixed. */
  readonly initialMembers?: readonly NodeId[];
  /** The nodes that active faults have killed, paused or partitioned. */
  readonly afflicted: ReadonlySet<NodeId>;
  /** The number of nodes that faults may affect at once. */
  readonly maxAfflicted: number;
  /** @internal The protocol states in which a power failure can be triggered; see `PowerControl`. */
  readonly moments?: readonly string[];
  /** The targets that the user named. Otherwise the fault chooses them. */
  readonly named?: readonly NodeId[];
  /** The nodes to choose first, because they serve updates; see `interruptsUpdates`. */
  readonly preferred?: readonly NodeId[];
  /** The intensity that the user set. Default: random. */
  readonly intensity?: Intensity | undefined;
  /** The file that the user wants damaged. */
  readonly file?: string | undefined;
  /** Whether nodes are real processes. The simulator makes some random choices itself. */
  readonly isReal?: boolean;
  /** @internal Whether the cluster has a `TrafficHold`. */
  readonly canHoldTraffic?: boolean;
  /** @internal How long the fault is planned to last, if the nodes are simulated programs. */
  readonly programFaultMs?: number | undefined;
  /** @internal Whether some fault of the run restarts nodes, so that the system is meant to survive that. */
  readonly hasRestarts?: boolean;
  /** @internal Whether the user's schedule has this very fault. */
  readonly isScheduled?: boolean | undefined;
  /** @internal What `nodes` have done so far, if they are simulated programs. */
  readonly activity?: NodeActivity | undefined;
  readonly rng: Rng;
}

export const intensities = ['low', 'medium', 'high'] as const;
export type Intensity = (typeof intensities)[number];

/** The period during which a fault is active. */
export interface FaultTime {
  readonly clock: Clock;
  /** The signal aborts, and the promise resolves, when that time or the run is over. */
  readonly signal: AbortSignal;
  readonly over: Promise<void>;
  /**
   * Waits until a node is ready. Resolves with false if it exits, times out, or the signal aborts.
   */
  readonly waitUntilReady: (node: FaultNode, signal?: AbortSignal) => Promise<boolean>;
  /** @internal Absent if the fault is not part of a run's main phase, as in a benchmark. */
  readonly run?: RunControl | undefined;
}

/** A way of acting on a real node that depends on the user, the kernel, the engine or the image. */
export type NodeMechanism =
  | 'kill'
  | 'pause'
  | 'cpu-limit'
  | 'memory-limit'
  | 'open-files-limit'
  | 'disk-throttle'
  | 'wall-clock';

interface PreflightContext {
  /** Tries a mechanism on every node, and rejects with the first reason why it does not work. */
  readonly tryMechanism: (mechanism: NodeMechanism) => Promise<void>;
  readonly rng: Rng;
}

/** A fault with its targets chosen: plain data, enough to inject it again. */
export interface Fault<Data extends JsonObject = JsonObject> {
  readonly kind: string;
  /** Such as `isolate-leader`, `ring` or `one`. */
  readonly variant: string;
  /** The nodes that it makes unavailable. */
  readonly targets: readonly NodeId[];
  /**
   * Every node still reaches a majority, but only just. No other fault may be active at the same
   * time.
   */
  readonly alone?: boolean;
  /** A description for reports, such as `n3 cut off`. */
  readonly summary: string;
  /** The remaining parameters of the injection. A value that is a node's id, such as `n3`, means that node. */
  readonly data: Data;
}

/** One kind of fault: how to choose its targets, inject it and heal it. `Data` is the type of its parameters. */
export interface Nemesis<Data extends JsonObject = JsonObject> {
  readonly name: string;
  /** One sentence for `dtest list`. */
  readonly summary: string;
  /** Seeds choose among them by position. */
  readonly variants: readonly string[];
  /** What each variant does, for `dtest list`. */
  readonly variantSummaries?: Readonly<Record<string, string>>;
  /** Further paragraphs for `dtest list`. */
  readonly details?: readonly string[];
  readonly selection?: FaultSelection;
  readonly requires?: FaultRequirements;
  readonly effects?: FaultEffects;
  readonly evidence?: FaultEvidence;
  /** Returns why this cluster does not support the fault, or null if it does. */
  unsupportedReason(cluster: FaultCluster): string | null;
  /**
   * Checks, without affecting the system, that a variant can work on a real cluster whose nodes are
   * ready. Rejects with the reason and the remedy.
   */
  preflight?(cluster: FaultCluster, variant: string, context: PreflightContext): Promise<void>;
  /** Chooses the targets of a variant, or returns null if none is available. Pure. */
  choose(variant: string, context: FaultContext): Fault<Data> | null;
  /**
   * Returns the summary of a recorded fault that a replay injects, whose nodes may have moved with the
   * leader. Default: the recorded summary or, if its nodes have moved, the variant and the nodes.
   */
  describe?(fault: Fault<Data>, view: Pick<FaultContext, 'nodes' | 'leader'>): string;
  /**
   * Injects the fault and verifies that it is active. Resolves with what was observed. The signal aborts
   * if the user interrupts the run.
   */
  inject(fault: Fault<Data>, cluster: FaultCluster, signal?: AbortSignal): Promise<JsonObject>;
  /** Keeps acting on real nodes while the fault is active. The fault is healed when this resolves. */
  sustain?(fault: Fault<Data>, cluster: FaultCluster, time: FaultTime): Promise<Tally>;
  /**
   * Heals the fault from any state and verifies that. Idempotent. A `summary` in the result
   * replaces that of the fault in reports.
   */
  heal(fault: Fault<Data>, cluster: FaultCluster): Promise<JsonObject>;
  /**
   * Combines faults whose injections replace each other into one, so that a schedule can overlap them.
   * It gets the faults of all nemeses that have this same function, and returns null if they conflict.
   */
  merge?(this: void, faults: readonly Fault<Data>[]): Fault<Data> | null;
}

/** The rules by which a plan selects a fault and its variants. */
export interface FaultSelection {
  /**
   * @internal A bundled fault that `--nemesis all` selects, unless it needs one of the world's
   * `optInMechanisms`. That alters the schedule of every seed, so a new fault should leave it out.
   */
  readonly isInAll?: boolean;
  /** Variants that are used only if the user names them. */
  readonly optInVariants?: readonly string[];
  /** @internal Those that must be named too, unless a campaign gives them a seed of their own. */
  readonly standaloneVariants?: readonly string[];
  /** @internal Those that must be named only for a simulated protocol, whose own triggers are more precise. */
  readonly optInForProtocols?: readonly string[];
  /**
   * The fault waits for states that other faults cause. It therefore lasts longer than they do, and
   * is part of `all` only in a wide swarm.
   */
  readonly isStateTriggered?: boolean;
  /**
   * In real time, the fault begins while an update is in flight, and gets `preferred` targets. It
   * either `ends` that update, or `suspends` it until the fault is healed.
   */
  readonly interruptsUpdates?: 'ends' | 'suspends';
  /** A schedule may name the `file` on which it acts. */
  readonly takesFile?: boolean;
  /** Returns the variant for which a name stands, if variants have synonyms. */
  readonly resolveVariant?: (name: string, variants: readonly string[]) => string;
  /** @internal For each variant that waits for a mistake of the system, a similar one that always acts. */
  readonly unconditionalVariants?: Readonly<Record<string, string>>;
  /** @internal The faults that a variant includes. Leaving out one of them leaves out that variant too. */
  readonly includedFaults?: Readonly<Record<string, readonly string[]>>;
  /** The variant that targets the leader. */
  readonly leaderVariant?: string;
  /** @internal The variants that wait for an election. Default: none. */
  readonly electionVariants?: readonly string[];
  /** The variants that leave a healthy, connected majority. Default: none. */
  readonly minorityVariants?: readonly string[];
  /** The variants that need a role of at least three nodes. Default: none. */
  readonly threeNodeVariants?: readonly string[];
  /** The variants that can act on the links between two roles, and those that do by default. */
  readonly betweenRoles?: Readonly<Record<'variants' | 'defaults', readonly string[]>>;
}

/** Where a fault is available, and what a world must prepare for it before the cluster starts. */
export interface FaultRequirements {
  /** What a world must be able to do. Default: nothing, so every world supports the fault. */
  readonly mechanisms?: readonly Mechanism[];
  /** The further mechanism that each of some variants needs. */
  readonly variantMechanisms?: Readonly<Record<string, Mechanism>>;
  /** The bundled faults that need the same of a system. It is refused wherever one of them is. */
  readonly like?: readonly string[];
  /** Further prerequisites, for the manual and `dtest list`. */
  readonly prerequisites?: string;
  /** @internal It withdraws the DNS names of nodes, where the world can. */
  readonly withdrawsNames?: boolean;
  /** It changes the links between nodes. */
  readonly cutsLinks?: boolean;
  /** It calls `network.apply`, which replaces all cuts, so two such faults overlap only with `merge`. */
  readonly setsCuts?: boolean;
  /** @internal It calls `beginAmbush`, which replaces any other ambush, even one on another role. */
  readonly setsAmbush?: boolean;
  /** @internal On real nodes, it holds the traffic of those links. */
  readonly holdsTraffic?: boolean;
  /** @internal A custom fault whose hooks dtest runs, and can therefore run in virtual time. */
  readonly hasManagedHooks?: boolean;
  /** It degrades those links without cutting them. */
  readonly impairsLinks?: boolean;
  /** It cuts the links between clients and nodes. */
  readonly cutsClients?: boolean;
  /** It intercepts the statements of nodes, or also those of clients; see `FaultCluster.statements`. */
  readonly intercepts?: 'nodes' | 'all';
  /** The variants that work only on links that are streams of bytes. */
  readonly streamVariants?: readonly string[];
  /** It needs more than one node: links between nodes, or a replica to recover from. */
  readonly needsPeers?: boolean;
  /** What it changes through the system's administrative API. */
  readonly administers?: 'members' | 'leader';
  /** The part of a real node that it changes. */
  readonly changes?: 'disk' | 'files' | 'clock' | 'wall-clock';
}

/** The consequences of a fault that the run loop and the verdict must allow for. */
export interface FaultEffects {
  /** What the fault does that systems may assume never happens, as a clause. */
  readonly violatesAssumption?: string;
  /** Excuses a deliberate exit of a target that ran under this fault. A defect is still a violation. */
  readonly mayCrashNodes?: boolean;
  /** The variants that only slow a node down, and to which `mayCrashNodes` does not apply. */
  readonly delayingVariants?: readonly string[];
  /** @internal Lists the classes of faults that a variant can cause. Default: they follow from the other declarations. */
  readonly listClasses?: (variant: string) => readonly FaultClass[];
  /** The cluster must agree to heal it, which may have to wait until other faults are over. */
  readonly needsQuorumToHeal?: boolean;
  /**
   * The state in which it keeps the process of each target, if it does nothing else. Such faults can
   * share a target: `inject` and `heal` then get only the targets whose state must change.
   */
  readonly holdsProcess?: 'down' | 'paused';
}

/** Whether a variant targets the leader. */
export function targetsLeader({ selection }: Nemesis, variant: string): boolean {
  return variant === 'leader' || variant === selection?.leaderVariant;
}

/** Whether a variant holds the traffic of this cluster in order to steer its elections. */
export function steersElections(
  { selection }: Nemesis,
  variant: string,
  { network }: Cluster,
): boolean {
  return (
    holdsTrafficFor(network, variant) && selection?.electionVariants?.includes(variant) === true
  );
}

/** Whether the targets of a variant depend on which node leads. */
export function isRelativeToLeader(variant: string): boolean {
  return /leader|follower/.test(variant);
}

/** The status that each node reported at one time, or null if it did not respond. */
export interface StatusSample {
  readonly timeNs: number;
  readonly statuses: Readonly<Record<NodeId, NodeStatus | null>>;
}

/** A cluster that outlives the run, and therefore records custom faults in order to heal them when it is disposed of. */
export interface FaultTracker {
  trackInjection<Result>(fault: Fault, inject: () => Promise<Result>): Promise<Result>;
  trackHealing<Result>(fault: Fault, heal: () => Promise<Result>): Promise<Result>;
}

/** Whether the cluster keeps a record of injected faults, so that it can heal them later. */
export function isFaultTracker(cluster: Cluster): cluster is Cluster & FaultTracker {
  return 'trackInjection' in cluster;
}

/** Whether a fault starts nodes again on their old data. */
export function restartsNodes({ evidence, selection }: Nemesis): boolean {
  return evidence?.restartsWith !== undefined || selection?.isStateTriggered === true;
}
