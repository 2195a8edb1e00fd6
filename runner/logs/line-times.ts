// Finds out when a node printed a line of its log, and in which process, so that a fault can explain
// only what came after it. The timestamps of programs have too many formats and clocks for that.

import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Circumstances, Occurrence, ProcessFailure } from '../findings/observation.ts';
import type { IncarnationSpan } from '../verdict/incarnation-spans.ts';
import { normalizeLine } from './uncaught-exceptions.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

/** What a real node had logged when a fault was about to begin or to be healed. */
export interface LogSample {
  readonly node: NodeId;
  readonly faultId: number;
  readonly phase: 'begin' | 'heal';
  /** Whether all of its log could be read, so that a line which is missing came later. */
  readonly isWhole: boolean;
  /** How often it had printed each line that may become a finding, by `normalizeLine`. */
  readonly counts: ReadonlyMap<string, number>;
}

/** What dtest recorded beside the logs. Without it, a line may be from any time. */
export interface LogRecords {
  readonly incarnations?: readonly IncarnationSpan[] | undefined;
  readonly logSamples?: readonly LogSample[] | undefined;
}

/** When a line was printed, and by which process. */
export interface LineOrigin extends Occurrence {
  /** If several processes may have printed the line, this is the last of them. */
  readonly incarnation: IncarnationSpan | undefined;
  /** A call of that process that a fault had made fail by then. */
  readonly failedCall?: string | undefined;
}

/** States these facts about a failure that a line reports. */
export function describeOrigin({
  incarnation,
  ...origin
}: LineOrigin): Pick<ProcessFailure, keyof Occurrence | 'startNs' | 'failedCall' | 'gaps'> {
  return { ...origin, startNs: incarnation?.startNs, gaps: incarnation?.gaps };
}

/** Creates a function that takes the index of a line in the log of a node. */
export function createLineLocator(
  { node, lines }: { readonly node: NodeId; readonly lines: readonly string[] },
  context: Circumstances & LogRecords,
): (at: number) => LineOrigin {
  const incarnations = (context.incarnations ?? []).filter((each) => each.node === node);
  const isLabeled = getNodeKind(context.plan) === 'program';
  let notes: readonly Note[] | undefined;
  return (at) =>
    (isLabeled
      ? locateByLabel(at, lines, (notes ??= listNotes(lines)), incarnations)
      : undefined) ?? locateBySamples({ node, lines, at }, incarnations, context);
}

/** The simulator labels each line with the time, and adds notes of its own. */
const timeLabel = /^(-?\d+\.\d{6}) \| /;
const processNote = /^-?[\d.]+ \| \[dtest\] (?:started|injected error: (.+))$/;

/** Returns a line as the program printed it. */
export function removeTimeLabel(line: string): string {
  return line.replace(timeLabel, '');
}

/** Whether a line of the simulator says that a process has started, or that one of its calls has failed. */
export function isProcessNote(line: string): boolean {
  return processNote.test(line);
}

interface Note {
  readonly at: number;
  readonly labelNs: number;
  /** Undefined for the start of a process. */
  readonly failedCall: string | undefined;
}

function listNotes(lines: readonly string[]): Note[] {
  return lines.flatMap((line, at) => {
    const match = processNote.exec(line);
    return match === null ? [] : { at, labelNs: readLabelNs(line) ?? 0, failedCall: match[1] };
  });
}

/** Returns the time of a line of the simulator. */
export function readLabelNs(line: string): number | undefined {
  const seconds = timeLabel.exec(line)?.[1];
  return seconds === undefined ? undefined : Math.round(Number(seconds) * 1e9);
}

function locateByLabel(
  at: number,
  lines: readonly string[],
  notes: readonly Note[],
  incarnations: readonly IncarnationSpan[],
): LineOrigin | undefined {
  const labelNs = readLabelNs(lines[at] ?? '');
  if (labelNs === undefined) return undefined;
  // Computation takes no virtual time, so within one instant only the position shows the order.
  const earlier = notes.filter(
    (note) => note.labelNs < labelNs || (note.labelNs === labelNs && note.at < at),
  );
  const starts = earlier.filter(({ failedCall }) => failedCall === undefined);
  const incarnation = incarnations[starts.length - 1];
  // Until a log is saved, its labels are not on the run's clock.
  const offsetNs =
    incarnation === undefined ? 0 : incarnation.startNs - (starts.at(-1)?.labelNs ?? 0);
  const timeNs = labelNs + offsetNs;
  return {
    earliestNs: timeNs,
    latestNs: timeNs,
    incarnation,
    failedCall: earlier.at(-1)?.failedCall,
  };
}

/** A line was printed after the last sample that lacks it, and before the first one that has it. */
function locateBySamples(
  { node, lines, at }: { node: NodeId; lines: readonly string[]; at: number },
  incarnations: readonly IncarnationSpan[],
  { windows, logSamples = [] }: Circumstances & LogRecords,
): LineOrigin {
  const samples = logSamples.filter((sample) => sample.node === node);
  const text = normalizeLine(lines[at] ?? '');
  const earlierCount =
    samples.length === 0
      ? 0
      : lines.slice(0, at).filter((line) => normalizeLine(line) === text).length;
  let earliestNs = -Infinity;
  let latestNs = Infinity;
  for (const { faultId, phase, isWhole, counts } of samples) {
    const window = windows.find((each) => each.faultId === faultId);
    const timeNs = phase === 'begin' ? window?.beginNs : window?.healNs;
    if (timeNs === undefined) continue;
    if ((counts.get(text) ?? 0) > earlierCount) {
      latestNs = timeNs - 1;
      break;
    }
    if (isWhole) earliestNs = timeNs;
  }
  const incarnation = incarnations.findLast(({ startNs }) => startNs <= latestNs);
  return { earliestNs, latestNs, incarnation };
}
