// A plan whose single run would exceed the budget of the regression tests is made more like the campaign's own.
import type { Plan } from '../../../core/run/run.ts';
import type { ScheduledFault } from '../../../plan/fault-schedule.ts';
import { formatDuration, parseDuration } from '../../../plan/options/durations.ts';
import type { PlanFlags } from '../../shared/bugs/seed-plan.ts';
import { type AverageRun, estimateLoad } from './plan-cost.ts';

/** Smaller steps would use the budget better, but each needs a new plan. */
const step = 0.75;

/**
 * Returns the flags of a plan with less time or, once that is average, with a lower rate. Returns undefined
 * if neither exceeds the average. The time goes first, because the rest of the run then stays the same.
 */
export function reduceFlags(
  flags: PlanFlags,
  plan: Plan,
  average: AverageRun,
): PlanFlags | undefined {
  const timeMs = Math.ceil(Math.max(average.timeMs, step * plan.timeMs));
  if (timeMs < plan.timeMs)
    return { ...flags, time: formatDuration(timeMs), ...fitFaults(plan, timeMs) };
  const rate = Math.ceil(Math.max(average.rate, step * estimateLoad(plan)));
  return rate < estimateLoad(plan) ? { ...flags, rate: String(rate) } : undefined;
}

/** A run is inconclusive without a fault, and unless it injects all faults of its schedule. */
function fitFaults(plan: Plan, timeMs: number): PlanFlags {
  if (plan.nemesisSchedule !== undefined) {
    const schedule = JSON.parse(plan.nemesisSchedule) as readonly ScheduledFault[];
    const scaled = schedule.map((fault) => scaleFault(fault, timeMs / plan.timeMs));
    return { nemesis: JSON.stringify(scaled) };
  }
  const intervalMs = Math.ceil(timeMs / 2);
  return plan.nemesis.length > 0 && intervalMs < plan.nemesisIntervalMs
    ? { 'nemesis-interval': formatDuration(intervalMs) }
    : {};
}

/** Scales the start and the end alike, so that faults which follow each other do not come to overlap. */
function scaleFault(fault: ScheduledFault, factor: number): ScheduledFault {
  if (fault.at === 'end') return fault;
  const parse = (text: string): number => parseDuration(text, 'the time of a fault');
  const atMs = fault.at === undefined || Number.parseFloat(fault.at) === 0 ? 0 : parse(fault.at);
  const scale = (ms: number): number => Math.floor(factor * ms);
  const scaleDuration = (text: string): number => scale(atMs + parse(text)) - scale(atMs);
  return {
    ...fault,
    at: formatDuration(scale(atMs)),
    ...(fault.for !== undefined && { for: formatDuration(Math.max(1, scaleDuration(fault.for))) }),
    ...(fault.until !== undefined && { until: formatDuration(scale(parse(fault.until))) }),
  };
}
