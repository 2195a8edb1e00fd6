import type { LooseEvent } from '../loose-event.ts';
import { type Ambiguity, ifSo } from '../../mapping/ambiguity.ts';

interface Moment {
  timeNs: number;
  line: number;
}

/**
 * Finds invocations and completions whose times contradict the order in which they are read. Other
 * contradictions do not change which operations overlap.
 */
export class TimeConflicts {
  readonly ambiguities: Ambiguity[] = [];
  private readonly order: string;
  private readonly latestCall: Moment = { timeNs: -Infinity, line: 0 };
  private readonly latestReturn: Moment = { timeNs: -Infinity, line: 0 };

  /** `order` names what determines the order, such as `lines`. */
  constructor(order: string) {
    this.order = order;
  }

  take(event: LooseEvent): void {
    const { timeNs, phase } = event;
    // An indeterminate operation stays open, whenever its completion is recorded.
    if (timeNs === undefined || phase === 'info') return;
    const isCall = phase === 'invoke';
    const other = isCall ? this.latestReturn : this.latestCall;
    if (timeNs < other.timeNs) this.report(event, other);
    const latest = isCall ? this.latestCall : this.latestReturn;
    if (timeNs < latest.timeNs) return;
    latest.timeNs = timeNs;
    latest.line = event.where.line;
  }

  /** An earlier invocation can only remove a violation, and an earlier completion can only add one. */
  private report({ phase, where }: LooseEvent, other: Moment): void {
    const threatens = phase === 'invoke' ? 'invalid' : 'valid';
    if (this.ambiguities.some((each) => each.threatens === threatens)) return;
    this.ambiguities.push({
      question: `the order of the ${this.order} and the times disagree: line ${where.line} comes after line ${other.line}, but has an earlier time; do all times come from one clock?`,
      assumed: { sort: 'no' },
      alternatives: ifSo({ sort: 'time' }),
      threatens,
      kind: 'independent',
    });
  }
}
