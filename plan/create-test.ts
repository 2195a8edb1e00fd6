import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import type { World } from '../core/cluster/world.ts';
import { withLeaderClaims } from '../runner/clients/leader-reads.ts';
import { drawLengths, withLongValues } from '../runner/clients/long-values.ts';
import type { Test } from '../runner/test.ts';
import { chooseLoadBalancer } from '../worlds/load-balancer/choose-load-balancer.ts';
import { lookUp } from '../core/collections/lookup.ts';
import { ownerMark } from '../worlds/shared/owner.ts';
import { type Parts, getNemeses } from './registry/parts.ts';
import { realClock } from '../worlds/shared/real-clock.ts';
import { watchHeap } from '../worlds/shared/heap-watch.ts';

export interface TestRequest {
  readonly plan: Plan;
  /** The plan's workload and system. */
  readonly parts: Parts;
  readonly world: World;
  readonly keep: boolean;
  /** Takes over the removal of the nodes' directories. Default: they are removed after the execution. */
  readonly cleanup?: AsyncDisposableStack;
}

/** Assembles the runner's input from a plan. */
export function createTest(
  { plan, parts, world, keep }: TestRequest,
  { runId, workDir }: { readonly runId: string; readonly workDir: string },
): Test {
  const known = getNemeses(parts.system);
  const kinds = new Set(plan.faults.map(({ kind }) => kind));
  if (plan.fullRestart === true) kinds.add('kill');
  const clock = world.time?.clock ?? realClock;
  const sending = withPlannedValues(
    { ...parts, system: withPlannedInvariants(parts.system, plan) },
    plan,
  );
  const asksLeaders = plan.checkerOptions?.staleReads === 'followers';
  const system = asksLeaders ? withLeaderClaims(sending, clock) : sending;
  const { viaBalancer } = plan;
  return {
    plan,
    ...(viaBalancer === undefined
      ? {}
      : { openLoadBalancer: chooseLoadBalancer(viaBalancer, system) }),
    world,
    ...parts,
    system,
    nemeses: new Map([...kinds].map((kind) => [kind, lookUp('fault', known, kind)])),
    clock,
    isHeapFull: watchHeap(),
    cluster: { runId, owner: ownerMark(), keep, workDir },
  };
}

function withPlannedValues(parts: Parts, { valueSizes }: Plan): System {
  return valueSizes === undefined
    ? parts.system
    : withLongValues(parts, drawLengths(valueSizes, parts.workload));
}

function withPlannedInvariants(system: System, plan: Plan): System {
  if (plan.invariants !== 'off') return system;
  const simulation = { ...system.simulation, invariants: [], behaviorInvariants: [] };
  return { ...system, simulation };
}
