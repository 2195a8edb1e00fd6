/** What a simulated machine or its program has done. */
export const machineEventKinds = [
  'start',
  'exit',
  'kill',
  'power',
  'damage',
  'machine',
  'stack',
  'log',
  'close',
  'file',
  'write',
  'read',
  'sync',
] as const;

export type MachineEventKind = (typeof machineEventKinds)[number];

export const timelineKinds = [
  'violation',
  'omitted',
  'fault',
  'status',
  'invoke',
  'ok',
  'fail',
  'info',
  'send',
  'lost',
  'held',
  'part',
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

/** One line of `timeline.log`. Its texts are masked, and have no control characters. */
export interface TimelineEvent {
  /** On the run's clock. Null for a log line without a time. */
  readonly timeNs: number | null;
  /** `-` if it concerns no single node. */
  readonly node: string;
  readonly kind: (typeof timelineKinds)[number];
  /** Shared by the events of one message (`m12`) or of one client (`p3`). */
  readonly id?: string | undefined;
  /** What dtest has seen. That of a message begins with `to` or `from` and the other node. */
  readonly text: string;
  /** The data of the system under test: a log line, an operation, or an excerpt of bytes. */
  readonly output?: string | undefined;
}
