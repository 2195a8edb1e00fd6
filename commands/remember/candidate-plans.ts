// The plans that may show a bug more often than the campaign that found it.
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import {
  type Cause,
  type LinkedFault,
  isLinked,
  isStorageLink,
  listLinkedFaults,
} from '../../core/verdict/cause.ts';
import { formatDuration } from '../../plan/options/durations.ts';
import { formatSchedule } from '../../plan/format-schedule.ts';
import { planDate } from '../../plan/program.ts';
import { getNemeses } from '../../plan/registry/parts.ts';
import { toSeedPlan } from '../shared/bugs/saved-bug.ts';
import { type PlanFlags, type SeedPlan, isSimulated, omitFlags } from '../shared/bugs/seed-plan.ts';

/** A failed run, with the faults that had begun before its violation. */
export interface Example {
  readonly plan: Plan;
  readonly startedAt: string;
  readonly cause: Cause | undefined;
  /** As `--nemesis` names them, such as `power:all`. */
  readonly earlierFaults: readonly string[];
}

/** Shorter intervals leave a node no time to start between two faults. */
const minIntervalMs = 200;

/**
 * Lists variants of a run's plan, the most promising first. A campaign spreads its seeds over all
 * faults and loads, so the first gain is to keep the load of the failed run, and the second to inject
 * only the faults that matter. A run on a real cluster takes too long to compare variants.
 */
export function listCandidatePlans(example: Example, system: System): readonly SeedPlan[] {
  const { plan } = example;
  const { workload, flags } = toLastingPlan(example, system);
  if (!isSimulated({ workload, flags })) return [{ workload, flags }];
  const withFaults = (faults: readonly string[], intervalMs: number): PlanFlags => ({
    ...omitFlags(flags, ['nemesis', 'nemesis-interval']),
    nemesis: faults.join(',') || 'none',
    ...(faults.length > 0 && { 'nemesis-interval': formatDuration(intervalMs) }),
  });
  const intervalMs = Math.min(plan.nemesisIntervalMs, Math.ceil(plan.timeMs / 2));
  const shorterMs = Math.max(minIntervalMs, Math.round(intervalMs / 2));
  const faultSets = [...listFaultsOfCause(example), example.earlierFaults];
  const variants = [
    ...faultSets.map((faults) => withFaults(faults, intervalMs)),
    ...listAimedFlags(flags, example, system),
    ...faultSets.map((faults) => withFaults(faults, shorterMs)),
    flags,
  ];
  const lasting = variants.map((each) => addUnconditionalFaults(each, system));
  const distinct = new Map(lasting.map((each) => [JSON.stringify(each), each]));
  return [...distinct.values()].map((each) => ({ workload, flags: each }));
}

/**
 * A fix can remove what a fault waits for, such as a reply that is sent before its sync. A run in which
 * no fault acts is inconclusive, so a plan with only such faults could never confirm that fix.
 */
function addUnconditionalFaults(flags: PlanFlags, system: System): PlanFlags {
  const faults = String(flags.nemesis).split(',');
  const others = faults.map((fault) => findUnconditionalFault(fault, system));
  if (others.includes(undefined)) return flags;
  return { ...flags, nemesis: [...new Set([...faults, ...others])].join(',') };
}

/** Returns undefined unless the fault waits for a mistake of the system. */
function findUnconditionalFault(fault: string, system: System): string | undefined {
  const [name = '', variant = ''] = fault.split(':');
  const other = getNemeses(system)[name]?.selection.unconditionalVariants?.[variant];
  return other === undefined ? undefined : `${name}:${other}`;
}

/**
 * Schedules only the faults of the cause, each with the choices that it made, such as the event that an
 * ambush waited for. A whole schedule would not do: a run is not valid unless it injects every fault of
 * its schedule, and after a fix the later ones may no longer fit into its time.
 */
function listAimedFlags(flags: PlanFlags, { plan, cause }: Example, system: System): PlanFlags[] {
  const linked = listNeededFaults(cause);
  const faults = plan.faults.filter(({ kind }, at) =>
    linked.some(({ faultId, name }) => faultId === at && name === kind),
  );
  const outlivesFix = faults.some(
    ({ kind, variant }) => findUnconditionalFault(`${kind}:${variant}`, system) === undefined,
  );
  return outlivesFix ? [withSchedule(flags, { ...plan, faults }, system)] : [];
}

/** Leaves out what belongs to one day or one checkout. */
function toLastingPlan({ plan, startedAt }: Example, system: System): SeedPlan {
  const { workload, flags } = toSeedPlan(plan, system);
  const isDefaultDate = flags.date === planDate(undefined, Date.parse(startedAt));
  const lasting = omitFlags(flags, ['threshold', ...(isDefaultDate ? ['date'] : [])]);
  const needsSchedule = plan.nemesisFile !== undefined || plan.operations !== undefined;
  return { workload, flags: needsSchedule ? withSchedule(lasting, plan, system) : lasting };
}

function withSchedule(flags: PlanFlags, plan: Plan, system: System): PlanFlags {
  const schedule = formatSchedule(plan, getNemeses(system));
  const nemesis = schedule.length === 0 ? 'none' : JSON.stringify(schedule);
  return { ...omitFlags(flags, ['nemesis-interval']), nemesis };
}

/** An experiment has shown which fault the failure needs. Without one, the link says which it may need. */
function listNeededFaults(cause: Cause | undefined): LinkedFault[] {
  if (cause === undefined) return [];
  const { experiment, link } = cause;
  if (experiment?.outcome === 'no-fault') return [];
  const linked = listLinkedFaults(link);
  if (experiment?.outcome !== 'last-needed' || experiment.act.fault === undefined) return linked;
  return [...(isStorageLink(link) ? linked : []), experiment.act.fault];
}

/** Without a link, the failure may need no fault at all. */
function listFaultsOfCause({ cause }: Example): (readonly string[])[] {
  const names = listNeededFaults(cause).map(({ name, variant }) =>
    variant === undefined ? name : `${name}:${variant}`,
  );
  if (names.length > 0) return [[...new Set(names)].sort()];
  const mayNeedNone = cause === undefined || !isLinked(cause.link);
  return mayNeedNone || cause.experiment?.outcome === 'no-fault' ? [[]] : [];
}
