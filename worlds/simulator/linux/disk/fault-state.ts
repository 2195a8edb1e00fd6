import { type DiskFault, healthyDisk } from '../../../../core/cluster/cluster.ts';

/** A call of a program on its data, which is about to take effect. */
export interface StorageCall {
  readonly verb:
    | 'sync of'
    | 'append to'
    | 'write to'
    | 'truncation of'
    | 'extension of'
    | 'creation of'
    | 'rename to'
    | 'removal of';
  /** That of a directory ends with a slash. */
  readonly path: string;
  /** The number of bytes of a write. */
  readonly length?: number;
  /** How a bad disk can make it fail. */
  readonly error?: 'EIO' | 'ENOSPC' | undefined;
  /** Whether the disk's fault is waiting for a call to give that error. */
  readonly isArmed: boolean;
  /** Whether that fault has waited for as long as it can, so that any call will do. */
  readonly isOverdue: boolean;
  /** Whether that fault is one of a series, and may therefore end without having given its error. */
  readonly isInSeries?: boolean;
  /** A sync takes time, so it is reported twice: with this set, and when it completes. */
  readonly isBeginning?: boolean;
}

/** The fault of a disk, which waits for a call and makes it fail. */
export class DiskFaultState {
  /** Returns whether a call must fail, which only an armed one may. Default: the first such call fails. */
  onCall: ((call: StorageCall) => boolean) | undefined;
  readonly #nowMs: () => number;
  #fault: DiskFault = healthyDisk;
  /** When the fault's error stops waiting for a rare call. */
  #overdueMs = 0;
  /** The fault that awaits the next process, after this one has had its error. */
  #nextFault: DiskFault | undefined;
  /** The fault under which the disk has run out of space. */
  #filledUnder: DiskFault | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get current(): DiskFault {
    return this.#fault;
  }

  set current(fault: DiskFault) {
    this.#fault = fault;
    this.#overdueMs = this.#nowMs() + (fault.rareCallWaitMs ?? 0);
    this.#nextFault = undefined;
  }

  /** Whether the fault has given its error, and has another one for the next process. */
  hasErrorForRestart(): boolean {
    return this.#nextFault !== undefined;
  }

  /** Called when a process starts. A repeated error is never overdue, or the log would get them all. */
  repeat(): void {
    if (this.#nextFault === undefined) return;
    this.current = this.#nextFault;
    this.#overdueMs = Infinity;
  }

  /** Returns whether the call must fail. A failed sync uses up one of the fault's failures. */
  decideCall(call: Omit<StorageCall, 'isArmed' | 'isOverdue'>): boolean {
    const { full, failingSyncs, repeats } = this.#fault;
    const isArmed =
      call.error === 'EIO'
        ? failingSyncs > 0
        : call.error === 'ENOSPC' && full && this.#filledUnder !== this.#fault;
    const isOverdue = this.#nowMs() >= this.#overdueMs;
    const isInSeries = repeats !== undefined;
    const fails = this.onCall?.({ ...call, isArmed, isOverdue, isInSeries }) ?? isArmed;
    if (fails && isInSeries && repeats > 0)
      this.#nextFault ??= { ...this.#fault, repeats: repeats - 1 };
    if (fails && call.error === 'EIO')
      this.#fault = { ...this.#fault, failingSyncs: failingSyncs - 1 };
    return fails;
  }

  /** Called when the first call has failed for lack of space. */
  fill(staysFull: boolean): void {
    if (staysFull) this.#filledUnder = this.#fault;
    else this.#fault = { ...this.#fault, full: false };
  }

  isFull(): boolean {
    return this.#filledUnder === this.#fault;
  }
}
