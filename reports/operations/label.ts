import type { OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { shorten } from '../../core/visible-text.ts';

const maxLabelLength = 40;

/** Formats a short label for an operation of any workload: `write 5`, `read → 3`, `cas 2 → 5`. */
export function formatOperationLabel(
  { op, value }: OpEvent,
  complete: OpEvent | undefined,
): string {
  const input =
    op === 'cas' && Array.isArray(value) ? pair(value as readonly Json[]) : plain(value);
  const output = complete?.phase === 'ok' ? formatOutput(complete) : '';
  const hasNewOutput = output !== '' && output !== plain(value);
  return shorten(
    [op, input, ...(hasNewOutput ? ['→', output] : [])].filter(Boolean).join(' '),
    maxLabelLength,
  );
}

function pair([from = null, to = null]: readonly Json[]): string {
  return `${plain(from) || 'null'} → ${plain(to) || 'null'}`;
}

/** Formats the result. A read that found nothing shows `null`. */
function formatOutput({ op, value }: OpEvent): string {
  return value === null && op === 'read' ? 'null' : plain(value);
}

/**
 * Formats a value, or an empty string for `null`, such as a write's result or a read's argument.
 */
function plain(value: Json): string {
  if (value === null) return '';
  // Truncate before serializing, because a value may be megabytes long.
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 2 * maxLabelLength));
  return JSON.stringify(value).slice(0, 2 * maxLabelLength);
}
