import type { LooseEvent } from '../loose-event.ts';
import { type Ambiguity, ifSo } from '../../mapping/ambiguity.ts';

/**
 * Finds invocations and completions whose times contradict the order in which they are read. Other
 * contradictions do not change which operations overlap.
 */
export class TimeConflicts {
  readonly ambiguities: Ambiguity[] = [];
  private readonly order: string;
  private latestCall: LooseEvent | undefined;
  private latestReturn: LooseEvent | undefined;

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
    if (other !== undefined && timeNs < (other.timeNs ?? 0)) this.report(event, other);
    if (timeNs < ((isCall ? this.latestCall : this.latestReturn)?.timeNs ?? -Infinity)) return;
    if (isCall) this.latestCall = event;
    else this.latestReturn = event;
  }

  /** An earlier invocation can only remove a violation, and an earlier completion can only add one. */
  private report({ phase, where }: LooseEvent, other: LooseEvent): void {
    const threatens = phase === 'invoke' ? 'invalid' : 'valid';
    if (this.ambiguities.some((each) => each.threatens === threatens)) return;
    this.ambiguities.push({
      question: `the order of the ${this.order} and the times disagree: line ${where.line} comes after line ${other.where.line}, but has an earlier time; do all times come from one clock?`,
      assumed: { sort: 'no' },
      alternatives: ifSo({ sort: 'time' }),
      threatens,
      kind: 'independent',
    });
  }
}
