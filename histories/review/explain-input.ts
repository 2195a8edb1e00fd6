import type { LooseEvent, EventSummary } from '../events/loose-event.ts';
import { type Field, type Layout, readPath } from '../mapping/layout.ts';
import { type Role, roles } from '../mapping/mapping.ts';
import { OutOfOrder } from '../events/order/order-watch.ts';
import type { HistoryRecord } from '../record.ts';
import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { JsonObject } from '../../core/json.ts';
import { messageOf } from '../../core/failure.ts';
import { findAdvice } from './advice.ts';
import { isInputError } from '../check/input-errors.ts';
import { collectDiagnostics } from '../check/check-request.ts';
import type { OpenedHistory } from '../check/opened-history.ts';
import { type PublishedProblem, publishProblem } from '../check/unrecognized.ts';

export type ExplainedEvent = Pick<OpEvent, 'process' | 'phase' | 'value'> &
  Pick<LooseEvent, 'op' | 'key' | 'timeNs' | 'error'>;

/** How dtest understood one file (docs/schema/check-input.json). */
export interface ExplainedInput {
  readonly file: string;
  readonly format: string;
  /** Null for a format without a mapping. */
  readonly shape: Layout['shape'] | null;
  readonly fields: readonly { role: Role; field: string; source: Field['source'] }[];
  /** The first records, each with the events that it became. */
  readonly records: readonly {
    line: number;
    record: JsonObject;
    events: readonly ExplainedEvent[];
  }[];
  /** The first events as the checkers receive them: ordered, renamed, and with keys split off. */
  readonly events: readonly ExplainedEvent[];
  readonly notes: readonly string[];
  readonly unrecognized: readonly PublishedProblem[];
  /** Why reading stopped before the end of the file, or null. */
  readonly error: string | null;
}

const maxRecords = 8;

/**
 * Describes how the contents of a history file are interpreted, without checking it. Reads the
 * whole file, because a field may first appear at its end.
 */
export function explainInput(history: OpenedHistory): ExplainedInput {
  try {
    return explainHistory(history);
  } catch (error) {
    if (!(error instanceof OutOfOrder)) throw error;
    return explainHistory(history.arranged());
  }
}

function explainHistory(history: OpenedHistory): ExplainedInput {
  const diagnostics = collectDiagnostics();
  const records: ExplainedInput['records'][number][] = [];
  const events: ExplainedEvent[] = [];
  const onRecord = ({ fields, where }: HistoryRecord, made: readonly EventSummary[]): void => {
    if (records.length === maxRecords) return;
    records.push({ line: where.line, record: fields, events: made.map(pickEvent) });
  };
  let error: string | null = null;
  try {
    for (const event of history.events({ ...diagnostics, onRecord })) {
      if (events.length === maxRecords || isFaultEvent(event)) continue;
      // In a history without times, the index stands in for the time.
      events.push({
        ...pickEvent(event),
        timeNs: event.timeNs === event.index ? undefined : event.timeNs,
      });
    }
  } catch (thrown) {
    if (!isInputError(thrown)) throw thrown;
    error = messageOf(thrown);
  }
  const needsAdvice =
    diagnostics.unrecognized.length > 0 && history.flags.mappingFunction === undefined;
  const options = needsAdvice ? [findAdvice(history).join(' ')] : [];
  const layout = diagnostics.getLayout();
  const questions = diagnostics.ambiguities
    .filter(({ kind }) => kind !== 'unlikely')
    .map(({ question }) => question);
  // A standard field has its role even if the file does not use it.
  const isPresent = ({ source, segments }: Field): boolean =>
    source !== 'standard' || records.some(({ record }) => readPath(record, segments) !== undefined);
  const fields = roles.flatMap((role) =>
    (layout?.fields[role] ?? [])
      .filter(isPresent)
      .map(({ path, source }) => ({ role, field: path, source })),
  );
  return {
    file: history.name,
    format: history.format,
    shape: layout?.shape ?? null,
    fields,
    records,
    events,
    notes: [...diagnostics.notes, ...diagnostics.doubts, ...questions],
    unrecognized: diagnostics.unrecognized.map((problem) => publishProblem(problem, options)),
    error,
  };
}

function pickEvent({
  process,
  phase,
  op,
  key,
  value,
  timeNs,
  error,
}: EventSummary): ExplainedEvent {
  return { process, phase, op, key, value, timeNs, error };
}
