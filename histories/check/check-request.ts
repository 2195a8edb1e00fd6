import type { Unrecognized } from '../mapping/input-report.ts';
import { isTimeout } from '../../checkers/work.ts';
import type { CheckContext } from '../../core/verdict/checker.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import type { Ambiguity } from '../mapping/ambiguity.ts';
import type { Layout } from '../mapping/layout.ts';
import { count } from '../../reports/format.ts';
import type { CheckerSelection, ChosenChecker } from './choose-checker.ts';
import type { VisitResult, VisitOptions } from './event-visit.ts';
import type { ReadListeners, OpenedHistory } from './opened-history.ts';
import { readNodeLogs } from './run-logs.ts';
import type { OperationCounts } from './witness.ts';

/** The progress of checking one file. */
export interface CheckStep {
  readonly phase: 'reading' | 'judging';
  readonly file: string;
  /** The completed fraction of this phase, from 0 to 1. */
  readonly share: number;
  /** The number of events read so far. */
  readonly events: number;
  /** The number of operations among these events. */
  readonly operations?: number;
}

export interface CheckRequest {
  readonly selection: CheckerSelection;
  /** Limits on steps, memory, threads and time. */
  readonly budget: CheckContext;
  /** Whether to check while reading, if the checker supports that. */
  readonly stream: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (step: CheckStep) => void;
  /** Called if the history does not fit into memory. */
  readonly onFull?: (() => void) | undefined;
  /** Called with the checker's verdict before anything reads its evidence. */
  readonly onVerdict?: ((verdict: Verdict) => void) | undefined;
  /** Whether a history that is not linearizable is reported without finding the evidence. */
  readonly omitsEvidence?: boolean;
}

export interface CheckOutcome {
  readonly chosen: ChosenChecker | null;
  readonly verdict: Verdict;
  /** The number of client invocations. */
  readonly operations: number;
  /** Present if a checker ran. */
  readonly counts?: OperationCounts;
  readonly notes: readonly string[];
  /** Present if the checker decided, even if the history proves too little for `valid`. */
  readonly basis?: VerdictBasis | undefined;
  /** Whether the signal or a lack of memory stopped it before a checker ran. */
  readonly isIncomplete?: boolean;
}

/** What a checker's verdict rests on. */
export interface VerdictBasis {
  readonly isViolated: boolean;
  /** The questions that the reader left open. */
  readonly ambiguities: readonly Ambiguity[];
  readonly layout: Layout | undefined;
  readonly isStreamed: boolean;
  /** All events, or the first ones of a stream. */
  readonly events: () => Iterable<HistoryEvent>;
}

/** The notes and problems that were reported while a history was read. */
export interface ReadDiagnostics extends ReadListeners {
  readonly onDoubt: (doubt: string) => void;
  readonly notes: readonly string[];
  readonly doubts: readonly string[];
  readonly unrecognized: readonly Unrecognized[];
  readonly ambiguities: readonly Ambiguity[];
  readonly getLayout: () => Layout | undefined;
  readonly hasMissingClient: () => boolean;
}

/** Creates the listeners that collect the notes and problems reported while a history is read. */
export function collectDiagnostics(): ReadDiagnostics {
  const notes: string[] = [];
  const doubts: string[] = [];
  const unrecognized: Unrecognized[] = [];
  const ambiguities: Ambiguity[] = [];
  let layout: Layout | undefined;
  let hasMissingClient = false;
  return {
    notes,
    doubts,
    unrecognized,
    ambiguities,
    getLayout: () => layout,
    hasMissingClient: () => hasMissingClient,
    onAmbiguity: (ambiguity) => void ambiguities.push(ambiguity),
    onLayout: (inferred) => void (layout = inferred),
    onMissingClient: () => void (hasMissingClient = true),
    onUnrecognized: (problem) => void unrecognized.push(problem),
    onNote: (note) => void notes.push(note),
    onDoubt: (doubt) => void doubts.push(doubt),
  };
}

/** Returns undefined if the checker did not decide. */
export function describeBasis(
  { valid }: Verdict,
  { ambiguities, getLayout }: ReadDiagnostics,
  source: Pick<VerdictBasis, 'events' | 'isStreamed'>,
): VerdictBasis | undefined {
  if (valid === 'unknown') return undefined;
  return { isViolated: valid === 'invalid', ambiguities, layout: getLayout(), ...source };
}

/** Returns a history's name and format, with a lazy reader of the node logs beside it. */
export function describeSource({ name, format }: OpenedHistory) {
  return { name, format, more: { logs: () => readNodeLogs(name) } };
}

/** Creates the options with which `visitEvents` reports reading progress and can be aborted. */
export function createReadWatch(
  { name, bytes, bytesRead }: OpenedHistory,
  { signal, onProgress }: Pick<CheckRequest, 'signal' | 'onProgress'>,
): VisitOptions {
  return {
    signal,
    onEvents: (events, operations) =>
      onProgress({
        phase: 'reading',
        file: name,
        share: bytes === 0 ? 1 : bytesRead() / bytes,
        events,
        operations,
      }),
  };
}

/** Creates an `unknown` verdict with this summary. */
export function unknown(summary: string, checker = 'check'): Verdict {
  return { checker, valid: 'unknown', summary };
}

export const emptyHistoryVerdict: Verdict = unknown(
  'the history has no operations, so there was nothing to check',
);

/** Describes why and where reading stopped. */
export function describeReadStop(
  { stopped, count: events }: VisitResult,
  request: CheckRequest,
): string {
  const why =
    stopped === 'because memory was full'
      ? 'stopped because the memory that Node.js may use was full (NODE_OPTIONS=--max-old-space-size=MB raises the limit)'
      : describeStop(request.signal, request.budget);
  return `${why} at event ${count(events)}`;
}

/** Describes why a check was aborted: `stopped`, with the time limit if that was the cause. */
export function describeStop(signal: AbortSignal, { timeoutMs }: CheckContext): string {
  if (timeoutMs === undefined || !isTimeout(signal)) return 'stopped';
  return `stopped because the time limit of ${timeoutMs} ms ran out`;
}
