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

/** The numbers that are stored for each operation, by their offset. */
const offsets = { startNs: 0, endNs: 1, line: 2, shared: 3 } as const;
const numbersPerRow = 4;
/** Key, input and output. */
const valuesPerRow = 3;
const rowsPerBlock = 4096;

/** Limits the search for equal shared fields among those of one client. */
const maxSharedPerClient = 32;

interface Block {
  readonly numbers: Float64Array;
  readonly values: (Json | undefined)[];
  released: number;
}

/**
 * Holds all operations of a file until they are sorted, in a third of the memory that objects would need.
 * It grows in blocks, so nothing is copied.
 */
export class OperationTable implements Intervals {
  length = 0;
  private readonly blocks: (Block | undefined)[] = [];
  private readonly shared: SharedEntry[] = [];
  private readonly sharedByClient = new Map<Client, number[]>();

  add(operation: WholeOperation): void {
    const row = this.length % rowsPerBlock;
    if (row === 0) {
      this.blocks.push({
        numbers: new Float64Array(rowsPerBlock * numbersPerRow),
        values: new Array<Json | undefined>(rowsPerBlock * valuesPerRow),
        released: 0,
      });
    }
    const { numbers, values } = this.findBlock(this.length++);
    numbers[row * numbersPerRow + offsets.startNs] = operation.startNs;
    numbers[row * numbersPerRow + offsets.endNs] = operation.endNs;
    numbers[row * numbersPerRow + offsets.line] = operation.line;
    numbers[row * numbersPerRow + offsets.shared] = this.share(operation);
    values[row * valuesPerRow] = operation.key;
    values[row * valuesPerRow + 1] = operation.input;
    values[row * valuesPerRow + 2] = operation.output;
  }

  get(index: number): WholeOperation {
    const { process, op, phase, error, node } = this.getShared(index);
    return {
      process,
      op,
      phase,
      error,
      node,
      key: this.getKey(index),
      input: this.getValue(index, 1) as Json,
      output: this.getValue(index, 2) as Json,
      startNs: this.getStartNs(index),
      endNs: this.getEndNs(index),
      line: this.getNumber(index, offsets.line),
    };
  }

  /** Declares that an operation will not be read again. A block is freed with its last operation. */
  release(index: number): void {
    if (++this.findBlock(index).released < rowsPerBlock) return;
    this.blocks[Math.trunc(index / rowsPerBlock)] = undefined;
  }

  getClient(index: number): Client {
    return this.getShared(index).client;
  }

  getKey(index: number): Key | undefined {
    return this.getValue(index, 0) as Key | undefined;
  }

  getStartNs(index: number): number {
    return this.getNumber(index, offsets.startNs);
  }

  getEndNs(index: number): number {
    return this.getNumber(index, offsets.endNs);
  }

  private getShared(index: number): SharedEntry {
    return this.shared[this.getNumber(index, offsets.shared)] as SharedEntry;
  }

  private getNumber(index: number, offset: number): number {
    return this.findBlock(index).numbers[(index % rowsPerBlock) * numbersPerRow + offset] as number;
  }

  private getValue(index: number, offset: number): Json | undefined {
    return this.findBlock(index).values[(index % rowsPerBlock) * valuesPerRow + offset];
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
