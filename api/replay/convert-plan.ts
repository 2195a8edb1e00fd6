import { isDeepStrictEqual } from 'node:util';
import { type WorldName, formatWorld } from '../../core/cluster.ts';
import type { Plan, PlannedFault } from '../../core/run.ts';
import { defaultOf } from '../../core/settings.ts';
import { isAvailableIn } from '../../core/nemesis.ts';
import { defaultConditions } from '../../worlds/simulator/conditions.ts';
import { type System, getDefaultNodes } from '../../core/system.ts';
import { getNemeses } from '../registry/parts.ts';
import {
  assertWorldSupported,
  listIneffectiveSettings,
  whyFaultUnsupported,
  whyTooFewNodes,
} from '../worlds/compatibility.ts';
import { withFaults } from '../../runner/shrink/plan-parts.ts';
import { plural } from '../../reports/format.ts';

/** A plan for another world or system, with one line in `left` for each thing that it cannot reproduce. */
export interface ConvertedPlan {
  readonly plan: Plan;
  readonly left: readonly string[];
}

/** Converts a plan for another world or system, keeping the times of its operations and faults. */
export function convertPlan(
  plan: Plan,
  world: WorldName,
  system: System,
  isOtherSystem: boolean,
): ConvertedPlan {
  if (plan.world === world && !isOtherSystem) return { plan, left: [] };
  assertWorldSupported(system, world);
  const moved = plan.world === world ? { plan, left: [] } : moveToWorld(plan, world, system);
  const adopted = isOtherSystem ? adoptTopology(moved.plan, system) : { ...moved, left: [] };
  const supported = dropUnsupportedFaults(adopted.plan, system);
  return { ...supported, left: [...supported.left, ...adopted.left, ...moved.left] };
}

function moveToWorld(plan: Plan, world: WorldName, system: System): ConvertedPlan {
  const { conditions, ...rest } = plan;
  const elsewhere = listIneffectiveSettings(system, plan.settings, world);
  const left = [
    ...elsewhere.map(({ name }) => `the setting ${name}=${plan.settings[name] ?? ''}`),
    ...(conditions === undefined ? [] : [`the simulated ${describeConditions(conditions)}`]),
    ...(world === 'sim'
      ? [`network and disk delays and clock errors: the simulation has almost none`]
      : []),
  ];
  return {
    plan: {
      ...rest,
      world,
      settings: {
        ...plan.settings,
        ...Object.fromEntries(elsewhere.map((spec) => [spec.name, defaultOf(spec, plan.settings)])),
      },
      ...(world === 'sim' ? { conditions: defaultConditions } : {}),
    },
    left,
  };
}

/** Gives a plan the nodes of another system. Recorded targets mean nothing among other nodes. */
function adoptTopology(saved: Plan, system: System): ConvertedPlan {
  const { roles: savedRoles, fullRestart, ...rest } = saved;
  const { roles, statesNodes, maxNodes = Infinity } = system.traits ?? {};
  const isFixed = (roles ?? system.existing) !== undefined || statesNodes === true;
  const nodes = isFixed ? getDefaultNodes(system) : Math.min(saved.nodes, maxNodes);
  const mayRestart = system.existing === undefined && system.traits?.fullRestart !== false;
  const plan = {
    ...rest,
    nodes,
    ...(roles && { roles }),
    ...(fullRestart && mayRestart && { fullRestart }),
  };
  const left = fullRestart === true && !mayRestart ? ['the restart of all nodes'] : [];
  const listGroups = (all: Plan['roles']) => all?.map((role) => [role.name, role.nodes]);
  if (nodes === saved.nodes && isDeepStrictEqual(listGroups(roles), listGroups(savedRoles))) {
    return { plan, left };
  }
  const faults = saved.faults.map(
    ({ fault: _fault, nodes: _nodes, role: _role, peerRole: _peerRole, ...untargeted }) =>
      untargeted,
  );
  return {
    plan: { ...plan, faults, nemesis: [...new Set(faults.map(({ kind }) => kind))] },
    left: [...left, `the nodes and the targets of faults, because ${system.name} has other nodes`],
  };
}

/** Removes the faults that the plan's world cannot inject into the system. */
export function dropUnsupportedFaults(plan: Plan, system: System): ConvertedPlan {
  const { world } = plan;
  const describeProblem = ({ kind, variant }: PlannedFault): string | null => {
    const nemesis = getNemeses(system)[kind];
    if (nemesis === undefined) return `which ${system.name} does not define`;
    if (!isAvailableIn(world, nemesis, variant)) return `which ${formatWorld(world)} cannot inject`;
    const reason = whyFaultUnsupported(system, kind, world) ?? whyTooFewNodes(kind, plan.nodes);
    return reason && `because ${reason}`;
  };
  const faults = plan.faults.filter((fault) => describeProblem(fault) === null);
  const dropped = plan.faults.filter((fault) => !faults.includes(fault));
  const left = dropped.map((fault) => {
    const same = dropped.filter(
      ({ kind, variant }) => kind === fault.kind && variant === fault.variant,
    );
    return `${plural(same.length, `${fault.kind}:${fault.variant} fault`)}, ${describeProblem(fault)}`;
  });
  return { plan: withFaults(plan, faults), left: [...new Set(left)] };
}

/** Describes simulated conditions, such as `network (0.2–20 ms, loss 3 %), disks (…)`. */
function describeConditions({ network, disk, clocks }: NonNullable<Plan['conditions']>): string {
  const formatRate = (name: string, value: number): string[] =>
    value === 0 ? [] : [`${name} ${(100 * value).toFixed(1)} %`];
  const impairments = [
    `${network.delayMs.join('–')} ms`,
    ...formatRate('loss', network.loss),
    ...formatRate('duplication', network.duplication),
    ...formatRate('reordering', network.reordering),
  ];
  const parts = [
    `network (${impairments.join(', ')})`,
    `disks (a sync takes ${disk.syncMs.join('–')} ms)`,
    ...formatRate('clocks that drift up to', clocks.drift),
  ];
  return parts.join(', ');
}
