import type { Key, OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { type ValueList, decodeValue, encodeValue } from '../../checkers/value-codes.ts';
import type { DecodedRecord } from '../mapping/record-decoder.ts';
import { freeArray } from './free-array.ts';
import type { LooseEvent } from './loose-event.ts';
import type { Client, Intervals } from './order/intervals.ts';

/** The fields that many operations have in common. */
interface SharedFields {
  readonly process: Json | undefined;
  readonly op: string;
  readonly phase: LooseEvent['phase'];
  readonly error: string | undefined;
  readonly node: string | undefined;
  readonly client: Client;
}

/** The times of an operation that one record describes. Without an end, it never returned. */
export interface Interval {
  readonly startNs: number;
  readonly endNs: number | undefined;
}

/** The places of an operation's integers in its row. `shared` is an index of shared fields. */
const column = { line: 0, shared: 1, key: 2, input: 3, output: 4 } as const;
const rowLength = 5;
const blockBits = 12;
const rowsPerBlock = 1 << blockBits;

/** Limits the search for equal shared fields among those of one client. */
const maxSharedPerClient = 32;

/**
 * The first events of a file are kept as a sample. If they came from an object literal, V8 would conclude that
 * all of its objects live long, and allocate millions of short-lived events in the old generation.
 */
class TableEvent implements OpEvent {
  declare index: number;
  declare timeNs: number;
  declare process: number;
  declare phase: OpEvent['phase'];
  declare op: string;
  declare value: Json;
  declare key?: Key;
  declare node?: string;
  declare error?: string;
}

interface Block {
  readonly rows: Int32Array;
  readonly values: ValueList;
  released: number;
}

/**
 * Holds all operations of a file until they are sorted, in a quarter of the memory that objects would need.
 * It grows in blocks, so only the times are copied. Its typed arrays are freed explicitly, because the next
 * full garbage collection may come only after the check, which needs as much memory again.
 */
export class OperationTable implements Intervals {
  length = 0;
  private starts: Float64Array = new Float64Array(rowsPerBlock);
  private ends: Float64Array = new Float64Array(rowsPerBlock);
  private readonly blocks: (Block | undefined)[] = [];
  private readonly shared: SharedFields[] = [];
  private readonly sharedByClient = new Map<Client, number[]>();

  get startsNs(): Float64Array {
    return this.starts.subarray(0, this.length);
  }

  get endsNs(): Float64Array {
    return this.ends.subarray(0, this.length);
  }

  add(operation: DecodedRecord, interval: Interval, line: number, node: string | undefined): void {
    const index = this.length++;
    const row = findRow(index);
    if (row === 0) this.addBlock();
    const { rows, values } = this.findBlock(index);
    this.starts[index] = interval.startNs;
    this.ends[index] = interval.endNs ?? Infinity;
    rows[row + column.line] = line;
    rows[row + column.shared] = this.share(operation, node);
    rows[row + column.key] = encodeValue(operation.key, values);
    rows[row + column.input] = encodeValue(operation.input, values);
    rows[row + column.output] = encodeValue(operation.output, values);
  }

  /** Creates an operation's invocation or completion. The operation cannot be read after its last event. */
  takeEvent(operation: number, isStart: boolean, index: number, process: number): TableEvent {
    const block = this.findBlock(operation);
    const { rows, values } = block;
    const row = findRow(operation);
    const { op, phase, node, error } = this.shared[
      rows[row + column.shared] as number
    ] as SharedFields;
    const key = decodeValue(rows[row + column.key] as number, values) as Key | undefined;
    const event = new TableEvent();
    event.index = index;
    event.timeNs = (isStart ? this.starts : this.ends)[operation] as number;
    event.process = process;
    event.phase = isStart ? 'invoke' : phase;
    event.op = op;
    event.value = decodeValue(
      rows[row + (isStart ? column.input : column.output)] as number,
      values,
    ) as Json;
    if (key !== undefined) event.key = key;
    if (node !== undefined) event.node = node;
    if (error !== undefined && !isStart) event.error = error;
    const isLast = !isStart || this.ends[operation] === Infinity;
    if (isLast && ++block.released === rowsPerBlock) {
      freeArray(rows);
      this.blocks[operation >> blockBits] = undefined;
    }
    return event;
  }

  /** Frees the times, after the last operation has been taken. */
  free(): void {
    freeArray(this.starts);
    freeArray(this.ends);
  }

  getClient(index: number): Client {
    return this.findShared(index).client;
  }

  getProcess(index: number): Json | undefined {
    return this.findShared(index).process;
  }

  getLine(index: number): number {
    return this.findBlock(index).rows[findRow(index) + column.line] as number;
  }

  getKey(index: number): Key | undefined {
    const { rows, values } = this.findBlock(index);
    return decodeValue(rows[findRow(index) + column.key] as number, values) as Key | undefined;
  }

  private findShared(index: number): SharedFields {
    return this.shared[
      this.findBlock(index).rows[findRow(index) + column.shared] as number
    ] as SharedFields;
  }

  private addBlock(): void {
    this.blocks.push({ rows: new Int32Array(rowsPerBlock * rowLength), values: [], released: 0 });
    if (this.length <= this.starts.length) return;
    this.starts = enlarge(this.starts);
    this.ends = enlarge(this.ends);
  }

  private findBlock(index: number): Block {
    return this.blocks[index >> blockBits] as Block;
  }

  /** Returns the index of an entry of `shared` with these fields, and adds one if necessary. */
  private share(
    { process, standardOp: op, outcome }: DecodedRecord,
    node: string | undefined,
  ): number {
    const phase = outcome?.phase ?? 'invoke';
    const error = outcome?.error;
    const client = typeof process === 'object' ? JSON.stringify(process) : process;
    let candidates = this.sharedByClient.get(client);
    if (candidates === undefined) this.sharedByClient.set(client, (candidates = []));
    for (const index of candidates) {
      const known = this.shared[index] as SharedFields;
      const isSameCall = known.process === process && known.op === op && known.node === node;
      if (isSameCall && known.phase === phase && known.error === error) return index;
    }
    if (candidates.length < maxSharedPerClient) candidates.push(this.shared.length);
    return this.shared.push({ client, process, op, phase, error, node }) - 1;
  }
}

function findRow(index: number): number {
  return (index & (rowsPerBlock - 1)) * rowLength;
}

/** The unused part costs no memory until it is written, so a large factor is cheap. */
function enlarge(numbers: Float64Array): Float64Array {
  const larger = new Float64Array(4 * numbers.length);
  larger.set(numbers);
  freeArray(numbers);
  return larger;
}
