import type { OpEvent } from '../../core/history/event.ts';
import { isError } from '../../core/history/reason.ts';
import { isUpdate } from '../clients/operation-kinds.ts';

export interface PaceOptions {
  /** The run's clock. */
  readonly nowNs: () => number;
  readonly reads: ReadonlySet<string>;
  /** How long a system without an active fault may take to serve again. */
  readonly deadlineMs: number;
}

/** A plan allows for this much recovery time after a fault. */
const plannedRecoveryNs = 5e9;
/** If clients send no update for this long, the workload only reads. */
const readOnlyAfterNs = 1e9;

/**
 * Tracks whether the system has served since a fault last began or ended. Until it has, another
 * fault would put nothing new at risk.
 */
export class Pace {
  readonly #options: PaceOptions;
  /** The processes whose current operation began after the last change. */
  readonly #counting = new Set<number>();
  #changedNs = 0;
  #activeFaults = 0;
  #hasSentUpdate = false;
  #hasEverSentUpdate = false;
  #lastError: OpEvent | undefined;
  #earlierDelayNs = 0;
  /** When the system first served after the last change, if it has. */
  servedNs: number | undefined;
  /** Describes the first missed deadline. From then on, faults no longer wait. */
  stall: string | undefined;

  constructor(options: PaceOptions) {
    this.#options = options;
  }

  /** Notes that a fault became active or is being healed, and how many are active afterwards. */
  recordChange(activeFaults: number): void {
    this.#earlierDelayNs = this.delayNs();
    this.#changedNs = this.#options.nowNs();
    this.#activeFaults = activeFaults;
    this.#counting.clear();
    this.#hasSentUpdate = false;
    this.#lastError = undefined;
    this.servedNs = undefined;
  }

  add(event: OpEvent): void {
    const updates = isUpdate(event, this.#options.reads);
    this.#hasEverSentUpdate ||= updates;
    if (this.servedNs !== undefined) return;
    if (event.phase === 'invoke') {
      this.#counting.add(event.process);
      this.#hasSentUpdate ||= updates;
      return;
    }
    if (!this.#counting.delete(event.process)) return;
    const isReadOnly =
      !this.#hasEverSentUpdate ||
      (!this.#hasSentUpdate && event.timeNs - this.#changedNs > readOnlyAfterNs);
    if (isError(event)) this.#lastError = event;
    else if (updates || isReadOnly) this.servedNs = event.timeNs;
  }

  /** Returns whether the next fault may begin, and records a stall if only the deadline allows it. */
  admitFault(): boolean {
    if (this.servedNs !== undefined || this.stall !== undefined) return true;
    const { deadlineMs } = this.#options;
    if (this.#measureOutageNs() < deadlineMs * 1e6) return false;
    // A custom generator may have sent nothing.
    if (this.#lastError === undefined && this.#counting.size === 0) return true;
    const from = (this.#changedNs / 1e9).toFixed(1);
    const error = this.#lastError?.error ?? 'no response';
    this.stall = `from ${from} s on, the system made no progress for ${deadlineMs / 1000} s although no fault was active (last error: ${error}). If it needs longer to recover, raise \`startTimeoutMs\` in the system file`;
    return true;
  }

  /** Returns by how much slow recoveries have postponed the plan. */
  delayNs(): number {
    if (this.stall !== undefined) return 0;
    return this.#earlierDelayNs + Math.max(0, this.#measureOutageNs() - plannedRecoveryNs);
  }

  #measureOutageNs(): number {
    if (this.#activeFaults > 0) return 0;
    return (this.servedNs ?? this.#options.nowNs()) - this.#changedNs;
  }
}
