import type { OpEvent } from '../../core/history/event.ts';
import { isError } from '../../core/history/reason.ts';
import { isUpdate } from '../clients/operation-kinds.ts';
import { type VisibilityOptions, VisibleUpdates } from '../clients/visible-updates.ts';

export interface PaceOptions {
  /** The run's clock. */
  readonly nowNs: () => number;
  readonly reads: ReadonlySet<string>;
  /** Present if the guarantee is eventual. */
  readonly visibility?: VisibilityOptions | undefined;
  /** How long a system without an active fault may take to serve again. */
  readonly deadlineMs: number;
}

/** A plan allows for this much recovery time after a fault. */
const plannedRecoveryNs = 5e9;
/** If clients send no update for this long, the workload only reads. */
const readOnlyAfterNs = 1e9;

/**
 * Tracks whether the system has served since a fault last began or ended. Until it has, another
 * fault would put nothing new at risk. With an eventual guarantee, an update is served once a read shows it.
 */
export class Pace {
  readonly #options: PaceOptions;
  readonly #visible: VisibleUpdates | undefined;
  /** The processes whose current operation began after the last change. */
  readonly #counting = new Set<number>();
  #changedNs = 0;
  #activeFaults = 0;
  #hasSentUpdate = false;
  #hasEverSentUpdate = false;
  #hasHiddenUpdate = false;
  #lastError: OpEvent | undefined;
  #earlierDelayNs = 0;
  /** When the system first served after the last change, if it has. */
  servedNs: number | undefined;
  /** Describes the first missed deadline. From then on, faults no longer wait. */
  stall: string | undefined;

  constructor(options: PaceOptions) {
    this.#options = options;
    this.#visible = options.visibility && new VisibleUpdates(options.visibility);
  }

  /** Notes that a fault became active or is being healed, and how many are active afterwards. */
  recordChange(activeFaults: number): void {
    this.#earlierDelayNs = this.delayNs();
    this.#changedNs = this.#options.nowNs();
    this.#activeFaults = activeFaults;
    this.#counting.clear();
    this.#hasSentUpdate = false;
    this.#hasHiddenUpdate = false;
    this.#lastError = undefined;
    this.servedNs = undefined;
  }

  add(event: OpEvent): void {
    const updates = isUpdate(event, this.#options.reads);
    this.#hasEverSentUpdate ||= updates;
    const visibleSentNs = this.#visible?.add(event) ?? -Infinity;
    if (this.servedNs !== undefined) return;
    if (event.phase === 'invoke') {
      this.#counting.add(event.process);
      this.#hasSentUpdate ||= updates;
      return;
    }
    if (visibleSentNs >= this.#changedNs) this.servedNs = event.timeNs;
    if (!this.#counting.delete(event.process)) return;
    const isReadOnly =
      !this.#hasEverSentUpdate ||
      (!this.#hasSentUpdate && event.timeNs - this.#changedNs > readOnlyAfterNs);
    if (isError(event)) this.#lastError = event;
    else if (this.#visible?.isInformative === true) this.#hasHiddenUpdate ||= updates;
    else if (updates || isReadOnly) this.servedNs = event.timeNs;
  }

  /** Returns whether the next fault may begin, and records a stall if only the deadline allows it. */
  admitFault(): boolean {
    if (this.servedNs !== undefined || this.stall !== undefined) return true;
    const { deadlineMs } = this.#options;
    if (this.#measureOutageNs() < deadlineMs * 1e6) return false;
    // A custom generator may have sent nothing.
    const hasSent = this.#lastError !== undefined || this.#counting.size > 0;
    if (!hasSent && !this.#hasHiddenUpdate) return true;
    const from = (this.#changedNs / 1e9).toFixed(1);
    const symptom = this.#hasHiddenUpdate
      ? 'it accepted updates, but none of them became visible'
      : `last error: ${this.#lastError?.error ?? 'no response'}`;
    this.stall = `from ${from} s on, the system made no progress for ${deadlineMs / 1000} s although no fault was active (${symptom}). If it needs longer to recover, raise \`recoveryTimeoutMs\` in the system file`;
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
