import type { LooseEvent } from '../loose-event.ts';
import type { Rival } from '../../mapping/findings.ts';

/**
 * Finds invocations and completions whose times contradict the order in which they are read. Other
 * contradictions do not change which operations overlap.
 */
export class TimeConflicts {
  readonly rivals: Rival[] = [];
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
    if (this.rivals.some((rival) => rival.threatens === threatens)) return;
    const problem = `the order of the ${this.order} and the times disagree: line ${where.line} comes after line ${other.where.line}, but has an earlier time`;
    const condition = 'if all times come from one clock';
    const choice = { condition, otherwise: { sort: 'no' } } as const;
    this.rivals.push({ problem, threatens, remedy: { sort: 'time' }, choice });
  }
}
