import type { ConsensusEffect, ConsensusOptions } from '../consensus.ts';

/** A `persist` or a `compact`. */
export type DiskWrite = Extract<ConsensusEffect<unknown>, { readonly kind: 'persist' | 'compact' }>;

/**
 * One node's disk: numbered writes, of which only synced ones survive a crash. A sync covers all
 * writes pending at its start (group commit).
 */
export class Disk {
  durable: ConsensusOptions['durable'] = { records: [] };
  /** The number of the last durable write, counted from the node's start. */
  synced = 0;
  readonly #pending: DiskWrite[] = [];

  /** The number of the last write. */
  get written(): number {
    return this.synced + this.#pending.length;
  }

  write(effect: DiskWrite): void {
    this.#pending.push(effect);
  }

  /** Makes every write up to this number durable. */
  sync(number: number): void {
    for (const effect of this.#pending.splice(0, number - this.synced)) this.#store(effect);
    this.synced = Math.max(this.synced, number);
  }

  /**
   * Simulates a crash. Unsynced records are lost, except the first `keep`: a disk may write data
   * before it is synced, and a crash may fall between two records of one persist. A compaction is
   * atomic and counts as one record.
   */
  crash(keep: number): void {
    const pieces = this.#pending
      .splice(0)
      .flatMap((effect): DiskWrite[] =>
        effect.kind === 'compact'
          ? [effect]
          : effect.records.map((each) => ({ ...effect, records: [each] })),
      );
    for (const piece of pieces.slice(0, keep)) this.#store(piece);
    this.synced = 0;
  }

  #store(effect: DiskWrite): void {
    this.durable =
      effect.kind === 'compact'
        ? { snapshot: effect.snapshot, records: effect.records }
        : { ...this.durable, records: [...this.durable.records, ...effect.records] };
  }
}
