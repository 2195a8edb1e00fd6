import {
  type FaultEvent,
  type HistoryEvent,
  type OpEvent,
  isFaultEvent,
} from '../../core/history/event.ts';
import { toRawNumber } from '../../core/exact-json.ts';
import type { Json } from '../../core/json.ts';
import { formatEdn, formatKeyword } from './edn/print.ts';

/** Writes one event as one line, without the line break. */
export type EventWriter = (event: HistoryEvent) => string;

/**
 * Formats a line of Jepsen's `history.edn`. A key and its value form a pair, as in
 * `jepsen.independent`, marked with `:keyed true` because a value may be a pair too. Faults become
 * the nemesis `:info` operations `:start-x` and `:stop-x`, with dtest's fault fields added.
 */
export const ednLine: EventWriter = (event) =>
  isFaultEvent(event) ? formatEdnFault(event) : formatEdnOperation(event);

/** Formats the same event as JSON, with the key in a separate field. */
export const jsonLine: EventWriter = (event) =>
  JSON.stringify(isFaultEvent(event) ? toJsonFault(event) : toJsonOperation(event), markDoubles);

/** Without an exponent, a large double would be read back as an exact integer. */
function markDoubles(_name: string, value: unknown): unknown {
  const isLarge =
    typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value);
  return isLarge ? toRawNumber(value.toExponential()) : value;
}

/** The writers, by `--export` format name. */
export const writers: Readonly<Record<string, EventWriter>> = { edn: ednLine, jsonl: jsonLine };

function formatEdnOperation(event: OpEvent): string {
  const { index, timeNs, phase, process, op, key, value, reason, error, node, dueNs } = event;
  const own = formatEdnValue(op, value);
  return (
    [
      `{:index ${index}, :time ${timeNs}, :type :${phase}, :process ${process}`,
      `:f ${formatKeyword(op)}`,
      `:value ${key === undefined ? own : `[${formatEdn(key)} ${own}]`}`,
      ...(key === undefined ? [] : [':keyed true']),
      ...(reason === undefined ? [] : [`:reason ${formatKeyword(reason)}`]),
      ...(error === undefined ? [] : [`:error ${formatEdn(error)}`]),
      ...(node === undefined ? [] : [`:node ${formatEdn(node)}`]),
      ...(dueNs === undefined ? [] : [`:due ${dueNs}`]),
      ...(event.final === true ? [':final? true'] : []),
    ].join(', ') + '}'
  );
}

/** Elle expects the kind of a micro-operation to be a keyword. */
function formatEdnValue(op: string, value: Json): string {
  if (op !== 'txn' || !Array.isArray(value)) return formatEdn(value);
  const parts = (value as readonly Json[]).map((part) => {
    if (!Array.isArray(part)) return formatEdn(part);
    const [kind, ...rest] = part as readonly Json[];
    if (typeof kind !== 'string') return formatEdn(part);
    return `[${[formatKeyword(kind), ...rest.map(formatEdn)].join(' ')}]`;
  });
  return `[${parts.join(' ')}]`;
}

function formatEdnFault(event: FaultEvent): string {
  const { index, timeNs, phase, fault, faultId, value } = event;
  return [
    `{:index ${index}, :time ${timeNs}, :type :info, :process :nemesis`,
    `:f ${formatKeyword(nameNemesisOperation(event))}`,
    `:value ${formatEdn(value)}`,
    `:fault ${formatEdn(fault)}`,
    `:fault-phase :${phase}`,
    `:fault-id ${faultId}}`,
  ].join(', ');
}

function toJsonOperation(event: OpEvent): Readonly<Record<string, Json | undefined>> {
  const { index, process, key, value, reason, error, node } = event;
  return {
    index,
    time: event.timeNs,
    type: event.phase,
    process,
    f: event.op,
    key,
    value,
    reason,
    error,
    node,
    due: event.dueNs,
    'final?': event.final,
  };
}

function toJsonFault(event: FaultEvent): Readonly<Record<string, Json>> {
  const { index, timeNs, phase, fault, faultId, value } = event;
  return {
    index,
    time: timeNs,
    type: 'info',
    process: 'nemesis',
    f: nameNemesisOperation(event),
    value,
    fault,
    'fault-phase': phase,
    'fault-id': faultId,
  };
}

function nameNemesisOperation({ phase, fault }: FaultEvent): string {
  return `${phase === 'heal' || phase === 'end' ? 'stop' : 'start'}-${fault}`;
}
