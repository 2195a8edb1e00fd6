import { hasUsableTimes, getEventTime } from '../../checkers/event-times.ts';
import { formatInstant } from '../../core/time/format-instant.ts';
import type { Operation } from '../../core/history/history.ts';
import { duration, plural } from '../../reports/format.ts';
import { formatOperationLabel } from '../../reports/operations/label.ts';
import { textTable } from '../../reports/text-table.ts';

/** The shrunk history file has the remaining operations. */
const maxRows = 30;

/** Formats a table of operations in invocation order. */
export function formatOperationsTable(operations: readonly Operation[]): readonly string[] {
  const isTimed = hasUsableTimes(operations);
  const rows = operations.slice(0, maxRows).map(({ invoke, complete }) => {
    const from = getEventTime(invoke, isTimed);
    const to = complete === undefined ? null : getEventTime(complete, isTimed);
    return [
      `  ${formatOperationLabel(invoke, complete)}`,
      [`${invoke.process}`, ...(invoke.node === undefined ? [] : [invoke.node])].join(' on '),
      isTimed ? formatInstant(from) : `event ${from}`,
      to === null ? 'no return' : isTimed ? duration((to - from) / 1e6) : `to event ${to}`,
      complete?.phase ?? 'info',
    ];
  });
  const columns = [
    { title: '  operation' },
    { title: 'process' },
    { title: 'called', right: true },
    { title: 'lasted', right: true },
    { title: 'outcome' },
  ];
  const hidden = operations.length - maxRows;
  return [
    textTable(columns, rows),
    ...(hidden > 0 ? [`  and ${plural(hidden, 'more operation')}`] : []),
  ];
}
