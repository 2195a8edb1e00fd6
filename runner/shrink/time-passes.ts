import type { Plan, PlannedFault } from '../../core/run/run.ts';
import type { Pass, Search } from './search.ts';

/** Shortens the idle gaps between the plan's operations and faults. */
export const gapsPass: Pass<Plan> = { name: 'idle periods', run: shorterGaps };

/** Shortens the faults. */
export const durationsPass: Pass<Plan> = { name: 'durations', run: shorterFaults };

/** Shorter gaps are left unchanged. */
const minGapMs = 250;

async function shorterGaps(search: Search<Plan>): Promise<void> {
  // From the end, so that earlier times stay valid.
  const moments = listTimes(search.best());
  for (let at = moments.length - 1; at >= 0; at--) {
    const fromMs = moments[at - 1] ?? 0;
    const gapMs = (moments[at] ?? 0) - fromMs;
    for (const keptMs of [100, gapMs / 2]) {
      const cutMs = Math.floor(gapMs - keptMs);
      if (gapMs < minGapMs || cutMs <= 0) break;
      if (await search.attempt(earlier(search.best(), { afterMs: fromMs, cutMs }))) break;
    }
  }
}

/** Lists the times at which anything begins or ends, in order. */
export function listTimes({ operations = [], faults }: Plan): number[] {
  const moments = [
    ...operations.map(({ atNs }) => atNs / 1e6),
    ...faults.flatMap(({ atMs, durationMs }) => [atMs, atMs + durationMs]),
  ];
  return moments.toSorted((a, b) => a - b);
}

/** Moves everything after a time earlier, and shortens the faults that span it. */
export function earlier(
  plan: Plan,
  { afterMs, cutMs }: { readonly afterMs: number; readonly cutMs: number },
): Plan {
  const moved = (ms: number): number => (ms > afterMs ? ms - cutMs : ms);
  const faults = plan.faults.map((planned): PlannedFault => {
    const atMs = moved(planned.atMs);
    return { ...planned, atMs, durationMs: moved(planned.atMs + planned.durationMs) - atMs };
  });
  const operations = plan.operations?.map((each) => ({
    ...each,
    atNs: Math.round(moved(each.atNs / 1e6) * 1e6),
  }));
  return { ...plan, ...(operations && { operations }), faults, timeMs: plan.timeMs - cutMs };
}

const shortestFaultMs = 100;

async function shorterFaults(search: Search<Plan>): Promise<void> {
  for (const [at, fault] of search.best().faults.entries()) {
    for (let { durationMs } = fault; durationMs > shortestFaultMs;) {
      durationMs = Math.max(shortestFaultMs, Math.floor(durationMs / 2));
      const faults = search.best().faults.with(at, { ...fault, durationMs });
      if (!(await search.attempt({ ...search.best(), faults }))) break;
    }
  }
}
