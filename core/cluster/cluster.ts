import type { Json } from '../json.ts';
import type { NodeId } from './node-id.ts';
import type { IncarnationStart } from './incarnation-start.ts';
import type { Administration } from '../protocol/protocol.ts';
import type { StatementProxies } from '../system/statement.ts';
import type { VirtualNetwork } from '../simulation/virtual-network.ts';
import type { SimulatedPrograms } from '../simulation/programs.ts';
import type { Service } from './service.ts';
import type { WorldName } from './world-table.ts';

export type { WorldName };

/** A TCP address, as reachable by the process that uses it. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A running cluster. Disposing it removes every process, container, network and rule it made. */
export interface Cluster extends AsyncDisposable {
  readonly world: WorldName;
  readonly nodes: readonly Node[];
  readonly network: Network;
  /** @internal The services of a Compose project that are not nodes. */
  readonly services?: readonly Service[];
  /**
   * Details of the environment for the run's record, such as image digests and fault mechanisms.
   */
  readonly facts: Readonly<Record<string, Json>>;
  /** @internal Whether its nodes can reach nothing but each other. */
  readonly isIsolated?: boolean;
  /** Present if the cluster was started with `statements`. */
  readonly statements?: StatementProxies;
  /** The prefix of every key, in a cluster that may hold other data. */
  readonly keyPrefix?: string;
  /** The first exceptions that its nodes threw. Only the simulator reports them. */
  readonly thrown?: readonly Thrown[];
  /** Why its nodes must not be stopped and started again, as a clause. Absent if they may. */
  readonly restartObstacle?: string;
  /** Why its pods must not be deleted or evicted, as a clause. */
  readonly deletionObstacle?: string;
  /**
   * Resolves with the system's own load balancer, through which all clients connect, once it accepts
   * connections. Absent if clients connect to the nodes.
   */
  readonly openEntry?: () => Promise<Node>;
  /** @internal Present if the nodes are programs in the simulator. */
  readonly programs?: SimulatedPrograms;
  /** @internal Tells a real cluster that all nodes have become ready. Only the first call has an effect. */
  readonly endStart?: () => Promise<void>;
  /** Describes each time that Kubernetes has restarted a container of a node. */
  readonly listKubeletRestarts?: () => readonly string[];
  /** @internal Absent if the nodes are not pods. */
  readonly listDisruptionBudgets?: () => readonly DisruptionBudget[];
}

/** A PodDisruptionBudget of the system's manifest. */
export interface DisruptionBudget {
  readonly name: string;
  readonly selectsPods: boolean;
  /** The nodes among the pods that it selects. */
  readonly nodes: readonly NodeId[];
}

/** An exception that crashed a simulated node. */
export interface Thrown {
  readonly node: NodeId;
  readonly stack: string;
  /** When it was thrown, on the simulation's clock. */
  readonly clockNs?: number;
  /** The protocol's input in that step, as JSON. */
  readonly input: string;
}

/** One member of the cluster. Its data survives `kill` and `start`. */
export interface Node {
  readonly id: NodeId;
  /** Addresses by port name (`client`, `http`, …), as this process reaches them. */
  readonly addresses: Readonly<Record<string, Address>>;
  /** @internal Present if the addresses exist only in the simulator. */
  readonly virtualNetwork?: VirtualNetwork | undefined;
  /** @internal Present if the project of the nodes is not the user's own, but a copy on this machine. */
  readonly workspace?: Workspace | undefined;
  /** It is a load balancer, so the node that serves a request is unknown. */
  readonly isBalancer?: boolean;
  /**
   * Starts the process if it is not running; resolves when it has been started, ready or not. After
   * a restart it may already have exited again, which is recorded and is not an error.
   */
  start(): Promise<void>;
  /** @internal Returns the latest start, or undefined if dtest has seen none. Absent for a simulated protocol. */
  getStart?(): IncarnationStart | undefined;
  /** @internal Notes that the node's data was erased, which its next start is told. */
  recordWipe?(): void;
  /** SIGKILL; resolves when the process is gone. Harmless on a dead node. */
  kill(): Promise<void>;
  /** Queries whether the process is running now. The result is never cached. */
  isRunning(): Promise<boolean>;
  /** Queries, without connecting to it, whether it listens for clients. Absent if dtest should connect. */
  isListening?(): Promise<boolean>;
  /**
   * Queries whether none of its client ports has a listener. Present only if a proxy accepts
   * connections in its place, so that a client cannot tell that its request was never delivered.
   */
  refusesConnections?(): Promise<boolean>;
  /** @internal Lists the executables of its processes, if they run on this machine. */
  listExecutables?(): Promise<readonly string[]>;
  /** Returns the last 1 MiB of the node's output, across restarts. */
  logs(): Promise<string>;
}

/** Where a command of this machine sees the files that the nodes see. */
export interface Workspace {
  /** Its working directory. */
  readonly directory: string;
  /** Its prefix. */
  readonly enter: readonly string[];
}

/** A node whose process can be paused and resumed. */
export interface Pausable {
  pause(): Promise<void>;
  resume(): Promise<void>;
}

export function isPausable(node: Node): node is Node & Pausable {
  return 'pause' in node && 'resume' in node;
}

/** A node that runs in a container. */
export interface ContainerInspection {
  /** Whether a restart policy has started it again after a failed start. */
  hasRetriedStart(): Promise<boolean>;
  /** Lists the files that have grown since the start where no disk fault reaches them, apart from declared logs. */
  listDataElsewhere?(): Promise<readonly string[]>;
}

export function isContainer(node: Node): node is Node & ContainerInspection {
  return 'hasRetriedStart' in node;
}

/** A machine that can lose power: its process dies, and only synced data is sure to survive. */
export interface PowerControl {
  losePower(): Promise<void>;
  /** From now on, power fails at such points with this probability, and returns immediately. */
  failAfter(moment: PowerMoment, share: number): Promise<void>;
  /** The protocol states in which a power failure can be triggered, such as `handing over`. */
  readonly moments: readonly string[];
  /**
   * Power fails once, soon after the node reaches this state, and returns immediately. Null cancels
   * it.
   */
  failWhen(moment: string | null): Promise<void>;
  /** Cancels these power failures. */
  neverFail(): Promise<void>;
}

/**
 * The points at which a power failure is most harmful: right after the node sent a message with
 * writes still unsynced, or right after a sync, before the node acted on it.
 */
export type PowerMoment = 'sending' | 'syncing';

export function hasPowerControl(node: Node): node is Node & PowerControl {
  return 'losePower' in node;
}

/** A machine whose monotonic clock can be skewed. The clock never goes backwards. */
export interface ClockControl {
  jumpClock(forwardMs: number): Promise<void>;
  /** 1.01 runs one percent fast. */
  setClockRate(rate: number): Promise<void>;
}

/** A node whose wall clock can be skewed. */
export interface WallClockControl {
  /**
   * Sets the wall clock's offset, at least until the node is killed. Resolves with the number of
   * clocks that were set.
   */
  setWallClock(aheadMs: number): Promise<number>;
}

/** A node whose CPU usage can be limited. */
export interface CpuLimit {
  /**
   * Limits the node to this fraction of one core; null lifts the limit. Resolves with the number of
   * times that the previous limit throttled it.
   */
  limitCpu(share: number | null): Promise<number>;
}

/** The faults of a machine's disk. */
export interface DiskFault {
  /** Added to every sync, in milliseconds. */
  readonly slowMs: number;
  /** Nothing more can be written: ENOSPC. */
  readonly full: boolean;
  /** This many of the next syncs fail with EIO. */
  readonly failingSyncs: number;
  /** Writes fail with EROFS. Default: false. */
  readonly readOnly?: boolean;
  /**
   * How long the error waits for a rare call of a simulated program, such as the sync of a snapshot,
   * before a common call gets it. Default: 0.
   */
  readonly rareCallWaitMs?: number;
  /**
   * Present if the fault is one of a series that goes through the kinds of calls of a simulated program. It
   * is the number of further processes that can get the error, which lets it reach the calls of a recovery.
   * While any are left, a process that exits after its error is restarted at once.
   */
  readonly repeats?: number;
  /** Whether a process that outlives a failed sync is killed and restarted too. Default: false. */
  readonly mayKill?: boolean;
}

export const healthyDisk: DiskFault = { slowMs: 0, full: false, failingSyncs: 0 };

/** How many calls of a node a disk fault has affected. */
export type DiskTally = Readonly<Record<'failedCalls' | 'slowCalls', number>>;

/** A machine that supports disk faults. */
export interface DiskControl {
  setDiskFault(diskFault: DiskFault): Promise<void>;
  /** Counts the calls that faults have affected since the last call of this method. */
  takeDiskTally?(): DiskTally;
  /**
   * Flips one bit on the disk; resolves to whether there was one. The process must not be running.
   */
  flipBit(): Promise<boolean>;
  /** Deletes everything on the disk. The process must not be running. */
  wipeDisk(): Promise<void>;
}

export function hasDiskControl(node: Node): node is Node & DiskControl {
  return 'setDiskFault' in node;
}

/** A cluster that supports membership changes and leader transfers. */
export interface Administrable {
  /**
   * Retries the request on the leader until it succeeds or the time is over. Resolves with whether
   * it succeeded, whether every attempt was rejected, and the last response.
   */
  administer(
    request: Administration,
    withinMs: number,
  ): Promise<{ readonly done: boolean; readonly isRefused: boolean; readonly response: string }>;
}

/** A simulated cluster that can be brought to rest, so that its replicas can be compared. */
export interface Quiescence {
  /** Stops the background loss and reordering of its messages, and the stalls of its programs. */
  calm(): void;
  /**
   * Checks the invariants that must hold once all faults are healed and all nodes have caught up.
   */
  atRest(): void;
}

/**
 * Whether the cluster can stop its background message loss and check the invariants of a healed
 * cluster.
 */
export function hasQuiescence(cluster: Cluster): cluster is Cluster & Quiescence {
  return 'atRest' in cluster;
}

/** A directed link between two nodes. */
export interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** The desired state of all links. A link that is not listed is healthy. */
export interface LinkState {
  /** Messages on these directed links are dropped silently. */
  readonly cut: readonly Link[];
}

/** Impairments that are added to a link's normal behavior. Rates are probabilities from 0 to 1. */
export interface LinkImpairments {
  readonly loss: number;
  readonly duplication: number;
  /** The maximum random delay of a message, which lets later messages overtake it. */
  readonly slowMs: number;
  /**
   * The delay grows by this fraction of the elapsed time, as in a filling buffer. Messages stay in
   * order. Default: 0.
   */
  readonly backlog?: number;
  /** The delay before these impairments begin. Default: 0. */
  readonly afterMs?: number;
  /** A fixed delay for every message. */
  readonly delayMs?: number;
  /** @internal The link's permanent delay, which is not part of a fault. */
  readonly distanceMs?: number;
  /** The correlation of each random delay with the previous one, from 0 to 1. Default: 0. */
  readonly correlation?: number;
  /** The fraction of messages that arrive with a flipped bit. */
  readonly corruption?: number;
  /** The bandwidth limit. */
  readonly bytesPerSecond?: number;
  /** Data is delivered in chunks of this size. */
  readonly pieceBytes?: number;
  /** The fraction of messages that are lost together with their connection. */
  readonly resets?: number;
  /** The same, but the receiver sees the connection end with FIN instead of RST. */
  readonly closes?: number;
  /** The fraction of messages that arrive, and are followed by FIN. */
  readonly idleCloses?: number;
}

export type ImpairedLink = Link & LinkImpairments;

/** A network whose links can be degraded without being cut. */
export interface ImpairableNetwork {
  /**
   * Replaces the impairments of all links; a link that is not listed has none. Rejects unsupported
   * impairments. On real links, it resolves after probes have verified the new state.
   */
  impair(links: readonly ImpairedLink[]): Promise<LinkEvidence | undefined>;
  /** Rejects if this machine has no mechanism for these impairments. It changes nothing. */
  assertCanImpair?(links: readonly ImpairedLink[]): Promise<void>;
  /**
   * Counts the messages that impairments have affected since the cluster started, if the world can.
   */
  countImpairments?(): Promise<ImpairmentCounts>;
}

/** The numbers of messages or packets that each impairment affected. `resets` includes both kinds of closes. */
export type ImpairmentCounts = Readonly<
  Partial<Record<'delayed' | 'lost' | 'duplicated' | 'corrupted' | 'resets', number>>
>;

/** Whether the network can impair links, for example with delay or packet loss. */
export function isImpairable(network: Network): network is Network & ImpairableNetwork {
  return 'impair' in network;
}

/** Throws if a link has an impairment that is not among the `known` ones. */
export function assertSupportedImpairments(
  links: readonly ImpairedLink[],
  known: readonly (keyof LinkImpairments)[],
  why: string,
): void {
  for (const { from, to, ...impairments } of links) {
    for (const [name, amount] of Object.entries(impairments)) {
      if (amount === 0 || known.includes(name as keyof LinkImpairments)) continue;
      throw new Error(
        `expected the link ${from} → ${to} to have impairments that are possible here (${known.join(', ')}), got ${name}: ${why}`,
      );
    }
  }
}

/** A network that can cut clients off from nodes that still reach each other. */
export interface ClientCuts {
  /** Cuts clients off from these nodes, and reconnects them to all others. */
  cutClients(nodes: readonly NodeId[]): Promise<LinkEvidence>;
}

/** Whether the network can cut the links between clients and nodes. */
export function canCutClients(network: Network): network is Network & ClientCuts {
  return 'cutClients' in network;
}

export const healthyLinks: LinkState = { cut: [] };

/** The evidence that a link state was applied. */
export interface LinkEvidence {
  readonly appliedMs: number;
  readonly verifiedMs: number;
  /** The number of probes of directed links, each of which found the desired state. */
  readonly probes: number;
  /** Mechanism: `nft`, `proxy`, … */
  readonly mechanism: string;
}

/** Data and connection attempts on one directed link, in the world's own unit (chunks or packets). */
export interface LinkTraffic extends Link {
  readonly delivered: number;
  readonly blocked: number;
}

/** The round trip between two nodes. Half of it is the delay of this directed link. */
export type RoundTrip = Link & { readonly rttMs: number };

/** The permanent delays of links. Faults add to them, and their counters ignore them. */
export interface Distances {
  /** Must be called before the first fault. */
  set(roundTrips: readonly RoundTrip[]): Promise<unknown>;
  /** Times one probe over each of these healthy links and back. */
  measureMs(links: readonly Link[]): Promise<readonly number[]>;
}

/** The fate of the data that a link has held up to a round, inclusive. */
export interface Release extends Link {
  readonly round: number;
  /** The data is discarded and its connections are reset. Otherwise it is delivered. */
  readonly isLost: boolean;
}

/**
 * Holds the data between nodes until it is released, in order and independently of cuts. Connections
 * can still be opened. Time is divided into rounds, which are numbered from 0.
 */
export interface TrafficHold {
  /** Rejects, with the reason, if this machine cannot hold traffic. It holds nothing. */
  prepare(): Promise<void>;
  begin(links: readonly Link[]): Promise<void>;
  /** Applies the releases and ends the round. Resolves with the links that got data in that round. */
  advance(releases: readonly Release[]): Promise<readonly Link[]>;
  /** Delivers everything, and stops holding. Idempotent. */
  end(): Promise<void>;
}

export interface Network {
  /** @internal Absent if the world cannot hold traffic. */
  readonly hold?: TrafficHold;
  /** @internal The ambushes that need no hold here, because the world triggers them between two steps of a node. */
  readonly stepAmbushes?: readonly string[];
  /** @internal Absent if the links cannot be delayed. */
  readonly distances?: Distances;
  /**
   * Replaces the state of all links at once. Idempotent. Resolves after probes over every directed
   * link between running nodes have verified it, and rejects with the failing link at the deadline.
   */
  apply(state: LinkState): Promise<LinkEvidence>;
  /**
   * Counts the messages or packets that cut links have dropped since the cluster started; null if
   * the world cannot.
   */
  dropped(): Promise<number | null>;
  /**
   * Counts the messages or packets delivered since the cluster started. Zero means that the nodes
   * do not communicate, or bypass this network. Absent if the world cannot count them.
   */
  carried?(): Promise<number>;
  /** Counts what nodes have sent over each link since the cluster started. Absent if the world cannot. */
  traffic?(): Promise<readonly LinkTraffic[]>;
  /**
   * Lists the links whose sender is now connected to the receiver on a path that faults do not
   * affect. It may take seconds. Absent if there is no such path.
   */
  findBypasses?(): Promise<readonly Link[]>;
  /** Counts the messages between nodes. Absent if the world sees only packets. */
  messages?(): Promise<number>;
}

/** Returns the address of a port for clients. Throws if the node has none. */
export function clientAddress(node: Pick<Node, 'id' | 'addresses'>, port = 'client'): Address {
  const address = node.addresses[port];
  if (address !== undefined) return address;
  const known = Object.keys(node.addresses).join(', ') || 'none';
  throw new Error(`expected node ${node.id} to have a port named ${port}, it has ${known}`);
}

/** Formats an address as `host:port`, as in a URL. */
export function formatAddress({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function formatLink({ from, to }: Link): string {
  return `${from} → ${to}`;
}

/** Whether a variant of `ambush` that has a script runs it on this network. */
export function holdsTrafficFor({ hold, stepAmbushes = [] }: Network, variant: string): boolean {
  return hold !== undefined && !stepAmbushes.includes(variant);
}
