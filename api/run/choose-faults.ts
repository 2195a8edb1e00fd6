import type { WorldName } from '../../core/cluster.ts';
import { intensities } from '../../core/nemesis.ts';
import { rngOf } from '../../core/rng.ts';
import type { Mode, Plan } from '../../core/run.ts';
import type { Settings } from '../../core/settings.ts';
import { planFailoverFirst, planFaults } from '../../runner/faults/fault-plan.ts';
import { usesNamespaces } from '../../worlds/local/network-mode.ts';
import { UsageError } from '../failure.ts';
import { type Parts, getNemeses } from '../registry/parts.ts';
import { whyTooFewNodes, whyFaultUnsupported } from '../worlds/compatibility.ts';
import { chooseUpgrade } from './choose-upgrade.ts';
import type { FaultSchedule } from './fault-schedule.ts';
import {
  type NemesisScope,
  chooseNemeses,
  findVariantWorld,
  formatNemesisChoice,
} from './nemesis-choice.ts';
import { planSchedule } from './plan-schedule.ts';
import type { Swarm } from './swarm.ts';

/** The user's fault options. */
export interface FaultOptions {
  readonly nemesis?: string | undefined;
  readonly nemesisInterval?: string | undefined;
  readonly nemesisIntensity?: string | undefined;
  readonly upgradeTo?: readonly string[] | undefined;
  /** The content of `--nemesis-file`. */
  readonly schedule?: FaultSchedule | undefined;
}

/** The parts of the plan that are decided before its faults. */
export interface FaultPlanContext {
  readonly parts: Parts;
  readonly world: WorldName;
  readonly mode: Mode;
  readonly settings: Settings;
  readonly nodes: number;
  readonly timeMs: number;
  readonly intervalMs: number;
  readonly seed: number;
  readonly swarm: Swarm | null;
}

/** Creates the fault fields of a plan. */
export function chooseFaults(
  options: FaultOptions,
  frame: FaultPlanContext,
): Pick<
  Plan,
  'nemesis' | 'nemesisFile' | 'nemesisIntensity' | 'upgrade' | 'faults' | 'fullRestart'
> {
  const draft = draftFaults(options, frame);
  const upgrade = chooseUpgrade(options.upgradeTo ?? [], frame.parts.system, {
    ...frame,
    ...draft,
  });
  const intensity = intensities.find((each) => each === options.nemesisIntensity);
  if (intensity === undefined) return { ...draft, ...upgrade };
  const faults = draft.faults.map((fault) => ({ intensity, ...fault }));
  return { ...draft, ...upgrade, nemesisIntensity: intensity, faults };
}

/** The faults of a run: the user's schedule, or seeded random faults of the requested kinds. */
function draftFaults(
  { nemesis: wanted, nemesisInterval, schedule }: FaultOptions,
  { parts: { system, workload }, swarm, ...frame }: FaultPlanContext,
): Pick<Plan, 'nemesis' | 'nemesisFile' | 'faults' | 'fullRestart'> {
  const { world, mode, nodes, timeMs, seed } = frame;
  const nemesis = wanted?.trim() === 'default' ? undefined : wanted;
  // Maelstrom's exercises assume that nodes never crash, and a campaign generates its own schedule.
  const isTargeted =
    nemesis === undefined &&
    nemesisInterval === undefined &&
    world !== 'sim' &&
    swarm === null &&
    system.driver.dialect !== 'maelstrom' &&
    workload.defaultFaults?.includes('partition') !== false;
  const scope: NemesisScope = {
    known: getNemeses(system),
    world,
    mode,
    aims: swarm?.isWide === true,
    hasPacketLinks: () => world === 'local' && usesNamespaces(system),
    outside: (kind) => system.constraints?.violatedAssumption?.(kind, frame.settings) ?? null,
    impossible: (kind) => whyFaultUnsupported(system, kind, world) ?? whyTooFewNodes(kind, nodes),
    usual: isTargeted
      ? [...new Set(['partition', ...(workload.defaultFaults ?? []), 'kill'])]
      : workload.defaultFaults,
  };
  if (schedule !== undefined) {
    const hasNoLeader = system.traits?.hasNoLeader === true;
    const rng = rngOf(seed, 'schedule');
    const faults = planSchedule(schedule, { scope, nodes, timeMs, hasNoLeader, rng });
    if (faults.some((fault) => fault.nodes === undefined)) assertMajorityPossible(nodes);
    const kinds = new Set(faults.map(({ kind }) => kind));
    return { nemesis: [...kinds].sort(), nemesisFile: schedule.path, faults };
  }
  const named = chooseNemeses(nemesis, scope);
  const kinds = nemesis?.trim() === 'all' ? (swarm?.faults(named) ?? named) : named;
  if (kinds.length > 0) assertMajorityPossible(nodes);
  const targets = (kind: string): boolean =>
    isTargeted && kinds.some((each) => each.nemesis.name === kind);
  const forcesFailover = nodes > 1 && (targets('partition') || targets('kill'));
  // dtest cannot see whether an existing cluster stores its data.
  const restarts = targets('kill') && world !== 'there' && system.traits?.fullRestart !== false;
  return {
    nemesis: kinds.flatMap((choice) =>
      formatNemesisChoice(choice, findVariantWorld(choice.nemesis, scope)),
    ),
    ...(restarts ? { fullRestart: true } : {}),
    faults: (forcesFailover ? planFailoverFirst : planFaults)({
      kinds,
      timeMs,
      intervalMs: frame.intervalMs,
      leaderFirst: system.traits?.targetsLeaderFirst === true,
      rng: rngOf(seed, 'faults'),
    }),
  };
}

/** Faults never target a majority, which is impossible with two nodes. A single node is exempt. */
function assertMajorityPossible(nodes: number): void {
  if (nodes !== 2) return;
  throw new UsageError(
    `expected at least 3 nodes, so that faults leave a majority, got --nodes ${nodes}; use more, or --nemesis none`,
  );
}
