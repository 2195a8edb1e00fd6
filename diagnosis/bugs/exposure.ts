// Finds out when a run first had each class of faults. A class that is missed here makes a known bug look
// new, whereas one that is counted without cause lets a known bug cover a run in which it cannot occur.
import type { NodeLog } from '../../checkers/log-patterns.ts';
import { eventVariants } from '../../core/faults/ambush.ts';
import { listDeclaredClasses } from '../../core/faults/fault-action.ts';
import {
  type Exposure,
  type FaultClass,
  type LoggedLine,
  faultClasses,
} from '../../core/faults/fault-class.ts';
import { type FaultSpan, listFaultSpans } from '../../core/faults/fault-spans.ts';
import type { TimedEvent } from '../../core/run/timeline.ts';
import type { CauseViolation } from '../../core/verdict/cause.ts';
import {
  isDamage,
  isEnd,
  isFailedCall,
  listTimedEvents,
  resolutionNs,
} from '../links/incidents.ts';
import type { Records } from '../scene.ts';
import { isWrongResult } from './identity.ts';

type Occurrence = readonly [FaultClass, timeNs: number];

/** The restarts of the final check count like those of faults. */
export function findExposure({
  history,
  nemeses,
  timeline = [],
}: Pick<Records, 'history' | 'nemeses' | 'timeline'>): Exposure['sinceNs'] {
  const spans = listFaultSpans(history).filter(({ status }) => status !== 'skipped');
  const declared = spans.flatMap((span) => listOccurrences(span, nemeses));
  const events = listTimedEvents(timeline);
  // The machine of a program records what a fault has really done to its process and its files.
  const occurrences =
    events.length === 0
      ? declared
      : [...declared.filter(([name]) => name === 'cut-or-pause'), ...events.flatMap(classifyEvent)];
  // The last entry of a class wins, so the earliest must come last.
  return Object.fromEntries(occurrences.sort(([, one], [, other]) => other - one));
}

function listOccurrences(span: FaultSpan, nemeses: Records['nemeses']): Occurrence[] {
  const { name, variant = '', begin, active = begin, cut = [], reports } = span;
  const { steps, running = [] } = reports.end;
  // An ambush on events draws its moves, and may wait in vain for any of them.
  if (steps !== undefined && eventVariants.some((each) => each === variant)) {
    return steps
      .filter(({ action }) => action !== 'kill' && action !== 'power')
      .map(({ afterMs }) => ['cut-or-pause', active.timeNs + 1e6 * afterMs]);
  }
  const classes = [
    ...listDeclaredClasses(nemeses?.get(name) ?? {}, variant),
    ...(cut.length > 0 ? (['cut-or-pause'] as const) : []),
    ...(running.length > 0 ? (['restart'] as const) : []),
  ];
  return classes.map((each) => [each, begin.timeNs]);
}

function classifyEvent(event: TimedEvent): Occurrence[] {
  if (isEnd(event)) return [['restart', event.timeNs]];
  return isDamage(event) || isFailedCall(event) ? [['lost-writes', event.timeNs]] : [];
}

/** Lists the classes that had occurred by a time. Without a time, that is all of the run's. */
export function listClassesBefore({ sinceNs }: Exposure, atNs?: number | null): FaultClass[] {
  return faultClasses.filter((each) => (sinceNs[each] ?? NaN) <= (atNs ?? Infinity));
}

/** Finds those of the texts that some line of the logs contains. `readTimeNs` returns the time of a line on the run's clock. */
export function findLoggedLines(
  texts: readonly string[],
  logs: Iterable<NodeLog>,
  readTimeNs: (line: string) => number | undefined,
): LoggedLine[] {
  if (texts.length === 0) return [];
  const firstNs = new Map<string, number>();
  for (const { lines } of logs) {
    for (const line of lines) {
      for (const text of texts.filter((each) => line.includes(each)))
        firstNs.set(text, Math.min(firstNs.get(text) ?? Infinity, readTimeNs(line) ?? -Infinity));
    }
  }
  return [...firstNs].map(([text, atNs]) => ({ text, ...(Number.isFinite(atNs) && { atNs }) }));
}

/**
 * Lists the lines that count for a failure. A bug that occurs after a wrong result has not caused it. The
 * time of any other failure is only when it began or was noticed, so every line of the run counts then.
 */
export function listLinesOf(
  lines: readonly LoggedLine[],
  violation: CauseViolation | undefined,
): string[] {
  const untilNs = (violation && isWrongResult(violation) ? violation.atNs : null) ?? Infinity;
  return lines
    .filter(({ atNs = -Infinity }) => atNs <= untilNs + resolutionNs)
    .map(({ text }) => text);
}
