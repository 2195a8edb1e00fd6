import { setTimeout as sleep } from 'node:timers/promises';
import type { Statement } from '../../../core/system/statement.ts';
import type { CaseRun } from '../run-case.ts';
import { lagsMs } from './job-times.ts';

/** Work is over once it has sent all its labels, and then none for this long. */
const quietMs = 20;
const pollMs = 5;

/**
 * What requests cause after their response and their last compared change, such as the update of a
 * search index. No outcome depends on it, so a case does not usually wait for it. Its statements
 * may then count as those of the next request.
 */
export class TrailingWork {
  readonly #getLabel: (statement: Statement) => string;
  /** The labels that the idle application sends. */
  readonly #background: ReadonlySet<string>;
  readonly #labelsByRequest = new Map<string, ReadonlySet<string>>();
  /** For each label, whether it has only ever trailed. */
  readonly #isTrailing = new Map<string, boolean>();
  /** The labels of all work that `expect` has announced, and those that are still to come. */
  #announced = new Set<string>();
  #pending = new Set<string>();
  #dueMs = 0;
  #lastSeenMs = 0;
  /** The statements of this case, and the index of the first that trails. */
  #labels: string[] = [];
  #from = Infinity;

  constructor(getLabel: (statement: Statement) => string, background: ReadonlySet<string>) {
    this.#getLabel = getLabel;
    this.#background = background;
  }

  beginCase(): void {
    this.#labels = [];
    this.#from = Infinity;
  }

  record(statement: Statement): void {
    const label = this.#getLabel(statement);
    this.#labels.push(label);
    this.#pending.delete(label);
    if (this.#announced.has(label)) this.#lastSeenMs = performance.now();
  }

  /** Notes a response or a compared change. */
  noteEffect(): void {
    this.#from = this.#labels.length;
  }

  /** Call it once the work of a lone request has had its time. */
  learn(name: string): void {
    for (const [at, label] of this.#labels.entries())
      this.#isTrailing.set(label, at >= this.#from && this.#isTrailing.get(label) !== false);
    this.#labelsByRequest.set(name, new Set(this.#labels.slice(this.#from)));
  }

  /** Whether nothing but trailing work has sent this kind of statement. */
  isExclusive(statement: Statement): boolean {
    return this.#isTrailing.get(this.#getLabel(statement)) === true;
  }

  /** Announces the work of a request that has just responded. */
  expect(name: string): void {
    const labels = this.#labelsByRequest.get(name)?.difference(this.#background);
    if (labels === undefined || labels.size === 0) return;
    this.#announced = this.#announced.union(labels);
    this.#pending = this.#pending.union(labels);
    this.#dueMs = performance.now() + lagsMs.poll;
  }

  /** Waits for the announced work, for a limited time. */
  async finish(): Promise<void> {
    const isOver = (): boolean =>
      this.#pending.size === 0 && performance.now() >= this.#lastSeenMs + quietMs;
    while (!isOver() && performance.now() < this.#dueMs) await sleep(pollMs);
    this.#pending.clear();
  }

  /** Whether a run is unreliable. That includes a serial order, because the conflicts are derived from it. */
  hasDisturbed(run: CaseRun): boolean {
    const isSerial = !run.switches.some(({ isPreemption }) => isPreemption);
    return isSerial || !run.isReached
      ? this.#isMisattributed(run)
      : this.mayHaveMovedPreemption(run);
  }

  /** A preemption is placed by counting a label, so it comes too early if trailing work has sent that label too. */
  mayHaveMovedPreemption(run: CaseRun): boolean {
    const isAtSharedLabel = run.switches.some(
      ({ isPreemption, statement }) =>
        isPreemption &&
        statement !== undefined &&
        this.#isAnnounced(statement) &&
        !this.isExclusive(statement),
    );
    return isAtSharedLabel && this.#isMisattributed(run);
  }

  /** Whether the scheduler has attributed trailing work to a request. */
  #isMisattributed({ sites }: CaseRun): boolean {
    return sites.some(
      ({ request, statement }) =>
        request !== undefined && this.#isAnnounced(statement) && this.isExclusive(statement),
    );
  }

  #isAnnounced(statement: Statement): boolean {
    return this.#announced.has(this.#getLabel(statement));
  }
}
