import type { ImpairmentCounts, Link } from '../../core/cluster/cluster.ts';
import type { FaultEvent } from '../../core/history/event.ts';
import {
  type FaultReport,
  type FaultSpan,
  decodeFaults,
  readFaultField,
} from '../../core/faults/fault-spans.ts';
import type { History } from '../../core/history/history.ts';
import { listFaultEvents } from '../../core/history/read-history.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type Tally, sumTallies } from '../../core/cluster/real-node.ts';

/** The period of one fault, from before its injection until shortly after it was healed. */
export interface FaultWindow {
  readonly faultId: number;
  readonly fault: string;
  /** The nodes that it made unavailable. */
  readonly targets: readonly NodeId[];
  readonly beginNs: number;
  /** When it became active. Absent if it never did. */
  readonly activeNs?: number;
  /** When healing began; absent if it never did. */
  readonly healNs?: number | undefined;
  readonly endNs: number;
  readonly variant?: string | undefined;
  /** Set for a stop of one node that belongs to the recovery check, and not to the plan. */
  readonly isCheck?: true;
  /** For a partition that waited for a failover: the node that took over, if any did. */
  readonly failover?: { readonly to: NodeId | null; readonly afterMs: number } | undefined;
  /** The error with which its injection failed, if it did. */
  readonly error?: string | undefined;
  /** The links that a partition cut. */
  readonly cut?: readonly Link[] | undefined;
  /** Whether a disk fault found data on the volume of any of its targets. */
  readonly hasData?: boolean | undefined;
  /** The number of messages that cut links dropped; null if the world cannot count them. */
  readonly dropped: number | null;
  /**
   * The numbers of messages that link impairments affected; null if the world cannot count them.
   */
  readonly impaired: ImpairmentCounts | null;
  /** The counters that the fault itself reported; null if it has none. */
  readonly tally: Tally | null;
  /** How many changes it made to stored data: bits, bytes or files. Absent if it reported no such count. */
  readonly changedFiles?: number | undefined;
  /** Whether it made the first of them only while it was healed, as a rollback to an earlier copy does. */
  readonly hasChangedFilesAtEnd?: boolean;
  /** Whether a custom fault ran commands on nodes, whose effects dtest cannot see. */
  readonly hasRunCommands?: boolean;
  /** Whether a custom fault reported its own effect, which dtest may have no other way to see. */
  readonly reportsEffect: boolean;
  /** How often an ambush in the simulator met the event that it waited for. */
  readonly struck?: number | undefined;
  /** The nodes on which an ambush acted. It has no `targets`, because it finds them as it runs. */
  readonly ambushedNodes?: readonly NodeId[] | undefined;
}

/** The effects of a fault outlast its healing: elections, retransmissions, reconnects. */
const aftermathNs = 1e9;

/** Lists the time span of each fault in a history. */
export function listFaultWindows(history: History): readonly FaultWindow[] {
  return decodeFaults(listFaultEvents(history)).map(createWindow);
}

function createWindow(span: FaultSpan): FaultWindow {
  const { faultId, name, targets, variant, cut, begin, active, heal, end, reports } = span;
  const both = [reports.active, reports.end];
  const tallies = both.map(({ tally }) => tally).filter((each) => each !== undefined);
  return {
    faultId,
    fault: name,
    targets,
    beginNs: begin.timeNs,
    ...(active === undefined ? {} : { activeNs: active.timeNs }),
    error: span.status === 'skipped' ? undefined : span.error,
    healNs: heal?.phase === 'heal' ? heal.timeNs : undefined,
    ...(span.isCheck && { isCheck: true }),
    variant,
    cut,
    hasData: reports.active.hasData,
    failover: reports.end.failover,
    endNs: end === undefined ? Infinity : end.timeNs + aftermathNs,
    dropped: droppedBetween(active, end),
    impaired: countImpairedBetween(active, end),
    tally: tallies.length === 0 ? null : sumTallies(tallies),
    changedFiles: countFileChanges(both),
    hasChangedFilesAtEnd:
      (countFileChanges([reports.active]) ?? 0) === 0 && (countFileChanges([reports.end]) ?? 0) > 0,
    hasRunCommands: listActions(both).includes('exec'),
    reportsEffect: reports.active.effect !== undefined,
    struck: reports.end.struck,
    ambushedNodes: reports.end.steps?.flatMap(({ node }) => node ?? []),
  };
}

function listActions(reports: readonly FaultReport[]): string[] {
  return reports.flatMap(({ actions = [] }) => actions.map(({ action }) => action));
}

function countFileChanges(reports: readonly FaultReport[]): number | undefined {
  const counts = reports
    .flatMap(({ tally, flipped }) => [
      flipped,
      tally?.damagedBytes,
      tally?.wipedFiles,
      tally?.fileChanges,
    ])
    .filter((count) => count !== undefined);
  if (counts.length > 0) return counts.reduce((sum, count) => sum + count);
  // The simulator does not count the files of a wipe.
  return listActions(reports).includes('wipe') ? 1 : undefined;
}

function droppedBetween(from: FaultEvent | undefined, to: FaultEvent | undefined): number | null {
  const [before, after] = [from, to].map((event) => event && readFaultField(event, 'dropped'));
  if (typeof before !== 'number' || typeof after !== 'number') return null;
  return Math.max(0, after - before);
}

function countImpairedBetween(
  from: FaultEvent | undefined,
  to: FaultEvent | undefined,
): ImpairmentCounts | null {
  const [before, after] = [from, to].map(
    (event) => event && (readFaultField(event, 'flawed') as ImpairmentCounts | undefined),
  );
  if (before == null || after == null) return null;
  const entries = Object.entries(after) as [keyof ImpairmentCounts, number][];
  return Object.fromEntries(entries.map(([what, count]) => [what, count - (before[what] ?? 0)]));
}

/** Returns whether a time lies within a fault window, inclusive. */
export function covers({ beginNs, endNs }: FaultWindow, timeNs: number): boolean {
  return timeNs >= beginNs && timeNs <= endNs;
}
