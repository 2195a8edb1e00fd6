import type { Key } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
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

/** Key, input and output. */
const valuesPerRow = 3;
const rowsPerBlock = 4096;

/** Limits the search for equal shared fields among those of one client. */
const maxSharedPerClient = 32;

interface Block {
  readonly lines: Uint32Array;
  /** Indexes of shared fields. */
  readonly entries: Uint32Array;
  readonly values: (Json | undefined)[];
  released: number;
}

/**
 * Holds all operations of a file until they are sorted, in a third of the memory that objects would need.
 * It grows in blocks, so only the times are copied.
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
    const row = index % rowsPerBlock;
    if (row === 0) this.addBlock();
    const { lines, entries, values } = this.findBlock(index);
    this.starts[index] = operation.startNs;
    this.ends[index] = operation.endNs;
    lines[row] = operation.line;
    entries[row] = this.share(operation);
    values[row * valuesPerRow] = operation.key;
    values[row * valuesPerRow + 1] = operation.input;
    values[row * valuesPerRow + 2] = operation.output;
  }

  get(index: number): WholeOperation {
    const row = index % rowsPerBlock;
    const { lines, entries, values } = this.findBlock(index);
    const { process, op, phase, error, node } = this.shared[entries[row] as number] as SharedEntry;
    return {
      startNs: this.starts[index] as number,
      endNs: this.ends[index] as number,
      process,
      op,
      key: values[row * valuesPerRow] as Key | undefined,
      input: values[row * valuesPerRow + 1] as Json,
      output: values[row * valuesPerRow + 2] as Json,
      phase,
      error,
      node,
      line: lines[row] as number,
    };
  }

  /** Declares that an operation will not be read again. A block is freed with its last operation. */
  release(index: number): void {
    if (++this.findBlock(index).released < rowsPerBlock) return;
    this.blocks[Math.trunc(index / rowsPerBlock)] = undefined;
  }

  getClient(index: number): Client {
    const entry = this.findBlock(index).entries[index % rowsPerBlock] as number;
    return (this.shared[entry] as SharedEntry).client;
  }

  getKey(index: number): Key | undefined {
    return this.findBlock(index).values[(index % rowsPerBlock) * valuesPerRow] as Key | undefined;
  }

  private addBlock(): void {
    this.blocks.push({
      lines: new Uint32Array(rowsPerBlock),
      entries: new Uint32Array(rowsPerBlock),
      values: new Array<Json | undefined>(rowsPerBlock * valuesPerRow),
      released: 0,
    });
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

/** The unused part costs no memory until it is written, so a large factor is cheap. */
function enlarge(numbers: Float64Array): Float64Array {
  const larger = new Float64Array(4 * numbers.length);
  larger.set(numbers);
  return larger;
}
