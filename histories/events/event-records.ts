import type { Json } from '../../core/json.ts';
import { parseReason } from '../../core/history/reason.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { pairOfKey } from './keyed.ts';
import { type Lane, createLanes } from './lanes.ts';
import type { LooseEvent, LooseItem, NemesisLine } from './loose-event.ts';
import { type EventType, nonEventTypes } from '../mapping/conventions.ts';
import { formatValue } from '../mapping/mapping.ts';
import type { Invocation } from '../mapping/record-decoder.ts';
import { ProcessMap } from './process-map.ts';
import type { FilePass } from './file-pass.ts';
import type { HistoryRecord } from '../record.ts';

/** Converts one record to an event. Returns null for a record that is not an event. */
export type EventReader = (record: HistoryRecord) => LooseItem | null;

/**
 * Creates a function that converts each record of a file to an invocation or a completion. A
 * completion belongs to the invocation with the same id, or else of the same process; in a file
 * without either, it follows its invocation directly.
 */
export function createEventReader(pass: FilePass): EventReader {
  const { decoder, times, layout } = pass;
  const { get } = decoder;
  const isJepsen = layout.dialect === 'jepsen';
  const numberOperation = createOperationNumbering();
  const assignLane = layout.fields.id.length === 0 ? undefined : createIdPairing(pass);
  const invocations = new ProcessMap<Invocation>();

  return (record) => {
    const { fields, where } = record;
    const client = get.process(fields) ?? undefined;
    if (client === 'nemesis') return readNemesisLine(record, pass);
    const type = readType(record, pass);
    if (type === null) return null;
    const isInvocation = type === 'invoke';
    const named = assignLane?.(record, { id: get.id(fields), client, isInvocation }) ?? client;
    const process =
      named === undefined
        ? numberOperation(isInvocation, where)
        : pass.numberProcess(named, isInvocation, where);
    const decoded = decoder.decode(
      record,
      type,
      isInvocation ? undefined : invocations.get(process),
    );
    if (isInvocation) invocations.set(process, decoded);
    else invocations.delete(process);
    const { outcome } = decoded;
    const value = isInvocation ? decoded.input : decoded.output;
    const pair = fields.keyed === true ? expectPair(value, where) : undefined;
    const node = get.node(fields);
    const index = get.index(fields);
    const event: LooseEvent = {
      process,
      isNamed: typeof client === 'string',
      phase: outcome?.phase ?? 'invoke',
      op: decoded.op ?? (isInvocation ? 'txn' : undefined),
      key: pair === undefined ? decoded.key : pair.key,
      value: pair === undefined ? value : pair.value,
      timeNs: times.readTime('time', get.time(fields), where.line),
      dueNs: fields.due === undefined ? undefined : times.readTime('time', fields.due, where.line),
      reason: fields.reason === undefined ? undefined : parseReason(fields.reason),
      error: isJepsen && typeof fields.error === 'string' ? fields.error : outcome?.error,
      node: typeof node === 'string' ? node : undefined,
      isFinal: fields['final?'] === true || fields.final === true,
      index: typeof index === 'number' && index >= 0 ? index : undefined,
      where,
    };
    pass.onRecord?.(record, [event]);
    return event;
  };
}

function readType(record: HistoryRecord, pass: FilePass): EventType | null {
  const { fields, where } = record;
  const type = pass.decoder.readType(fields, where.line);
  if (type !== undefined) return type;
  const { get } = pass.decoder;
  const written = get.type(fields) ?? undefined;
  const parts = [get.process, get.operation, get.input].filter(
    (read) => read(fields) !== undefined,
  );
  const isSkipped =
    written === undefined
      ? parts.length < 2
      : nonEventTypes.has(formatValue(written).toLowerCase());
  if (isSkipped) {
    pass.skip(record);
    return null;
  }
  throw new BadInput(
    where,
    'a type, one of invoke, ok, fail and info (for other records, use --write-mapping)',
    written === undefined ? '' : formatValue(written),
  );
}

function readNemesisLine(
  { fields, where }: HistoryRecord,
  { decoder, times }: FilePass,
): NemesisLine | null {
  const f = decoder.get.operation(fields);
  if (typeof f !== 'string') return null;
  const index = decoder.get.index(fields);
  return {
    process: 'nemesis',
    f,
    value: decoder.get.input(fields) ?? null,
    timeNs: times.readTime('time', decoder.get.time(fields), where.line),
    index: typeof index === 'number' ? index : undefined,
    where,
    fault: fields.fault,
    faultPhase: fields['fault-phase'],
    faultId: fields['fault-id'],
  };
}

/** dtest's export marks a value that is a `[key value]` pair. */
function expectPair(value: Json, where: SourceLocation): NonNullable<ReturnType<typeof pairOfKey>> {
  const pair = pairOfKey(value);
  if (pair !== null) return pair;
  throw new BadInput(where, 'a [key value] pair', JSON.stringify(value));
}

interface Identified {
  readonly id: Json | undefined;
  readonly client: Json | undefined;
  readonly isInvocation: boolean;
}

/** Gives a completion the process of the invocation with the same id. */
function createIdPairing(pass: FilePass): (record: HistoryRecord, event: Identified) => Json {
  const acquireLane = createLanes(pass.onMissingClient);
  const open = new Map<string, Lane>();
  return (record, { id, client, isInvocation }) => {
    const name = formatValue(id);
    const lane = open.get(name);
    if (isInvocation && lane === undefined) {
      const acquired = acquireLane(client);
      open.set(name, acquired);
      return acquired.process;
    }
    if (isInvocation || lane === undefined) {
      const expected = isInvocation
        ? 'an id that no open call has'
        : 'an earlier call with the same id';
      throw new BadInput(record.where, expected, record.text);
    }
    open.delete(name);
    lane.release();
    return lane.process;
  };
}

/** Numbers the operations of a file without processes. */
function createOperationNumbering(): (isInvocation: boolean, where: SourceLocation) => number {
  let number = -1;
  let open = 0;
  return (isInvocation, where) => {
    if (isInvocation) {
      open++;
      return ++number;
    }
    if (open > 1) {
      throw new BadInput(
        where,
        `a field that says which of ${open} open operations completes here (use --write-mapping, or return a process or an id from the mapping)`,
        'a completion without one',
      );
    }
    open = 0;
    return number;
  };
}
