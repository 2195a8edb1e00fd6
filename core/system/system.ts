import type { ApiDriver } from '../api/description.ts';
import type { DeclaredCheckerOptions } from '../verdict/checker.ts';
import type { BehaviorInvariant } from '../protocol/behavior-invariant.ts';
import type { PlantedBugEntry } from '../protocol/bug.ts';
import type { Clock } from '../time/clock.ts';
import type { Address, Link, Node, WorldName } from '../cluster/cluster.ts';
import type { Companion, Container } from './container.ts';
import type { Database } from './database.ts';
import type { Durability } from './durability.ts';
import type { Op, OpName, Outcome } from '../history/event.ts';
import type { Exchange, ExchangeOptions } from './exchange.ts';
import type { ExpectedExit } from '../cluster/incarnation.ts';
import type { Invariant } from '../protocol/invariant.ts';
import type { KubernetesDeployment } from './kubernetes.ts';
import type { ReadKey, StateSummary, SummarizeState } from '../protocol/state-summary.ts';
import type { CoveragePoint } from '../protocol/coverage-point.ts';
import type { KnownNode } from '../cluster/known-node.ts';
import type { LoadClient, LoadTarget, OnEnd } from './load-client.ts';
import type { CompleteNemesis } from '../faults/complete-nemesis.ts';
import type { FileSystemRules } from '../simulation/environment.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { StartKind } from '../cluster/incarnation-start.ts';
import type { LeaderReports, NodeStatus } from '../cluster/node-status.ts';
import type { Administration, Protocol } from '../protocol/protocol.ts';
import type { Role } from './roles.ts';
import type { SettingSpec, Settings } from '../options/settings.ts';
import type { Dialect, Workload, WorkloadDefinition } from '../workload/workload.ts';

export type { NodeStatus } from '../cluster/node-status.ts';

/** A system under test: how to start it, how to talk to it, and what it supports. */
export interface System {
  readonly name: string;
  /** One sentence for `dtest list`. */
  readonly summary: string;
  readonly settings: readonly SettingSpec[];
  readonly launch: Launch;
  readonly driver: Driver;
  readonly traits: SystemTraits;
  readonly constraints?: Constraints;
  /** Present if the system can run in the simulator. */
  readonly simulation?: SimulationSupport;
  /** Present if the system is an existing cluster, which dtest neither starts nor stops. */
  readonly existing?: ExistingCluster;
  /** Present if the system can be deployed to Kubernetes. */
  readonly kubernetes?: KubernetesDeployment;
  readonly extensions?: Extensions;
  /** The user's file that defines it. Absent for bundled systems and those passed as values. */
  readonly file?: SourceFile;
  /** @internal Takes a location of a stack trace. Returns undefined unless its file is in the user's project. */
  readonly readSourceLine?: (location: string) => SourceLine | undefined;
  /** The parts of its definition that dtest does not apply, one sentence each. */
  readonly warnings?: readonly string[];
  /** The bugs that the setting `bug` can plant. */
  readonly bugs?: readonly PlantedBugEntry[];
}

export interface SourceLine {
  /** The path within the project, and the number of the line. */
  readonly location: string;
  readonly text: string;
}

/** The client side of a system. */
export interface Driver {
  readonly operations: readonly OpName[];
  /** @internal Present if the system describes its whole API. */
  readonly api?: ApiDriver | undefined;
  /**
   * Whether the client ignores the keys of these operations, so that they all act on one object.
   * Undefined if that will be known only after one of them has been sent.
   */
  ignoresKeys?(operations: readonly OpName[]): boolean | undefined;
  /** @internal Finds the updates that ignore their key, so that `ignoresKeys` knows before one is sent. */
  readonly rehearseUpdates?: (() => void) | undefined;
  /** @internal Returns whether `acquire` does not pass on the duration of the lease that it is given. */
  readonly ignoresLease?: () => boolean;
  /** Whether `inspect` reports which nodes lead. Absent for bundled systems, whose invariants cover elections. */
  readonly reportsLeader?: boolean;
  /** The vocabulary of its operations, if it is not dtest's. Workloads must use the same. */
  readonly dialect?: Dialect;
  /**
   * Runs once after all nodes have started and before dtest waits for them to be ready, for example
   * to form the cluster or create a table. `dtest try` passes no workload.
   */
  setup?(nodes: readonly Node[], workload?: Workload, options?: SetupOptions): Promise<void>;
  /** Lists the names and addresses by which the nodes know each other, for `adoptCluster`. */
  listKnownNodes?(): readonly KnownNode[];
  /**
   * Replaces `setup` in a load thread, whose driver did not start the cluster. Its clients can then
   * follow redirects to cluster-internal names.
   */
  adoptCluster?(nodes: readonly Node[], known: readonly KnownNode[]): void;
  /** Releases everything but the clients when the run ends, however it ends. */
  close?(): Promise<void>;
  /** Opens a client that is bound to one node. Rejects if the node is unreachable. */
  connect(node: Node, options: ConnectOptions): Promise<Client>;
  /**
   * Creates a low-overhead client for benchmarks. If it is absent, or returns null because it does
   * not support the settings, the load generator uses `connect` and saturates sooner.
   */
  createLoadClient?(target: LoadTarget, options: LoadClientOptions): LoadClient | null;
  /** Queries a node's role and term. Rejects if the node does not respond in time. */
  inspect(node: Node): Promise<NodeStatus>;
  /** @internal Asks a node for the name and version of its program. */
  readVersion?(node: Node): Promise<string>;
  /** @internal Makes a node the leader before a benchmark, in a system without `administer`. */
  moveLeader?(nodes: readonly Node[], to: NodeId): Promise<void>;
  /** Requests a membership change or a leader transfer. Never rejects: errors are results. */
  administer?(
    node: Node,
    request: Administration,
    options: Pick<ConnectOptions, 'timeoutMs'>,
  ): Promise<AdministrationResult>;
}

export interface SetupOptions {
  /** The values of the system's settings. Default: none. */
  readonly settings?: Settings | undefined;
  /** Aborts when the user interrupts the start. */
  readonly signal?: AbortSignal | undefined;
  /** Called with what the setup does or waits for. */
  readonly onProgress?: ((message: string) => void) | undefined;
}

/** The properties of a system that change how dtest plans and checks a run. `createTraits` applies their defaults. */
export interface SystemTraits {
  /** @internal It gets generated requests, of which one may ask it to shut down. */
  readonly mayBeAskedToExit: boolean;
  /** Default: 5. */
  readonly defaultNodes?: number;
  /** Its protocol file states `defaultNodes`, so swarm testing does not vary the size. */
  readonly statesNodes: boolean;
  /** Default: unlimited. */
  readonly maxNodes: number;
  /** @internal Returns the defaults that depend on the longest round trip between the nodes. */
  readonly scaleDefaults?: (rttMs: number) => Settings;
  /** It has no leader to follow, to target or to replace. Its membership may still change. */
  readonly hasNoLeader: boolean;
  /** A former leader may go on claiming to lead until an operator demotes it. */
  readonly mayKeepFormerLeader: boolean;
  /** Whether two leaders of one term are a violation. Default: `Driver.reportsLeader`. */
  readonly hasUniqueTerms?: boolean;
  /** What its reported terms and hashes mean. Default: a contradiction may remain a doubt. */
  readonly leaderReports?: LeaderReports | undefined;
  /** How long it may take to recover after all faults were healed. Default: that of the world. */
  readonly recoveryTimeoutMs?: number | undefined;
  /** After a fault, a node may stay out of service until an operator repairs it. */
  readonly needsOperator: boolean;
  /** A cas may report a mismatch from a stale replica or snapshot, even if reads are linearizable. */
  readonly mayCompareStaleValues: boolean;
  /** Its clients speak HTTP/1.1, so a load balancer can route each request separately. */
  readonly isHttp: boolean;
  /** Its clients choose the nodes themselves, so the node that served an operation is unknown. */
  readonly asksAllNodes: boolean;
  /** Its clients are separate programs, whose CPU usage the load generator cannot see. */
  readonly hasClientProcesses: boolean;
  /** The client runs a command for each operation, which may take a second. */
  readonly startsProcessPerOperation: boolean;
  /** @internal Its `setup` consists of command lines. */
  readonly hasSetupCommands: boolean;
  /** @internal In the simulator, its clients need a Node.js process, for their functions or for TLS. */
  readonly simulatesNodeJs: boolean;
  /** The sizes of the texts that it declares to store as values. */
  readonly valueSizes?: readonly number[] | undefined;
  /** Its client can send a text in place of a number, and knows where a response ends. */
  readonly mayCarryTexts: boolean;
  /** Its roles, if it declares any. Every node belongs to exactly one. */
  readonly roles?: readonly Role[];
  /** Its data may outlive the cluster, for example in a database beside the nodes. */
  readonly mayHoldOldKeys: boolean;
  /** @internal Its definition says whether it has keys, so that dtest does not infer that from the requests. */
  readonly declaresKeys: boolean;
  /** @internal Whether dtest cannot observe if the client uses the keys that it is given. Default: false. */
  readonly hidesKeyUse: boolean;
  /**
   * The first fault of each kind targets the leader, so that even a short run tests that.
   * The simulator ignores it, because a search over many seeds should try every order.
   */
  readonly targetsLeaderFirst: boolean;
  /** A run begins with the baseline, which tests the client and the cluster without faults. */
  readonly needsBaseline: boolean;
  /** The nodes may keep a single object, and the driver cannot tell. `--keys 1` then never uses another key. */
  readonly mayIgnoreKeys: boolean;
  /** What to do if the baseline fails. Default: advice on the fields of a system file. */
  readonly baselineAdvice?: string;
  /** False if the default faults must not restart all nodes at once. */
  readonly fullRestart: boolean;
  /** Whether a node loses its data when it ends. */
  readonly isInMemory: boolean;
  /** @internal Returns where an acknowledged write is with these settings. Default: unknown, unless `isInMemory`. */
  readonly getDurability?: (settings: Settings) => Durability | undefined;
  /** Exits that are part of the system's design and do not make a run invalid. */
  readonly expectedExits: readonly ExpectedExit[];
  /** The faults under which a node may normally exit, but a node of this system must not. */
  readonly mustSurvive: readonly string[];
  /** A log line that matches one of these makes a run invalid. */
  readonly logViolations: readonly RegExp[];
  /** The limit for each step of the start. Default: that of the step. */
  readonly startTimeoutMs?: number | undefined;
  /** Returns the guarantee that it states for a workload, if that is not the workload's default. */
  readonly checkerOptions?: (run: {
    /** The name of the run's workload. */
    readonly workload: string;
    /** The values of the system's settings. */
    readonly settings: Settings;
  }) => DeclaredCheckerOptions | undefined;
}

/** Checks that reject a plan before it starts. Each returns the reason, or null if there is none. */
export interface Constraints {
  /** Returns why the system cannot run in this world, as a clause. */
  checkWorld?(world: WorldName): string | null;
  /** Returns why the nodes or clients cannot work with these settings, as an error message. */
  checkSettings?(settings: Settings, nodes: readonly NodeId[]): string | null;
  /** Returns the assumption of the system that this kind of fault violates, as a clause. */
  violatedAssumption?(fault: string, settings: Settings): string | null;
}

/** What the simulator needs to run a system in memory and to inspect its nodes. */
export interface SimulationSupport {
  readonly createProtocol?: (settings: Settings) => Protocol<unknown, unknown>;
  /**
   * Whether no node ever mutates any part of a message after sending or receiving it. The simulator
   * then delivers messages without copying them, in most seeds. Default: false.
   */
  readonly hasImmutableMessages?: boolean;
  /** Its nodes can call `process.exit`, but `--expected-exit` cannot excuse that in the simulator. */
  readonly canExit?: boolean;
  /** Properties of the nodes' states that must hold after every step. */
  readonly invariants?: readonly Invariant[];
  /** Properties of the nodes' messages, replies and disk contents. */
  readonly behaviorInvariants?: readonly BehaviorInvariant[];
  /** Rare states that a campaign should reach. */
  readonly coveragePoints?: readonly CoveragePoint[];
  /** Summarizes a node's state for explanations. Null while it starts. Default: the fields of the state. */
  readonly summarizeState?:
    | ((...args: Parameters<SummarizeState>) => StateSummary | null)
    | undefined;
  /** Lets explanations say where a write was applied, aborted or overwritten. */
  readonly readKey?: ReadKey;
  readonly campaign?: CampaignHints;
}

/** What a campaign needs to know about a system to test it well. */
export interface CampaignHints {
  /** The workloads of a default campaign, which together exercise the system's mechanism. */
  readonly workloads?: readonly string[];
  /** The sequential round trips of a typical operation. Swarm testing scales its timing by them. */
  readonly roundTrips: number;
  /** With more concurrent operations than this, some starve on locks. Default: no limit. */
  readonly maxInFlight?: number;
  /** Combinations of settings with the least redundancy at which the guarantees still hold. */
  readonly minimalRedundancy?: readonly Settings[];
  /** Whether such requests may fail for as long as one node is down. Default: they may not. */
  readonly needsAllNodes?: (request: 'read' | 'write', settings: Settings) => boolean;
  /** By workload, the settings without which it cannot succeed. Swarm testing does not vary them. */
  readonly requiredSettings?: Readonly<Record<string, Settings>>;
  /** By workload, a mode of the system that some seeds use instead of its default. */
  readonly weakerModes?: Readonly<Record<string, WeakerMode>>;
}

/** Settings that weaken a system's guarantee, and the isolation level that still holds with them. */
export interface WeakerMode {
  readonly settings: Settings;
  readonly consistency: string;
}

/** The workloads and faults that only this system has. */
export interface Extensions {
  readonly workloads?: readonly WorkloadDefinition[];
  readonly nemeses?: readonly CompleteNemesis[];
}

/**
 * A user's file as a run used it: its path, and a hash of its content and of its relative imports.
 */
export type SourceFile = Readonly<Record<'path' | 'sha256', string>>;

/** A cluster that dtest did not start, and the faults that its owner allows. */
export interface ExistingCluster {
  /** Where each node listens, by port name. */
  readonly nodes: readonly Readonly<Record<string, Address>>[];
  /** A fault whose actions are missing here is unsupported. */
  readonly actions: FaultActions;
}

/** The owner's hooks that inject and heal faults. Each resolves when it has taken effect. */
export interface FaultActions {
  readonly kill?: (node: Node) => Promise<void>;
  readonly start?: (node: Node) => Promise<void>;
  readonly pause?: (node: Node) => Promise<void>;
  readonly resume?: (node: Node) => Promise<void>;
  /** Cuts exactly these links. An empty array heals all of them. */
  readonly cut?: (links: readonly Link[], nodes: readonly Node[]) => Promise<void>;
}

/**
 * The result of an administrative request: `refused` changed nothing, and `unknown` is
 * indeterminate.
 */
export interface AdministrationResult {
  readonly kind: 'done' | 'refused' | 'unknown';
  readonly response: string;
}

/**
 * How a world starts one node. The same command runs as a child process and in a container.
 * `command`, `environment` and `files` are evaluated before every start. `createLaunch` applies the defaults.
 */
export interface Launch {
  /** Names of the TCP ports a node listens on; worlds choose the numbers. */
  readonly ports: readonly PortSpec[];
  /** The image that contains the program, for the `docker` world. */
  readonly image: ImageSpec;
  /** @internal The command comes from a system file, and the simulator runs it on a simulated Linux. */
  readonly isUserProgram: boolean;
  /** The package from which dtest builds the program. */
  readonly go?: GoPackage;
  /** The package of each node, if the system has roles. `go` is then the first of these. */
  readonly goByNode?: ReadonlyMap<NodeId, GoPackage>;
  /** The package of a `program()` client. */
  readonly goClient?: GoPackage | undefined;
  /** The rules of a simulated power loss. Default: `ext4`. */
  readonly fileSystem?: FileSystemRules | undefined;
  /** The program keeps its time and data in the bundled server, which can inject faults into both. */
  readonly usesServerClockAndDisk: boolean;
  /** The image of a node that does not run in `image`. The launch command starts it. */
  getImage?(node: NodeId): ImageSpec | undefined;
  /** The roles that are databases, which are prepared before the other nodes start. */
  readonly databases: readonly Database[];
  /** The program and its arguments for the node at `place`. */
  command(place: NodeConfig, settings: Settings): readonly string[];
  /** The program's environment variables, in addition to the inherited ones. */
  environment?(place: NodeConfig, settings: Settings): Readonly<Record<string, string>>;
  /** Files that are written into the node's `dataDir` before each start, by their paths in it. */
  files?(place: NodeConfig, settings: Settings): Readonly<Record<string, string>>;
  /** The working directory in the `local` world. Default: the node's own directory. */
  readonly cwd?: string | undefined;
  /** Logs that the program writes to files: paths or patterns, relative ones in its `dataDir`. */
  readonly logs?: readonly string[];
  /**
   * Creates the message router of a cluster whose nodes communicate over standard input and output.
   * Only the `local` world starts such nodes.
   */
  exchange?(options: ExchangeOptions): Exchange;
  /**
   * An additional host name for a node's container, for programs that are configured with other
   * names.
   */
  alias?(node: NodeId): string | undefined;
  /** The name of a third-party program, and how to install it, as a sentence. */
  readonly program?: { readonly name: string; readonly remedy: string };
  /** Additional settings of a node's container. */
  container?(node: NodeId): Container | undefined;
  /** The ports of a node's container, if their numbers differ between nodes. Default: `ports`. */
  getPorts?(node: NodeId): readonly PortSpec[];
  /** Supporting services that run in containers beside the nodes. */
  readonly companions?: readonly Companion[];
  /**
   * All nodes must know a node by the same address. That rules out link proxies, of which there is
   * one per direction.
   */
  readonly sharesAddresses: boolean;
  /**
   * A user configures the nodes, which may use UDP or advertise their addresses. The `local` world
   * cuts their links with network namespaces where it can.
   */
  readonly mayBypassProxies: boolean;
  /**
   * Every node listens on the declared ports, and so needs a separate address. `auto` assumes so
   * if the node is never told a port.
   */
  readonly fixedPorts: boolean | 'auto';
  /** The first port of each node in the local world. Default: free ports. */
  readonly nodePorts?: readonly number[];
  /** The nodes start as if typed by hand, so each local one has its own copy of the project. Default: false. */
  readonly hasCommandPerNode: boolean;
  /** The local world starts the nodes in order, with this pause after each. Default: all at once. */
  readonly startIntervalMs?: number;
}

/** A main package, by its import path or by its path from `directory`. */
export type GoPackage = Readonly<Record<'path' | 'directory', string>>;

export interface PortSpec {
  readonly name: string;
  /** The port number in worlds that give every node a separate address. */
  readonly port: number;
  /** Who connects: other nodes over links that faults may cut, dtest's own clients, or both. */
  readonly reachedBy: 'peers' | 'clients' | 'both';
}

/**
 * `bundled`: the bundled node server, in an image built from this package.
 * `registry`: a public image. If no registry is reachable, it is built from the Debian `packages`,
 * if any are given.
 * `packages`: always built from these Debian packages.
 * `host`: the program of this machine, mounted into a minimal image.
 */
export type ImageSpec =
  | { readonly kind: 'bundled' }
  | { readonly kind: 'host' }
  | {
      readonly kind: 'registry';
      readonly reference: string;
      readonly packages?: readonly string[];
      /**
       * The image's own command starts a node, and the launch command applies only to other worlds.
       */
      readonly startsItself?: boolean;
      /** What to do if the image is unavailable, as a sentence. */
      readonly remedy?: string;
    }
  | { readonly kind: 'packages'; readonly packages: readonly string[] };

/** A node's identity, addresses and directories, as its own process sees them. */
export interface NodeConfig {
  /**
   * The run's id, which keeps nodes of different clusters from talking to each other if ports are
   * reused.
   */
  readonly cluster: string;
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  /** The host name or IP address at which other nodes reach it. */
  readonly host: string;
  /** Where to listen, by port name. */
  readonly listen: Readonly<Record<string, Address>>;
  /** Where the others are, by node and port name, over links that faults may cut. */
  readonly peers: Readonly<Record<NodeId, Readonly<Record<string, Address>>>>;
  /** The proxies in front of the servers that the user started, by role. Default: none. */
  readonly externalServers?: Readonly<Record<string, Address>>;
  /** The node's data directory, which survives restarts. */
  readonly dataDir: string;
  /** The data directories of all nodes, as each sees its own. Default: the same path as `dataDir`. */
  readonly dataDirs?: Readonly<Record<NodeId, string>>;
  /** The path of the program of `Launch.go`. Default: that of an ordinary build. */
  readonly program?: string;
  /** Default: `first`. */
  readonly start?: StartKind;
  /**
   * The root of the dtest package on that machine; it contains `bundled/server/main.ts` (or `.js`).
   */
  readonly packageRoot: string;
  /** The Node.js binary there. */
  readonly nodeBinary: string;
}

export interface ConnectOptions {
  /** The run's settings. Some apply to the client, such as whether it uses sessions. */
  readonly settings: Settings;
  /** After this long without a response, the client ends an operation as `fail` or `info`. */
  readonly timeoutMs: number;
  /** The clock that measures the timeout. */
  readonly clock: Clock;
  /** Identifies the client, so that each one has a separate random stream in the simulator. */
  readonly name?: string;
  /**
   * @internal A client that can keep waiting for a response calls this at its timeout, instead of
   * ending the operation. Unless it is aborted at once, the client gets no further operation.
   */
  readonly onTimeout?: (timeout: Timeout) => void;
}

/** @internal An operation that has reached its timeout. */
export interface Timeout {
  readonly op: Op;
  /** Whether the system may tie state to the client's connection, such as a lock or a transaction. */
  readonly hasSession: boolean;
  /** Makes the client stop waiting, and report the outcome. */
  readonly abort: () => void;
}

export interface LoadClientOptions {
  readonly settings: Settings;
  /** The connection timeout. The caller times operations and calls `abandon`. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly onEnd: OnEnd;
  /** @internal Latencies differ by whole round trips, so no response may wait for another client's. */
  readonly hasDistances?: boolean;
}

/** Sends one operation at a time. `invoke` never rejects: errors are outcomes. */
export interface Client extends AsyncDisposable {
  invoke(op: Op): Promise<Outcome>;
}

/** The status of a node that reports its indexes and counters, as the bundled ones do. */
export type FullStatus = NodeStatus &
  Required<Pick<NodeStatus, 'commitIndex' | 'appliedIndex' | 'counters'>>;

/** A simulated node, whose status can be read without a socket. */
export interface Inspectable {
  inspect(): Promise<NodeStatus>;
}

/** Whether the node reports its status directly, without a network request. */
export function isInspectable(node: Node): node is Node & Inspectable {
  return 'inspect' in node;
}

/** Larger values would make a run test the memory of dtest's own clients. */
export const maxValueSize = 2 ** 20;

export function isValueSize(size: unknown): boolean {
  return Number.isInteger(size) && Number(size) >= 0 && Number(size) <= maxValueSize;
}

/** Returns the default cluster size of a system. */
export function getDefaultNodes({ traits: { defaultNodes = 5, maxNodes } }: System): number {
  return Math.min(defaultNodes, maxNodes);
}

/** Lists the Go packages that the nodes run. */
export function listNodePackages({ go, goByNode }: Launch): GoPackage[] {
  return go === undefined ? [] : [...new Set([go, ...(goByNode?.values() ?? [])])];
}
