import { type HistoryEvent, type Key, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import { type ValueList, decodeValue, encodeValue } from './value-codes.ts';

/** Events with random access, such as an array or an `EventTable`. */
export interface EventList extends Iterable<HistoryEvent> {
  readonly length: number;
  at(place: number): HistoryEvent | undefined;
}

/** The fields that many events have in common. */
type SharedFields = {
  readonly [Name in 'phase' | 'op' | 'reason' | 'error' | 'node' | 'final']: OpEvent[Name];
};

/** The places of an event's integers in its row. `shared` is an index of shared fields. */
const column = { shared: 0, process: 1, key: 2, value: 3 } as const;
const rowLength = 4;
const blockBits = 13;
const rowsPerBlock = 1 << blockBits;

/** Limits the search for equal shared fields among those of one operation. */
const maxSharedPerOp = 64;

interface Block {
  readonly timesNs: Float64Array;
  readonly rows: Int32Array;
  readonly values: ValueList;
  /** The events that do not fit a row. Their `shared` is the bitwise complement of their index here. */
  readonly objects: HistoryEvent[];
}

/**
 * Holds a long history in a quarter of the memory that objects would need, most of it outside the
 * garbage-collected heap. Each access creates a new object, as reading a file again would.
 */
export class EventTable implements EventList {
  length = 0;
  private readonly blocks: Block[] = [];
  private readonly shared: SharedFields[] = [];
  private readonly sharedByOp = new Map<string, number[]>();

  push(event: HistoryEvent): void {
    const place = this.length++;
    const slot = place & (rowsPerBlock - 1);
    if (slot === 0) this.blocks.push(createBlock());
    const { timesNs, rows, values, objects } = this.blocks[place >> blockBits] as Block;
    const row = slot * rowLength;
    if (isFaultEvent(event) || !fitsRow(event, place)) {
      rows[row + column.shared] = ~(objects.push(event) - 1);
      return;
    }
    timesNs[slot] = event.timeNs;
    rows[row + column.shared] = this.share(event);
    rows[row + column.process] = encodeValue(event.process, values);
    rows[row + column.key] = encodeValue(event.key, values);
    rows[row + column.value] = encodeValue(event.value, values);
  }

  /** Returns undefined if there is no such event. Unlike in an array, a place cannot be negative. */
  at(place: number): HistoryEvent | undefined {
    if (place >= this.length) return undefined;
    const index = place | 0;
    const slot = index & (rowsPerBlock - 1);
    const { timesNs, rows, values, objects } = this.blocks[index >> blockBits] as Block;
    const row = slot * rowLength;
    const entry = rows[row + column.shared] as number;
    if (entry < 0) return objects[~entry];
    const { phase, op, reason, error, node, final } = this.shared[entry] as SharedFields;
    const timeNs = timesNs[slot] as number;
    const process = decodeValue(rows[row + column.process] as number, values) as number;
    const key = decodeValue(rows[row + column.key] as number, values) as Key | undefined;
    const value = decodeValue(rows[row + column.value] as number, values) as Json;
    const event: { -readonly [Name in keyof OpEvent]: OpEvent[Name] } =
      key === undefined
        ? { index, timeNs, process, phase, op, value }
        : { index, timeNs, process, phase, op, value, key };
    if (reason !== undefined) event.reason = reason;
    if (error !== undefined) event.error = error;
    if (node !== undefined) event.node = node;
    if (final !== undefined) event.final = final;
    return event;
  }

  [Symbol.iterator](): Iterator<HistoryEvent> {
    let place = 0;
    return {
      next: () => {
        const value = this.at(place++);
        return { value, done: value === undefined } as IteratorResult<HistoryEvent>;
      },
    };
  }

  /** Returns the index of an entry of `shared` with the event's fields, and adds one if necessary. */
  private share({ phase, op, reason, error, node, final }: OpEvent): number {
    let candidates = this.sharedByOp.get(op);
    if (candidates === undefined) this.sharedByOp.set(op, (candidates = []));
    for (const entry of candidates) {
      const known = this.shared[entry] as SharedFields;
      const isSameCall = known.phase === phase && known.node === node && known.final === final;
      if (isSameCall && known.error === error && known.reason === reason) return entry;
    }
    if (candidates.length < maxSharedPerOp) candidates.push(this.shared.length);
    return this.shared.push({ phase, op, reason, error, node, final }) - 1;
  }
}

function createBlock(): Block {
  return {
    timesNs: new Float64Array(rowsPerBlock),
    rows: new Int32Array(rowsPerBlock * rowLength),
    values: [],
    objects: [],
  };
}

function fitsRow(
  { index, dueNs, timedOutNs, stage, raw, mayBeRefusal, isUnparsed, isFromLeader }: OpEvent,
  place: number,
): boolean {
  return (
    index === place &&
    dueNs === undefined &&
    timedOutNs === undefined &&
    stage === undefined &&
    raw === undefined &&
    (mayBeRefusal ?? isUnparsed ?? isFromLeader) === undefined
  );
}
