import type { FailedCall } from '../simulation/failed-call.ts';
import type { FileDamage } from '../simulation/file-damage.ts';

/** What a simulated machine or its program has done. */
export const machineEventKinds = [
  /** A process starts. */
  'start',
  /** A process ends by itself. */
  'exit',
  /** dtest ends a process. */
  'kill',
  /** A node loses power. */
  'power',
  /** What a power loss or a fault has done to a file. */
  'damage',
  /** Any other fault on the node, such as a pause, a jump of its clock or a failed call. */
  'machine',
  /** Where threads were blocked when dtest gave up waiting. */
  'stack',
  /** A line that the node has logged. */
  'log',
  /** One end of a connection between nodes is closed, reset or refused, or times out. */
  'close',
  /** A node opens, creates, resizes, renames or removes a data file. */
  'file',
  /** A node writes to a data file. */
  'write',
  /** A node reads a data file. */
  'read',
  /** A sync has made durable what was written before it began. */
  'sync',
] as const;

export type MachineEventKind = (typeof machineEventKinds)[number];

export const timelineKinds = [
  /** The failure. If it has no time of its own, it is at the end of the history. */
  'violation',
  /** The recording has reached a limit, and leaves something out. */
  'omitted',
  /** A planned fault begins or is healed. */
  'fault',
  /** A node's reported status has changed. */
  'status',
  /** A client sends an operation. */
  'invoke',
  /** An operation has succeeded. */
  'ok',
  /** An operation has definitely failed. */
  'fail',
  /** An operation has ended with an unknown outcome. */
  'info',
  /** A node sends data to another node. */
  'send',
  /** A node sends data that never arrives. */
  'lost',
  /** A message waits for a retransmission or an ambush, and blocks the later messages on its connection. */
  'held',
  /** The first bytes of a message reach its socket before the rest. */
  'part',
  /** A message reaches its socket. The program may read it only later. */
  'receive',
  ...machineEventKinds,
] as const;

/** The calls of a program on its data files. */
export const fileKinds: ReadonlySet<TimelineEvent['kind']> = new Set([
  'file',
  'write',
  'read',
  'sync',
]);

/** Some bytes of a file. */
export interface FileRange {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

/** A call that concerns the name or the size of a file. */
export type FileChange = { readonly path: string } & (
  | { readonly verb: 'created' | 'removed' }
  | { readonly verb: 'renamed'; readonly oldPath: string }
  | { readonly verb: 'resized'; readonly oldSize: number; readonly size: number }
  /** It was opened for writing. */
  | { readonly verb: 'opened'; readonly flags: readonly string[] }
);

/** What the text of an event says, as data. An event has at most one of these fields. */
export interface EventFields {
  /** Of a `read` or a `write`. */
  readonly access?: FileRange & { readonly isMapped?: true; readonly isDirect?: true };
  /** Of a `file` event. */
  readonly change?: FileChange;
  readonly sync?: { readonly path: string; readonly isComplete: boolean };
  readonly damage?: FileDamage;
  /** Of a `machine` event. */
  readonly failedCall?: FailedCall;
  /** Of a `machine` event: the kind of storage call at which the next power loss or error is injected. */
  readonly ambushedCall?: string;
  /** The other node of a message. */
  readonly peer?: string;
}

/** An event as a simulated machine reports it. */
export interface MachineEvent extends EventFields {
  readonly kind: MachineEventKind;
  /** Absent if a field says everything. That of a `log` event is its file, or empty. */
  readonly text?: string;
  /** The bytes that were written, printed or lost. They must not be retained. */
  readonly content?: Uint8Array | undefined;
}

export type TimedEvent = TimelineEvent & { readonly timeNs: number };

/** One line of `timeline.log`. Its texts are masked, and have no control characters. */
export interface TimelineEvent extends EventFields {
  /** On the run's clock. Null for a log line without a time. */
  readonly timeNs: number | null;
  /** `-` if it concerns no single node. */
  readonly node: string;
  readonly kind: (typeof timelineKinds)[number];
  /** Shared by the events of one message (`m12`) or of one client (`p3`). */
  readonly id?: string | undefined;
  /** What dtest has seen, in words. */
  readonly text: string;
  /** The data of the system under test: a log line, an operation, or an excerpt of bytes. */
  readonly output?: string | undefined;
}

/** Creates the pattern of a value in an event's output, where it must not be part of a longer word or number. */
export function createValuePattern(value: string): RegExp {
  const escaped = RegExp.escape(value);
  return new RegExp(String.raw`(?<=^|[^\w.×]|\\x[\da-f]{2}|\\[nrt])${escaped}(?!\w|\.\d)`, 'u');
}
