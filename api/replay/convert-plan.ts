import { type WorldName, formatWorld } from '../../core/cluster.ts';
import type { Plan, PlannedFault } from '../../core/run.ts';
import { defaultOf } from '../../core/settings.ts';
import { isAvailableIn } from '../../core/nemesis.ts';
import { defaultConditions } from '../../worlds/simulator/conditions.ts';
import { type System, getDefaultNodes } from '../../core/system.ts';
import { getNemeses } from '../registry/parts.ts';
import {
  listIneffectiveSettings,
  whyFaultUnsupported,
  whyTooFewNodes,
} from '../worlds/compatibility.ts';
import { withFaults } from '../../runner/shrink/plan-parts.ts';
import { supportsGeography } from '../plan/geography.ts';

/** Reports something that a replay cannot reproduce. */
export type Drop = (what: string) => void;

/** Converts a plan for another world, keeping the times of its operations and faults. */
export function moveToWorld(plan: Plan, world: WorldName, system: System, drop: Drop): Plan {
  if (plan.world === world) return plan;
  if (plan.geography !== undefined && !supportsGeography(world)) {
    drop('the distances between the nodes');
    return moveToWorld({ ...plan, geography: undefined }, world, system, drop);
  }
  const { conditions, ...rest } = dropUnsupportedFaults({ ...plan, world }, system, drop);
  const settings = { ...plan.settings };
  for (const spec of listIneffectiveSettings(system, plan.settings, world)) {
    drop(`the setting ${spec.name}=${settings[spec.name]}`);
    settings[spec.name] = defaultOf(spec, plan.settings);
  }
  if (conditions !== undefined) drop('the simulated network, disks and clocks');
  if (world !== 'sim') return { ...rest, settings };
  drop('network and disk delays and clock errors: the simulation has almost none');
  return { ...rest, settings, conditions: defaultConditions };
}

/** Returns the size of a system's cluster that is closest to the wanted one. */
export function chooseNodeCount(system: System, wanted: number): number {
  const { roles, maxNodes = Infinity } = system.traits ?? {};
  const isFixed = (roles ?? system.existing) !== undefined || system.traits?.statesNodes === true;
  return isFixed ? getDefaultNodes(system) : Math.min(wanted, maxNodes);
}

/** Converts a plan for another system. Recorded targets mean nothing among other nodes. */
export function moveToSystem(saved: Plan, system: System, drop: Drop): Plan {
  const { roles: savedRoles, fullRestart, upgrade: _, ...rest } = saved;
  const roles = system.traits?.roles;
  const nodes = chooseNodeCount(system, saved.nodes);
  const mayRestart = system.existing === undefined && system.traits?.fullRestart !== false;
  if (fullRestart && !mayRestart) drop('the restart of all nodes');
  const kept = fullRestart && mayRestart ? { ...rest, fullRestart } : rest;
  const plan = dropUnsupportedFaults({ ...kept, nodes, ...(roles && { roles }) }, system, drop);
  if (nodes === saved.nodes && JSON.stringify(roles) === JSON.stringify(savedRoles)) return plan;
  drop(`the nodes and the targets of faults, because ${system.name} has other nodes`);
  const faults = plan.faults.map(
    ({ fault: _f, nodes: _n, leader: _l, role: _r, peerRole: _p, ...timing }) => timing,
  );
  return { ...plan, faults, nemesis: [...new Set(faults.map(({ kind }) => kind))] };
}

/** Removes the faults that the plan's world cannot inject into the system. */
export function dropUnsupportedFaults(plan: Plan, system: System, drop: Drop): Plan {
  const faults = plan.faults.filter((fault) => {
    const reason = whyImpossible(fault, plan, system);
    if (reason !== null) drop(`${fault.kind}:${fault.variant} faults, because ${reason}`);
    return reason === null;
  });
  return faults.length === plan.faults.length ? plan : withFaults(plan, faults);
}

function whyImpossible({ kind, variant }: PlannedFault, plan: Plan, system: System): string | null {
  const { world, nodes, upgrade } = plan;
  const nemesis = getNemeses(system)[kind];
  if (!nemesis || (kind === 'upgrade' && !upgrade)) return 'they belong to the saved system';
  if (!isAvailableIn(world, nemesis, variant)) return `${formatWorld(world)} cannot inject them`;
  return whyFaultUnsupported(system, kind, world) ?? whyTooFewNodes(kind, nodes);
}
