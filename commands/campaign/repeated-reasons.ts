// Detects a campaign whose seeds are all inconclusive for the same reason, so that more of them would only cost time.
import type { ResultLine } from './result-line.ts';

/** After an error or a hang, the campaign cannot pass anyway, and such a run tests nothing. */
const maxAbortedRuns = 5;
/** Any other run may be inconclusive by chance. With fewer, a campaign that would pass could be ended. */
const maxInconclusiveRuns = 20;

export class RepeatedReasons {
  readonly #groupOf: ReadonlyMap<number, number>;
  /** By group, its latest runs, if they were inconclusive for one reason. */
  readonly #streaks = new Map<number, { readonly line: ResultLine; readonly runs: number }>();

  /** `groupOf` has each combination that has runs. Those that share their seeds are in one group. */
  constructor(groupOf: ReadonlyMap<number, number>) {
    this.#groupOf = groupOf;
  }

  /** Returns the length of this run's streak once every group has one that is long enough. */
  add(line: ResultLine, isInconclusive: boolean): number | undefined {
    const group = this.#groupOf.get(line.combination) ?? line.combination;
    const before = this.#streaks.get(group);
    this.#streaks.delete(group);
    if (!isInconclusive) return undefined;
    const runs = before !== undefined && before.line.kind === line.kind ? before.runs + 1 : 1;
    this.#streaks.set(group, { line, runs });
    return this.#groupOf.values().every((each) => this.#isStuck(each)) ? runs : undefined;
  }

  #isStuck(group: number): boolean {
    const { line, runs = 0 } = this.#streaks.get(group) ?? {};
    const isAborted = line?.gap === 'harness-error' || line?.gap === 'hang';
    return runs >= (isAborted ? maxAbortedRuns : maxInconclusiveRuns);
  }
}
