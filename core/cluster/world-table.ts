// The table of worlds. A new world needs its own directory and one entry here.
import { entryUrl } from '../entry-point.ts';
import type { Mechanism, MechanismTexts } from './mechanism.ts';

/** The properties of a world. Code asks for the one that it depends on, not for the world's name. */
export interface WorldTraits {
  /** The module that exports its `createWorld`. It is loaded on demand: the Docker client alone takes 0.2 s. */
  readonly module: URL;
  /** The mechanisms that it has, each with how it works, for `dtest list`. They decide its faults. */
  readonly mechanisms: MechanismTexts;
  /** Those that it has instead if it gives each node a network namespace. Absent if it never does. */
  readonly namespaceMechanisms?: MechanismTexts;
  /** Why it lacks the mechanism of a variant, as a clause, and what to use instead. */
  readonly whyLacking?: MechanismTexts;
  /** The mechanisms that `--nemesis all` does not use here, such as those that need privileges. */
  readonly optInMechanisms?: readonly Mechanism[];
  /** Whether waiting costs nothing, and a slow machine cannot be the cause of a missed deadline. */
  readonly hasVirtualTime: boolean;
  /** Whether a plan always gives the same history, so that one repetition reproduces a run. */
  readonly isDeterministic: boolean;
  /**
   * Whether nodes run freely on an operating system, with its sockets, files and clocks. They may
   * exit under a fault and must then be restarted, and some faults must be renewed while they last.
   */
  readonly hasRealProcesses: boolean;
  /** Whether dtest starts the nodes, and so knows which of them should be running. */
  readonly startsNodes: boolean;
  /** Whether it starts real nodes on this machine or its container engine, as often as a command likes. */
  readonly isOnThisMachine: boolean;
  /** Whether each node is its `command` as a plain process, with the files and ports of this machine. */
  readonly runsCommands: boolean;
  /** Whether each node is a container of an image. */
  readonly runsImages: boolean;
  /** Whether it can keep the nodes from reaching anything outside their cluster. */
  readonly canIsolate: boolean;
  /** Whether nodes are pods, whose data lasts only in a persistent volume, and only as long as their namespace. */
  readonly hasPods: boolean;
  /** Whether it can give links a permanent delay, which places nodes at a distance. */
  readonly hasGeography: boolean;
  /** Whether it can relay the messages of nodes that communicate on their standard streams. */
  readonly relaysStreams: boolean;
  /** Whether it keeps files of its nodes in `workDir`. */
  readonly usesWorkDirectory: boolean;
  /** Whether dtest can probe the links to verify that faults were healed. */
  readonly canProbeLinks: boolean;
  /** The approximate time that it takes to start and to remove a cluster. */
  readonly overheadMs: number;
  /** The default time between the starts of two faults. */
  readonly faultIntervalMs: number;
  /** How long the nodes may take to become ready after a restart or a healed fault. */
  readonly restartTimeoutMs: number;
}

/** How long each step of the recovery check waits for a healed cluster, unless it needs a restart's time. */
export const recoveryStepMs = 30_000;

/** The traits of a world that starts real processes, and promises nothing else. */
export const processTraits: Omit<WorldTraits, 'module' | 'mechanisms'> = {
  hasVirtualTime: false,
  isDeterministic: false,
  hasRealProcesses: true,
  startsNodes: true,
  isOnThisMachine: false,
  runsCommands: false,
  runsImages: false,
  canIsolate: false,
  hasPods: false,
  hasGeography: false,
  relaysStreams: false,
  usesWorkDirectory: false,
  canProbeLinks: true,
  overheadMs: 1200,
  faultIntervalMs: 5000,
  restartTimeoutMs: recoveryStepMs,
};

const byRequests = 'requests to the leader';
const byRules = 'nft or iptables rules on incoming packets';
const byHelper = "a dtest helper in the node's network namespace";
const byNetem = `netem on outgoing packets, or ${byHelper}`;
const byNetemOrProxies =
  'as in Docker with network namespaces, otherwise proxies between the nodes';
const bySimulatedNetwork = 'the simulated network';
const byVolume = "a dedicated file system on a loop device, or the bundled server's storage layer";
const byFiles = 'editing the data files of the node';

const onThisMachine: MechanismTexts = {
  kill: 'SIGKILL',
  stop: 'SIGTERM, and SIGKILL after 10 s',
  restart: 'SIGKILL; SIGTERM for `rolling`',
  'hold-traffic': 'holding the traffic between nodes while they report their leader',
  'control-disks': byVolume,
  'make-read-only': byVolume,
  'tear-writes': byVolume,
  'damage-data': byFiles,
  'edit-files': byFiles,
  'set-clock': 'the monotonic clock of the bundled server',
  'set-wall-clock': 'patching the time functions of the process (vDSO), or libfaketime',
  administer: byRequests,
};

const onPacketLinks: MechanismTexts = {
  'cut-links': byRules,
  'cut-clients': byRules,
  'delay-messages': byNetem,
  'drop-packets': byNetem,
  'corrupt-packets': byNetem,
  'throttle-links': byNetem,
  'end-connections': byHelper,
};

const onLocalProcesses: MechanismTexts = {
  ...onThisMachine,
  pause: 'SIGSTOP and SIGCONT',
  upgrade: 'a restart with different settings',
  exec: 'a child process',
  'intercept-statements': 'a proxy that knows PostgreSQL, MySQL, Redis and HTTP/1.1',
  'limit-cpu': 'SIGSTOP and SIGCONT in a duty cycle',
  'limit-resources': 'process resource limits (prlimit)',
};

const noSteps = 'only the simulator sees the steps and the disk operations of a node';
const noPackets =
  'without network namespaces, local links are streams of bytes, which cannot drop, duplicate or corrupt data; `congestion` and `reset` reproduce the effects of packet loss on a stream';

/** Keeps the names of the entries in the type, so that they are written only once. */
function createTable<Name extends string>(
  entries: Record<Name, WorldTraits>,
): Readonly<Record<Name, WorldTraits>> {
  return entries;
}

export const worldTraits = createTable({
  sim: {
    ...processTraits,
    module: entryUrl('worlds/simulator/index.ts'),
    hasVirtualTime: true,
    isDeterministic: true,
    hasRealProcesses: false,
    canIsolate: true,
    canProbeLinks: false,
    overheadMs: 0,
    mechanisms: {
      kill: 'terminating the simulated process',
      stop: 'a simulated SIGTERM, for an external program',
      pause: 'suspending the simulated process',
      'observe-steps': 'hooks on the steps and system calls of the nodes',
      'cut-links': bySimulatedNetwork,
      'delay-messages': bySimulatedNetwork,
      'drop-packets': bySimulatedNetwork,
      'end-connections': `${bySimulatedNetwork}, for external programs`,
      'hold-traffic': 'hooks on the steps, system calls and traffic of the nodes',
      'control-disks': 'the simulated disk',
      'damage-data': 'the simulated disk',
      'set-clock': 'the simulated monotonic clock',
      'set-wall-clock': 'the simulated wall clock, for an external program',
      administer: byRequests,
    },
    whyLacking: {
      'corrupt-packets': 'a corrupted packet is dropped, which `flaky:loss` covers',
      'make-read-only': 'in the simulator `disk:full` rejects all writes',
      'tear-writes': 'in the simulator every power loss may tear writes',
      'edit-files': 'in the simulator only `power` truncates files',
    },
    optInMechanisms: ['end-connections'],
  },
  local: {
    ...processTraits,
    module: entryUrl('worlds/local/index.ts'),
    isOnThisMachine: true,
    runsCommands: true,
    canIsolate: true,
    hasGeography: true,
    relaysStreams: true,
    usesWorkDirectory: true,
    mechanisms: {
      ...onLocalProcesses,
      'cut-links': 'firewall rules in network namespaces, or proxies between the nodes',
      'cut-clients': 'firewall rules in network namespaces, or proxies between clients and nodes',
      'delay-messages': byNetemOrProxies,
      'throttle-links': byNetemOrProxies,
      'end-connections': byNetemOrProxies,
      'split-streams': 'proxies between the nodes',
    },
    namespaceMechanisms: { ...onLocalProcesses, ...onPacketLinks },
    whyLacking: {
      'observe-steps': noSteps,
      'drop-packets': noPackets,
      'corrupt-packets': noPackets,
    },
    optInMechanisms: ['stop', 'hold-traffic', 'control-disks', 'set-clock', 'limit-cpu'],
  },
  docker: {
    ...processTraits,
    module: entryUrl('docker/index.ts'),
    isOnThisMachine: true,
    runsImages: true,
    canIsolate: true,
    hasGeography: true,
    overheadMs: 5000,
    mechanisms: {
      ...onThisMachine,
      ...onPacketLinks,
      pause: '`docker pause`',
      upgrade: 'a second container on the same volume, with a different image or settings',
      exec: '`docker exec`',
      'limit-cpu': "the container's CPU quota",
      'limit-resources': "the container's memory limit; prlimit for open files",
    },
    whyLacking: {
      'observe-steps': noSteps,
      'split-streams': 'Docker links carry whole packets; use `congestion:bandwidth`',
    },
    optInMechanisms: ['stop', 'hold-traffic', 'control-disks', 'set-clock'],
  },
  kubernetes: {
    ...processTraits,
    module: entryUrl('worlds/kubernetes/index.ts'),
    runsImages: true,
    hasPods: true,
    usesWorkDirectory: true,
    overheadMs: 20_000,
    // A new pod takes seconds to start, and its peers may have cached its old address for 30 s.
    faultIntervalMs: 10_000,
    restartTimeoutMs: 90_000,
    mechanisms: {
      ...onPacketLinks,
      kill: 'SIGKILL, and a new pod that waits until the fault is healed',
      stop: 'a graceful deletion, and a new pod that waits until the fault is healed',
      pause: 'SIGSTOP and SIGCONT',
      restart: 'as `kill`; as `stop` for `rolling`',
      upgrade: 'a new pod from the manifest with a different image or settings',
      exec: '`kubectl exec`',
      'delete-pod': 'a deletion through the API',
      'evict-pod': 'the eviction API',
    },
    whyLacking: {
      'split-streams': 'links between pods carry whole packets; use `congestion:bandwidth`',
    },
    optInMechanisms: ['stop'],
  },
  existing: {
    ...processTraits,
    module: entryUrl('worlds/existing/index.ts'),
    startsNodes: false,
    canProbeLinks: false,
    overheadMs: 500,
    mechanisms: {
      kill: 'your `kill` and `start` hooks',
      pause: 'your `pause` and `resume` hooks',
      'cut-links': 'your `cut` hook',
    },
  },
});

/** The environment in which nodes run. `existing` is a cluster that dtest did not start. */
export type WorldName = keyof typeof worldTraits;
