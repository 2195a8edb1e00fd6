// A failure enters the results only once it has been repeated, which can take minutes. Until then it is
// unconfirmed: it has a journal of its own, every summary lists it, and the campaign cannot be valid.
import type { Group } from '../../core/run/campaign-summary.ts';
import { createFailureGroups } from './failure-groups.ts';
import type { ResultLine } from './result-line.ts';
import type { RunId } from './run-order.ts';

/** A line of `unconfirmed.jsonl`. It is obsolete once its run or its regression test has a result. */
export interface UnconfirmedLine extends ResultLine {
  /** Present if it is a run of a regression test, which has a plan of its own. */
  readonly test?: { readonly key: string; readonly command: string };
}

export class UnconfirmedFailures {
  readonly #lines = new Map<string, UnconfirmedLine>();

  get size(): number {
    return this.#lines.size;
  }

  add(line: UnconfirmedLine): void {
    const key = line.test?.key ?? formatRun(line);
    // A mere suspicion adds nothing to what is known of the run.
    if (line.outcome !== 'unknown' || !this.#lines.has(key)) this.#lines.set(key, line);
  }

  settleRun(run: RunId): void {
    this.#lines.delete(formatRun(run));
  }

  settleTest(key: string): void {
    this.#lines.delete(key);
  }

  list(commandOf: (line: ResultLine) => string): readonly Group[] {
    const groups = createFailureGroups();
    for (const line of this.#lines.values()) groups.add(line);
    return groups.list(
      ['invalid', 'crashed', 'unknown'],
      (line: UnconfirmedLine) => line.test?.command ?? commandOf(line),
    );
  }
}

function formatRun({ combination, seed }: RunId): string {
  return `${combination} ${seed}`;
}
