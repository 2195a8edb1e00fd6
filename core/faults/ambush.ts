import type { Cluster } from '../cluster/cluster.ts';
import type { NodeId } from '../cluster/node-id.ts';

export const ambushVariants = [
  'files',
  'sync',
  'cut-off',
  'new-leader',
  'second-election',
  'hung-disk',
  'bare-majority',
] as const;

export type AmbushVariant = (typeof ambushVariants)[number];

/** A state-triggered fault: it waits until any node reaches a rare state, and is injected then. */
export interface Ambush {
  readonly shape: AmbushVariant;
  /** How long a node stays partitioned, unless another node replaces it as the target. */
  readonly cutMs: number;
  /** Whether that node's messages are delivered after the partition. Otherwise they are lost. */
  readonly holds: boolean;
}

/** What happens to a simulated program at one of its events. */
export const eventVariants = ['kill', 'power', 'pause', 'isolate', 'stall'] as const;

/** Real processes, simulated programs, and simulated protocols, whose state dtest sees. */
export type AmbushStage = 'real' | 'program' | 'protocol';

/** Where each variant runs. Seeds choose among them by position. */
export const ambushStages: Readonly<Record<string, readonly AmbushStage[]>> = {
  files: ['protocol'],
  sync: ['protocol'],
  'cut-off': ['protocol'],
  'new-leader': ['real', 'program', 'protocol'],
  'second-election': ['real', 'program', 'protocol'],
  'hung-disk': ['protocol'],
  'bare-majority': ['real', 'program', 'protocol'],
  'late-votes': ['real', 'program', 'protocol'],
  'late-acks': ['real', 'program', 'protocol'],
  'idle-leader': ['real', 'program', 'protocol'],
  'paused-leader': ['real', 'program', 'protocol'],
  ...Object.fromEntries(eventVariants.map((variant) => [variant, ['program']])),
  handover: ['program'],
};

/** Whether a variant is a script that holds the traffic between nodes, and needs their `leader` reports. */
export function isScripted(variant: string): boolean {
  return ambushStages[variant]?.includes('real') === true;
}

/**
 * `file` is mostly a change of a name or a size, `start` is one of the first events of a process, and
 * `call` is each kind of storage call in turn.
 */
export const ambushEvents = [
  'send',
  'receive',
  'reply',
  'sync',
  'file',
  'write',
  'start',
  'call',
] as const;

export type AmbushEvent = (typeof ambushEvents)[number];

/** The parts of a node that can be slow by themselves, with what that means. */
export const slowParts = {
  lock: 'some threads stall before a lock',
  channel: 'some threads stall after reading a channel',
  sync: 'some syncs stall',
  file: 'some writes to files stall',
  connection: 'one connection stalls',
} as const;

export type SlowPart = keyof typeof slowParts;

/** A fault that is injected right at a system call. */
export interface AmbushMove {
  readonly shape: (typeof eventVariants)[number];
  readonly event: AmbushEvent;
  /** Whether a rare event of any node triggers it, instead of any event of one node. */
  readonly isRare: boolean;
  /** Whether it hits every node, and not only that of the event. Default: false. */
  readonly hitsAll?: boolean;
  /** Whether a minority is cut off while the move waits for a `call`. Default: false. */
  readonly cutsMinority?: boolean;
  /** What is slow until shortly after the fault. Default: nothing. */
  readonly slowPart?: SlowPart;
}

/** Faults of which each arms the trigger of the next. */
export interface EventAmbush extends Pick<AmbushMove, 'shape'> {
  readonly moves: readonly AmbushMove[];
  /** The nodes that it may hit, which belong to one role. Default: all. */
  readonly nodes?: readonly NodeId[];
}

/** Something that an ambush did, and how long after its start. */
export interface AmbushStep {
  readonly afterMs: number;
  readonly step: string;
  readonly node?: NodeId;
  readonly action?: AmbushMove['shape'];
}

/** What some nodes of a simulated program can be ambushed with, as far as the run has shown. */
export interface NodeActivity {
  /** Set if the run sweeps the kinds of storage calls, for which every ambush of the power must wait. */
  readonly isSweep?: true;
  /** The triggers whose events have occurred on one of them. */
  readonly events: readonly AmbushEvent[];
  /** The parts that one of them has, or may have because no stall has tried them yet. */
  readonly slowParts: readonly SlowPart[];
}

/** A simulated cluster, whose nodes can be stopped between any two steps. */
export interface Ambushable {
  beginAmbush(ambush: Ambush | EventAmbush): Promise<void>;
  /**
   * Heals all of its partitions, and resolves with the number of times that the ambush triggered.
   */
  endAmbush(): Promise<number>;
  /** Lists what the latest `EventAmbush` did. */
  listAmbushSteps?(): readonly AmbushStep[];
  /** Counts the threads that the latest `EventAmbush` has held at a slow part. */
  countHeldThreads?(): number;
  /** Present if the nodes are programs. */
  describeActivity?(nodes: readonly NodeId[]): NodeActivity;
}

/** Whether the cluster supports faults that a node's internal state triggers. */
export function isAmbushable(cluster: Cluster): cluster is Cluster & Ambushable {
  return 'beginAmbush' in cluster;
}
