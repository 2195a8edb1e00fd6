import type { WorldName } from '../../core/cluster/cluster.ts';
import { isAvailableIn } from '../../core/faults/mechanisms.ts';
import type { Plan, PlannedFault } from '../../core/run/run.ts';
import { defaultOf } from '../../core/options/settings.ts';
import { defaultEnvironment } from '../../worlds/simulator/environment.ts';
import { type System, getDefaultNodes } from '../../core/system/system.ts';
import { getNemeses } from '../../plan/registry/parts.ts';
import {
  listIneffectiveSettings,
  whyFaultUnsupported,
  whyTooFewNodes,
} from '../../plan/worlds/compatibility.ts';
import { withFaults } from '../../runner/shrink/plan-parts.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { Repetition } from '../../runner/schedule/explicit-plan.ts';
import { type LostFault, releaseTargets } from '../../runner/schedule/schedule.ts';
import { planNodes } from '../../plan/plan.ts';
import { supportsGeography } from '../../plan/geography.ts';
import { whySimulatedFaultUnsupported } from '../../worlds/simulator/go/support.ts';

/** Reports a setting or a condition that a replay cannot reproduce. Unlike a lost fault, it is only a note. */
export type Drop = (what: string) => void;

/** Converts a plan for another world, keeping the times of its operations and faults. */
export function moveToWorld(plan: Plan, world: WorldName, system: System, drop: Drop): Plan {
  if (plan.world === world) return plan;
  if (plan.geography !== undefined && !supportsGeography(world)) {
    drop('the distances between the nodes');
    return moveToWorld({ ...plan, geography: undefined }, world, system, drop);
  }
  const {
    conditions,
    hasOpaqueNodes: _,
    hasUnusedKeys: _keys,
    electionMs: _election,
    measuredFailover: _failover,
    programSha256: _program,
    ...rest
  } = plan;
  const settings = { ...plan.settings };
  for (const spec of listIneffectiveSettings(system, plan.settings, world)) {
    drop(`the setting ${spec.name}=${settings[spec.name]}`);
    settings[spec.name] = defaultOf(spec, plan.settings);
  }
  if (conditions !== undefined) drop('the simulated network, disks and clocks');
  const moved = { ...rest, ...planNodes(system, world), settings };
  if (worldTraits[world].hasRealProcesses) return moved;
  drop('network and disk delays and clock errors: the simulation has almost none');
  return { ...moved, conditions: defaultEnvironment };
}

/** Returns the size of a system's cluster that is closest to the wanted one. */
export function chooseNodeCount(system: System, wanted: number): number {
  const { roles, maxNodes } = system.traits;
  const isFixed = (roles ?? system.existing) !== undefined || system.traits.statesNodes;
  return isFixed ? getDefaultNodes(system) : Math.min(wanted, maxNodes);
}

/** Converts a plan for another system. Recorded targets mean nothing among other nodes. */
export function moveToSystem(repetition: Repetition, system: System): Repetition {
  const saved = repetition.plan;
  const {
    roles: savedRoles,
    upgrade: _upgrade,
    hasOpaqueNodes: _opaque,
    hasUnusedKeys: _keys,
    electionMs: _election,
    measuredFailover: _failover,
    programSha256: _program,
    ...rest
  } = saved;
  const roles = system.traits.roles;
  const nodes = chooseNodeCount(system, saved.nodes);
  const checksMismatches = saved.checksMismatches === true && !system.traits.mayCompareStaleValues;
  const moved = {
    ...rest,
    ...planNodes(system, saved.world),
    checksMismatches,
    nodes,
    ...(roles && { roles }),
  };
  const supported = removeUnsupportedFaults({ ...repetition, plan: moved }, system);
  if (nodes === saved.nodes && JSON.stringify(roles) === JSON.stringify(savedRoles))
    return supported;

  const { clientLeader: _leader, ...plan } = supported.plan;
  const why = `${system.name} has other nodes, so new targets were chosen`;
  const faults = plan.faults
    .map(releaseTargets)
    .map(({ nodes: _nodes, role: _role, peerRole: _peerRole, ...timing }) => timing);
  return {
    plan: { ...plan, faults, nemesis: [...new Set(faults.map(({ kind }) => kind))] },
    losses: [...supported.losses, ...plan.faults.map((fault) => toLostFault(fault, why))],
  };
}

/** Moves the faults that the plan's world cannot inject into the system to the losses. */
export function removeUnsupportedFaults(repetition: Repetition, system: System): Repetition {
  const { plan } = repetition;
  const losses = [...repetition.losses];
  const faults = plan.faults.filter((fault) => {
    const why = whyImpossible(fault, plan, system);
    if (why !== null) losses.push(toLostFault(fault, why));
    return why === null;
  });
  const kept = faults.length === plan.faults.length ? plan : withFaults(plan, faults);
  const { fullRestart, ...withoutRestart } = kept;
  const { hasRealProcesses, startsNodes } = worldTraits[plan.world];
  const mayRestart = hasRealProcesses && startsNodes && system.traits.fullRestart;
  if (fullRestart !== true || mayRestart) return { ...repetition, plan: kept, losses };
  const why = `${system.name} has no final restart in ${plan.world}`;
  if (repetition.hasRestarted === true) losses.push({ fault: 'kill:all', why });
  return { plan: withoutRestart, losses };
}

function toLostFault(
  { kind, variant, atMs, durationMs, fault }: PlannedFault,
  why: string,
): LostFault {
  const nodes = fault?.targets ?? [];
  return { fault: `${kind}:${variant}`, atMs, durationMs, ...(nodes.length > 0 && { nodes }), why };
}

function whyImpossible({ kind, variant }: PlannedFault, plan: Plan, system: System): string | null {
  const { world, nodes, upgrade } = plan;
  const nemesis = getNemeses(system)[kind];
  if (!nemesis || (kind === 'upgrade' && !upgrade)) return `it is not defined for ${system.name}`;
  if (!isAvailableIn(world, nemesis, variant)) return `${world} cannot inject it`;
  const notSimulated = worldTraits[world].hasVirtualTime
    ? whySimulatedFaultUnsupported(system, `${kind}:${variant}`)
    : null;
  return notSimulated ?? whyFaultUnsupported(system, kind, world) ?? whyTooFewNodes(kind, nodes);
}
