import type { Batches } from '../batches.ts';
import { freeArray } from './free-array.ts';
import { type Lane, createLanes } from './lanes.ts';
import { quote } from '../mapping/input-report.ts';
import { nameField } from '../mapping/layout.ts';
import { type Interval, OperationTable } from './operation-table.ts';
import { orderIntervals } from './order/intervals.ts';
import type { FilePass } from './file-pass.ts';
import type { HistoryRecord } from '../record.ts';
import { isNever } from '../mapping/times.ts';
import type { OpEvent } from '../../core/history/event.ts';

/** Times that all lie this close together are counters, not measurements. */
const minSpanNs = 1_000;
/** Larger than in `batches.ts`, whose limit concerns only objects that are created by literals. */
const batchSize = 512;

/**
 * Reads records that have a start and an end, as Porcupine's operations do, and yields their events in order.
 * They need no pairing.
 */
export function* readWholeOperations(
  records: Batches<HistoryRecord>,
  pass: FilePass,
): Generator<readonly OpEvent[]> {
  const file = records.peek(1)[0]?.where.file ?? '';
  const operations = new OperationTable();
  for (const batch of records.arrays())
    for (const record of batch) addOperation(operations, record, pass);
  const { notes } = pass.decoder.inputReport;
  const order = orderIntervals(operations, (isExact) => {
    notes.add(exactTies);
    if (!isExact) notes.add(looseTies);
  });
  const { startsNs } = operations;
  const originNs = startsNs[order[0] ?? 0] ?? 0;
  const isTimed = startsNs.some((startNs) => startNs - originNs >= minSpanNs);
  const acquireLane = createLanes(pass.onMissingClient);
  /** By operation, one more than the index of its lane; zero until it starts. */
  const laneNumbers = new Int32Array(operations.length);
  const lanes: { readonly lane: Lane; readonly process: number }[] = [];
  const assignLane = (operation: number): void => {
    const lane = acquireLane(operations.getProcess(operation));
    laneNumbers[operation] = lane.index + 1;
    if (lane.index < lanes.length) return;
    const where = { file, line: operations.getLine(operation) };
    lanes.push({ lane, process: pass.numberProcess(lane.process, true, where) });
  };
  const createBatch = (from: number): readonly OpEvent[] => {
    const to = Math.min(from + batchSize, order.length);
    const events = new Array<OpEvent>(to - from);
    for (let index = from; index < to; index++) {
      const operation = order[index] as number;
      const isStart = laneNumbers[operation] === 0;
      if (isStart) assignLane(operation);
      const { lane, process } = lanes[
        (laneNumbers[operation] as number) - 1
      ] as (typeof lanes)[number];
      if (!isStart) lane.release();
      const event = operations.takeEvent(operation, isStart, index, process);
      event.timeNs = isTimed ? Math.round(event.timeNs - originNs) : index;
      events[index - from] = event;
    }
    return events;
  };
  for (let from = 0; from < order.length; from += batchSize) yield createBatch(from);
  freeArray(order);
  freeArray(laneNumbers);
  operations.free();
}

const exactTies =
  'an operation that starts when the same client ends another is taken to follow it';
const looseTies =
  'the clock is too coarse to do that for all clients at once; some such operations count as concurrent, as in Porcupine';

function addOperation(operations: OperationTable, record: HistoryRecord, pass: FilePass): void {
  const { fields, where } = record;
  const { decoder } = pass;
  const { get } = decoder;
  const content =
    get.start(fields) ?? get.end(fields) ?? get.operation(fields) ?? get.input(fields);
  if ((content ?? null) === null || get.process(fields) === 'nemesis') {
    pass.skip(record);
    return;
  }
  const { startNs, endNs: returnNs } = readInterval(record, pass);
  // An operation that failed had no effect, even if its end was not recorded.
  const endNs = returnNs ?? (decoder.outcomeFields.hasFailed(fields) ? startNs : undefined);
  const decoded = decoder.decode(record, endNs === undefined ? 'pending' : 'whole');
  const node = get.node(fields);
  const nodeName = typeof node === 'string' ? node : undefined;
  operations.add(decoded, { startNs, endNs }, where.line, nodeName);
  if (pass.onRecord !== undefined) {
    const process = pass.numberProcess(decoded.process ?? 0, true, where);
    const { key, input, output, outcome } = decoded;
    const { phase = 'invoke', error } = outcome ?? {};
    const common = { process, op: decoded.op ?? 'txn', key };
    const start = { ...common, phase: 'invoke', value: input, timeNs: startNs } as const;
    const end = { ...common, phase, value: output, timeNs: endNs, error } as const;
    pass.onRecord(record, endNs === undefined ? [start] : [start, end]);
  }
}

function readInterval(
  { fields, where: { line } }: HistoryRecord,
  { decoder: { get, inputReport }, times, layout }: FilePass,
): Interval {
  const start = get.start(fields);
  const end = get.end(fields);
  const duration = get.duration(fields);
  const durationNs = isNever(duration) ? undefined : times.readDuration(duration, line);
  let startNs = times.readTime('start', start, line);
  let endNs = isNever(end) ? undefined : times.readTime('end', end, line);
  if (durationNs !== undefined && endNs !== undefined) startNs ??= endNs - durationNs;
  if (durationNs !== undefined && startNs !== undefined) endNs ??= startNs + durationNs;
  if (startNs === undefined) {
    inputReport.report(`time ${nameField(layout, 'start')}`, {
      field: nameField(layout, 'start'),
      line,
      problem: 'this operation has no start time',
    });
    return { startNs: 0, endNs: undefined };
  }
  if (endNs === undefined || endNs >= startNs) return { startNs, endNs };
  // A return that never came may be negative, or the zero value of a number or of Go's time.Time.
  if (!(Number(end) <= 0) && !(typeof end === 'string' && end.startsWith('0001-01-01'))) {
    const field = nameField(layout, 'end');
    inputReport.report('negative duration', {
      field,
      line,
      problem: `this operation ends (${quote(field)}: ${quote(end)}) before it starts (${quote(start)})`,
    });
  }
  return { startNs, endNs: undefined };
}
