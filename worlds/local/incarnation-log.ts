import type { Incarnation, NodeExit } from '../../core/cluster/incarnation.ts';
import {
  IncarnationStart,
  type StartKind,
  getNextStartKind,
} from '../../core/cluster/incarnation-start.ts';

/** Records when the processes of one node start and end. Times are those of `performance.now()`. */
export interface IncarnationLog {
  /** Returns the kind of the node's next start. */
  getNextKind(): StartKind;
  recordStart(kind: StartKind): IncarnationRecord;
  readonly recordWipe: () => void;
  readonly getStart: () => IncarnationStart | undefined;
  list(): Promise<readonly Incarnation[]>;
}

export interface IncarnationRecord {
  readonly start: IncarnationStart;
  readonly startedMs: number;
  /** Set when the process has ended. */
  endedMs?: number;
  /** Set if dtest did not stop the process. It is a promise because the log has to be read first. */
  exit?: Promise<NodeExit>;
  /** Set instead if dtest had asked it to stop. */
  exitAfterStop?: Promise<NodeExit>;
}

/** Creates a log of the starts and exits of one node's processes. */
export function createIncarnationLog(): IncarnationLog {
  const records: IncarnationRecord[] = [];
  /** The number of starts before the last wipe. */
  let wipedAt: number | undefined;
  return {
    getNextKind: () => getNextStartKind(records, wipedAt),
    recordStart(kind) {
      const record = { start: new IncarnationStart(kind), startedMs: performance.now() };
      records.push(record);
      return record;
    },
    recordWipe() {
      wipedAt = records.length;
    },
    getStart: () => records.at(-1)?.start,
    async list() {
      const exits = await Promise.all(
        records.map(async ({ exit, exitAfterStop }) => ({
          ...(exit && { exit: await exit }),
          ...(exitAfterStop && { exitAfterStop: await exitAfterStop }),
        })),
      );
      const nowMs = performance.now();
      return exits.map((exit, at) => {
        const { start, startedMs = nowMs, endedMs } = records[at] ?? {};
        const respondedMs = start?.respondedMs;
        return {
          startedAgoMs: nowMs - startedMs,
          ...(respondedMs === undefined ? {} : { respondedAgoMs: nowMs - respondedMs }),
          ...(endedMs === undefined ? {} : { endedAgoMs: nowMs - endedMs }),
          ...exit,
        };
      });
    },
  };
}
