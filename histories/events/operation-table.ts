import type { Key } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { type ValueList, decodeValue, encodeValue } from '../../checkers/value-codes.ts';
import { freeArray } from './free-array.ts';
import type { LooseEvent } from './loose-event.ts';
import type { Client, Intervals } from './order/intervals.ts';

/** The fields that many operations have in common. */
interface SharedFields {
  readonly process: Json | undefined;
  readonly op: string | undefined;
  readonly phase: LooseEvent['phase'];
  readonly error: string | undefined;
  readonly node: string | undefined;
}

interface SharedEntry extends SharedFields {
  readonly client: Client;
}

/** An operation that one record describes, with its start and its end. */
export interface WholeOperation extends SharedFields {
  readonly key: Key | undefined;
  readonly input: Json;
  readonly output: Json;
  readonly startNs: number;
  /** Infinity if the operation never returned. */
  readonly endNs: number;
  readonly line: number;
}

/** The places of an operation's integers in its row. `shared` is an index of shared fields. */
const column = { line: 0, shared: 1, key: 2, input: 3, output: 4 } as const;
const rowLength = 5;
const rowsPerBlock = 4096;

/** Limits the search for equal shared fields among those of one client. */
const maxSharedPerClient = 32;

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
  private readonly shared: SharedEntry[] = [];
  private readonly sharedByClient = new Map<Client, number[]>();

  get startsNs(): Float64Array {
    return this.starts.subarray(0, this.length);
  }

  get endsNs(): Float64Array {
    return this.ends.subarray(0, this.length);
  }

  add(operation: WholeOperation): void {
    const index = this.length++;
    const row = findRow(index);
    if (row === 0) this.addBlock();
    const { rows, values } = this.findBlock(index);
    this.starts[index] = operation.startNs;
    this.ends[index] = operation.endNs;
    rows[row + column.line] = operation.line;
    rows[row + column.shared] = this.share(operation);
    rows[row + column.key] = encodeValue(operation.key, values);
    rows[row + column.input] = encodeValue(operation.input, values);
    rows[row + column.output] = encodeValue(operation.output, values);
  }

  /** Removes an operation and returns it. A block is freed with its last operation. */
  take(index: number): WholeOperation {
    const row = findRow(index);
    const block = this.findBlock(index);
    const { rows, values } = block;
    const shared = this.shared[rows[row + column.shared] as number] as SharedEntry;
    const operation: WholeOperation = {
      startNs: this.starts[index] as number,
      endNs: this.ends[index] as number,
      process: shared.process,
      op: shared.op,
      key: decodeValue(rows[row + column.key] as number, values) as Key | undefined,
      input: decodeValue(rows[row + column.input] as number, values) as Json,
      output: decodeValue(rows[row + column.output] as number, values) as Json,
      phase: shared.phase,
      error: shared.error,
      node: shared.node,
      line: rows[row + column.line] as number,
    };
    if (++block.released === rowsPerBlock) {
      freeArray(rows);
      this.blocks[Math.trunc(index / rowsPerBlock)] = undefined;
    }
    return operation;
  }

  /** Frees the times, after the last operation has been taken. */
  free(): void {
    freeArray(this.starts);
    freeArray(this.ends);
  }

  getClient(index: number): Client {
    const entry = this.findBlock(index).rows[findRow(index) + column.shared] as number;
    return (this.shared[entry] as SharedEntry).client;
  }

  getKey(index: number): Key | undefined {
    const { rows, values } = this.findBlock(index);
    return decodeValue(rows[findRow(index) + column.key] as number, values) as Key | undefined;
  }

  private addBlock(): void {
    this.blocks.push({ rows: new Int32Array(rowsPerBlock * rowLength), values: [], released: 0 });
    if (this.length <= this.starts.length) return;
    this.starts = enlarge(this.starts);
    this.ends = enlarge(this.ends);
  }

  private findBlock(index: number): Block {
    return this.blocks[Math.trunc(index / rowsPerBlock)] as Block;
  }

  /** Returns the index of an entry of `shared` with these fields, and adds one if necessary. */
  private share({ process, op, phase, error, node }: SharedFields): number {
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
  return (index % rowsPerBlock) * rowLength;
}

/** The unused part costs no memory until it is written, so a large factor is cheap. */
function enlarge(numbers: Float64Array): Float64Array {
  const larger = new Float64Array(4 * numbers.length);
  larger.set(numbers);
  freeArray(numbers);
  return larger;
}
