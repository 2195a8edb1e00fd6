import { type OpName, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Plan } from '../../core/run/run.ts';
import { getPlannedOperations } from './plan-parts.ts';

/** Keeps a workload's setup out of the search: a bank that was never opened has a wrong total on any system. */
export interface Setup {
  without(plan: Plan): Plan;
  with(plan: Plan): Plan;
  /** Whether the setup succeeded before any other operation began. */
  wasDone(history: History): boolean;
}

/** Separates a workload's setup operations from a plan, so that shrinking keeps them. */
export function extractSetup(first: Plan, names: readonly OpName[]): Setup {
  const setup = getPlannedOperations(first).filter(({ op }) => names.includes(op));
  const restOf = (plan: Plan) => getPlannedOperations(plan).filter(({ op }) => !names.includes(op));
  const readyNs = restOf(first)[0]?.atNs ?? 0;
  return {
    without: (plan) => ({ ...plan, operations: restOf(plan) }),
    with(plan) {
      if (setup.length === 0) return plan;
      const operations = [
        ...setup.map((each) => ({ ...each, worker: each.worker % plan.concurrency })),
        ...restOf(plan).map((each) => ({ ...each, atNs: Math.max(each.atNs, readyNs) })),
      ];
      return { ...plan, operations };
    },
    wasDone(history) {
      if (setup.length === 0) return true;
      // An operation that waited for the setup may begin in the nanosecond in which it ends.
      let askedNs = Infinity;
      for (const event of history.events()) {
        if (isFaultEvent(event)) continue;
        if (!names.includes(event.op)) askedNs = Math.min(askedNs, event.timeNs);
        else if (event.phase === 'ok') return event.timeNs <= askedNs;
      }
      return askedNs === Infinity;
    },
  };
}
