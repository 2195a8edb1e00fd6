// Plans the workload `api`, whose faults come one at a time, between its requests or within one.
import { isCrash, roundMs } from './observations/transcript.ts';
import { worldNames, worldTraits } from '../core/cluster/world-traits.ts';
import { UsageError } from '../core/failure.ts';
import { type Rng, rngOf } from '../core/math/rng.ts';
import type { Plan, PlannedFault } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import { defaultEnvironment } from '../worlds/simulator/environment.ts';
import type { NemesisChoice } from '../runner/faults/fault-plan.ts';
import type { FaultRequest, FaultPlanner } from '../runner/procedure.ts';
import type { WorldName } from '../core/cluster/cluster.ts';
import { apiOps } from '../core/api/description.ts';

/** The observer must see that a node was down, or the fault would seem to have had no effect. */
const faultMs = 400;
/** A crash needs a run with the same beginning for comparison, which is cheapest without other faults. */
const crashShare = 1 / 3;
/** A campaign begins with plain restarts, which find more and are conclusive on more services. */
const firstCrashSeed = 3;

export const planner: FaultPlanner = {
  adaptSystem,
  explainUnsupported: ({ name }) =>
    `the workload "api" needs a description, which the system "${name}" lacks; add a field such as \`api: './openapi.json'\` to a system file`,
  chooseFaults,
  planFaults,
  finishPlan,
};

function adaptSystem(system: System): System {
  const { driver, constraints, launch } = system;
  if (driver.api === undefined) return system;
  const checkOwn = (world: WorldName): string | null => constraints?.checkWorld?.(world) ?? null;
  const whyOpen = (world: WorldName): string | null => {
    const { canIsolate, runsImages } = worldTraits[world];
    if (!canIsolate) return 'this world gives them one';
    // Its containers would need the programs and the libraries of this machine.
    return runsImages && launch.image.kind === 'host'
      ? 'containers need an `image` for that'
      : null;
  };
  const checkWorld = (world: WorldName): string | null => {
    const reason = whyOpen(world);
    if (reason === null) return checkOwn(world);
    const others = worldNames.filter((each) => (whyOpen(each) ?? checkOwn(each)) === null);
    const remedy =
      others.length > 0
        ? `use --world ${others.join(' or ')}`
        : 'add an `image` or a `command`, or remove `api`';
    return `the workload api needs nodes without a route out, and ${reason}; ${remedy}`;
  };
  return {
    ...system,
    driver: { ...driver, operations: [...driver.operations, apiOps.read, apiOps.write] },
    traits: { ...system.traits, mayBeAskedToExit: true },
    constraints: { ...constraints, checkWorld },
  };
}

/** Chooses the kinds of faults. Those that only disturb requests in flight are no part of `all`. */
function chooseFaults(request: FaultRequest): NemesisChoice[] {
  const { wanted, isSwarm, seed } = request;
  if (typeof wanted !== 'string') return wanted.map(restrictAmbush);
  const all = request.listPossible(listUsualFaults(request));
  const { crashes = [], others = [] } = Object.groupBy(all, ({ nemesis: { name } }) =>
    name === 'ambush' ? 'crashes' : 'others',
  );
  if (!isSwarm) return wanted === 'default' ? others : [...others, ...crashes];
  const rng = rngOf(seed, 'api faults');
  const isDrawn = seed >= firstCrashSeed && rng.float() < crashShare;
  const isCrashSeed = crashes.length > 0 && (others.length === 0 || isDrawn);
  return isCrashSeed ? [rng.pick(crashes)] : others;
}

function listUsualFaults({ system: { traits, extensions }, world, nodes }: FaultRequest): string[] {
  const mayRestartAll = traits.fullRestart;
  const variants = [
    ...(nodes > 1 || !mayRestartAll ? ['one'] : []),
    ...(mayRestartAll ? ['all'] : []),
  ];
  const kinds = worldTraits[world].hasVirtualTime ? ['kill', 'stop', 'power'] : ['kill', 'stop'];
  return [
    ...kinds.flatMap((kind) => variants.map((variant) => `${kind}:${variant}`)),
    ...(extensions?.nemeses ?? []).map(({ name }) => name),
    ...(worldTraits[world].hasVirtualTime ? ['ambush:kill', 'ambush:power'] : []),
  ];
}

function restrictAmbush(choice: NemesisChoice): NemesisChoice {
  if (choice.nemesis.name !== 'ambush') return choice;
  const variants = choice.variants.filter((variant) => isCrash({ kind: 'ambush', variant }));
  if (variants.length > 0) return { ...choice, variants };
  throw new UsageError(
    'expected ambush:kill or ambush:power with --world sim, which are the only ambushes of the workload api',
  );
}

/** Plans one round for each fault. Every kind occurs, a crash first and only once, and an operator's action before a restart. */
function planFaults(
  kinds: readonly NemesisChoice[],
  { seed, timeMs }: Pick<Plan, 'seed' | 'timeMs'>,
): PlannedFault[] {
  const rng = rngOf(seed, 'faults');
  const sorted = kinds.toSorted((one, other) =>
    one.nemesis.name.localeCompare(other.nemesis.name, 'en'),
  );
  const { crashes = [], others = [] } = Object.groupBy(sorted, ({ nemesis }) =>
    nemesis.name === 'ambush' ? 'crashes' : 'others',
  );
  const count = Math.max(others.length, Math.round(timeMs / roundMs));
  const cycles = Array.from({ length: count }, () => orderCycle(others, rng));
  return [...crashes, ...cycles.flat().slice(0, count)].map(
    ({ nemesis, variants, ...aim }, round) => ({
      kind: nemesis.name,
      variant: rng.pick(variants),
      draw: rng.int(0, 2 ** 32 - 1),
      ...aim,
      atMs: round * roundMs,
      durationMs: faultMs,
    }),
  );
}

function orderCycle(kinds: readonly NemesisChoice[], rng: Rng): NemesisChoice[] {
  const order = rng.shuffle(kinds);
  const lastRestart = order.findLast(({ nemesis }) => nemesis.effects.holdsProcess === 'down');
  return lastRestart === undefined
    ? order
    : [...order.filter((each) => each !== lastRestart), lastRestart];
}

/** Gives a plan one client, and a simulation in which only its faults disturb the nodes, but which keeps its race detector. Throws if an option rules that out. */
function finishPlan(
  plan: Plan,
  { launch: { databases } }: System,
  { concurrency = 1 }: { readonly concurrency?: number | undefined },
): Plan {
  const { world, viaBalancer, mode, conditions } = plan;
  if (!worldTraits[world].startsNodes) {
    throw new UsageError(
      'expected a cluster that dtest starts, because the workload api sends every request that its description has; remove `addresses`',
    );
  }
  // A statement proxy would give the isolated nodes a route to the user's own database.
  const external = databases.find(({ server }) => typeof server !== 'string');
  if (external !== undefined) {
    throw new UsageError(
      `expected a database that dtest starts, because the workload api sends every request that its description has; remove \`url\` from the role ${external.role}`,
    );
  }
  const flag = [
    concurrency > 1 && '--concurrency',
    viaBalancer !== undefined && '--via-balancer',
    mode === 'liveness' && '--mode liveness',
  ].find(Boolean);
  if (typeof flag === 'string')
    throw new UsageError(
      `expected no ${flag}, because the workload api sends one request at a time to a node of its choice`,
    );
  const calm = conditions && {
    ...defaultEnvironment,
    clocks: { ...conditions.clocks, drift: 0 },
    isStartSaved: true as const,
    ...(conditions.detectsRaces && { detectsRaces: conditions.detectsRaces }),
  };
  return { ...plan, concurrency: 1, ...(calm && { conditions: calm }) };
}
