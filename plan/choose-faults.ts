import { intensities } from '../core/faults/nemesis.ts';
import { rngOf } from '../core/math/rng.ts';
import { countMinority, listFailoverRoles } from '../core/system/roles.ts';
import type { Mode, Plan, PlannedFault } from '../core/run/run.ts';
import {
  type FaultPlanOptions,
  type NemesisChoice,
  planFailoverFirst,
  planFaults,
} from '../runner/faults/fault-plan.ts';
import { planElections } from '../runner/faults/election-plan.ts';
import { usesNamespaces } from '../worlds/local/network-mode.ts';
import { UsageError } from '../core/failure.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { type Parts, getNemeses } from './registry/parts.ts';
import { whyTooFewNodes, whyFaultUnsupported } from './worlds/compatibility.ts';
import { findElectingRole, whyElectionsUnaimed } from './aimed-elections.ts';
import { chooseUpgrade } from './choose-upgrade.ts';
import { removeExcludedFaults } from './excluded-faults.ts';
import type { FaultSchedule } from './fault-schedule.ts';
import { createLeaderScope, dependsOnLeader, requireLeader } from './leader-faults.ts';
import {
  type NemesisScope,
  chooseNemeses,
  formatNemesisChoice,
  findViolatedAssumption,
  hasAllFaults,
  isAllFaults,
  listNamedVariants,
  mergeChoices,
  namesFault,
  parseAroundAll,
  parseNemesis,
} from './nemesis-choice.ts';
import type { RunChoices } from './options.ts';
import { planSchedule } from './plan-schedule.ts';
import { hasFaultsByRole, listRoleFaults, planRoleFaults } from './role-faults.ts';
import type { Swarm } from './swarm.ts';
import { whySimulatedFaultUnsupported } from '../worlds/simulator/go/support.ts';
import { whyFaultErasesMemory } from './worlds/in-memory.ts';
import { type FaultPlanner, getProcedure } from '../runner/procedure.ts';

/** The user's fault options. */
export interface FaultOptions extends Partial<RunChoices> {
  /** The content of `--nemesis-file`. */
  readonly schedule?: FaultSchedule | undefined;
}

/** The parts of the plan that are decided before its faults. */
export interface FaultPlanContext extends Pick<Plan, 'world' | 'settings' | 'nodes' | 'timeMs'> {
  readonly parts: Parts;
  readonly mode: Mode;
  readonly intervalMs: number;
  readonly seed: number;
  readonly swarm: Swarm | null;
}

type FaultDraft = Pick<
  Plan,
  'nemesis' | 'nemesisFile' | 'nemesisSchedule' | 'faults' | 'fullRestart' | 'clientLeader'
> &
  Partial<Pick<Plan, 'nemesisIntervalMs'>>;

/** Creates the fault fields of a plan. */
export function chooseFaults(
  options: FaultOptions,
  context: FaultPlanContext,
): FaultDraft & Pick<Plan, 'nemesisIntensity' | 'upgrade'> {
  const merged = draftFaults(options, context);
  const { nemesis = 'default', schedule } = options;
  const scope = createScope(context);
  const named = schedule === undefined ? listNamedVariants(nemesis, scope) : [];
  const names = [...new Set([...merged.nemesis, ...named])];
  // The command that reproduces a run names the variants that a swarm drew, and those that `kill,-kill:one` left.
  const isChosen =
    worldTraits[context.world].hasVirtualTime ||
    (context.swarm === null && nemesis.trim() !== 'default');
  const aimed = aimAtLeader(merged.faults, isChosen ? names : named, scope);
  const draft = { ...merged, nemesis: names, faults: aimed };
  const upgrade = chooseUpgrade(options.upgradeTo ?? [], context.parts.system, {
    ...context,
    ...draft,
  });
  const intensity = intensities.find((each) => each === options.nemesisIntensity);
  if (intensity === undefined) return { ...draft, ...upgrade };
  const faults = draft.faults.map((fault) => ({ intensity, ...fault }));
  return { ...draft, ...upgrade, nemesisIntensity: intensity, faults };
}

/** Makes the faults that these names select wait for the leader, if they depend on it. */
function aimAtLeader(
  faults: readonly PlannedFault[],
  names: readonly string[],
  scope: NemesisScope,
): readonly PlannedFault[] {
  return faults.map((planned) => {
    const { kind, variant } = planned;
    const nemesis = scope.known?.[kind];
    const isNamed = namesFault(names.join(), `${kind}:${variant}`);
    if (!isNamed || nemesis === undefined || !dependsOnLeader(nemesis, variant)) return planned;
    return requireLeader(planned, scope);
  });
}

/** Returns a plan with the faults of a schedule in place of its own. */
export function replaceFaults(plan: Plan, schedule: FaultSchedule, parts: Parts): Plan {
  const {
    upgrade,
    nemesisFile: _file,
    nemesisSchedule: _schedule,
    fullRestart: _restart,
    quietMs: _quiet,
    clientLeader: _leader,
    ...rest
  } = plan;
  const options = schedule.faults.length === 0 ? { nemesis: 'none' } : { schedule };
  const context = { ...plan, parts, intervalMs: plan.nemesisIntervalMs, swarm: null };
  const draft = draftFaults(options, { ...context, mode: plan.mode ?? 'safety' });
  return { ...rest, ...draft, ...(upgrade && draft.nemesis.includes('upgrade') && { upgrade }) };
}

/** The faults of a run: the user's schedule, the requested kinds, or the defaults. */
function draftFaults(options: FaultOptions, context: FaultPlanContext): FaultDraft {
  const { schedule } = options;
  const { parts, timeMs, seed, swarm } = context;
  const scope = createScope(context);
  if (schedule !== undefined) {
    const rng = rngOf(seed, 'schedule');
    const faults = planSchedule(schedule, { scope, timeMs, rng });
    if (faults.some((fault) => fault.nodes === undefined)) assertMajorityRemains(scope);
    const kinds = new Set(faults.map(({ kind }) => kind));
    const fullRestart = schedule.faults.some(({ at }) => at === 'end');
    if (fullRestart) kinds.add('kill');
    const { path } = schedule;
    const source =
      path === undefined
        ? { nemesisSchedule: JSON.stringify(schedule.faults) }
        : { nemesisFile: path };
    const clientLeader = faults[0]?.leader;
    return {
      nemesis: [...kinds].sort(),
      ...source,
      faults,
      ...(clientLeader && { clientLeader }),
      ...(fullRestart && { fullRestart }),
    };
  }
  const { planner } = getProcedure(parts.workload);
  if (planner !== undefined) return draftByPlanner(planner, options, context, scope);
  const nemesis = options.nemesis?.trim() === 'default' ? undefined : options.nemesis;
  // Maelstrom's exercises assume that nodes never crash.
  const usesTopology =
    nemesis === undefined &&
    !worldTraits[context.world].hasVirtualTime &&
    parts.system.driver.dialect !== 'maelstrom' &&
    !hasOwnFaults(parts);
  // A campaign generates its own schedule.
  const isTargeted = options.nemesisInterval === undefined && swarm === null;
  if (usesTopology && (isTargeted || hasFaultsByRole(scope.topology))) {
    return draftDefaultFaults(context, scope, isTargeted);
  }
  const named = chooseNemeses(nemesis, scope);
  const kinds =
    swarm !== null && hasAllFaults(nemesis)
      ? drawFaults(nemesis ?? '', swarm, scope, context)
      : named;
  if (kinds.length > 0) assertMajorityRemains(scope);
  return { nemesis: nameFaults(kinds, scope), faults: planFaults(toPlanOptions(kinds, context)) };
}

function draftByPlanner(
  planner: FaultPlanner,
  { nemesis = 'default', swarm = 'off' }: FaultOptions,
  context: FaultPlanContext,
  scope: NemesisScope,
): FaultDraft {
  const { parts, world, nodes, seed } = context;
  const parseIfPossible = (name: string): NemesisChoice[] => {
    try {
      return parseNemesis(name, scope);
    } catch (error) {
      if (error instanceof UsageError) return [];
      throw error;
    }
  };
  const parseWanted = () => (isAllFaults(nemesis) ? 'all' : parseNemesis(nemesis, scope));
  const chosen = planner.chooseFaults({
    system: parts.system,
    world,
    nodes,
    seed,
    isSwarm: swarm !== 'off',
    wanted: nemesis.trim() === 'default' ? 'default' : parseWanted(),
    listPossible: (names) =>
      removeExcludedFaults(names.flatMap(parseIfPossible), nemesis, scope.known),
  });
  const kinds = mergeChoices(chosen);
  return { nemesis: nameFaults(kinds, scope), faults: planner.planFaults(kinds, context) };
}

/** Draws some faults of `all`. Every seed owes those that the user has named besides. */
function drawFaults(
  text: string,
  swarm: Swarm,
  scope: NemesisScope,
  context: FaultPlanContext,
): readonly NemesisChoice[] {
  const { all, added } = parseAroundAll(text, scope);
  // A swarm may add variants that a fault's name does not select, and the user may have left those out.
  const drawn = removeExcludedFaults(swarm.faults(all), text, scope.known);
  const chosen = addClaimedFault(drawn.length > 0 ? drawn : all, all, context);
  return added.length === 0 ? chosen : mergeChoices([...chosen, ...added]);
}

/** No profile of a swarm aims at the faults of `mustSurvive`, so every second seed gets one of them, in turn. */
function addClaimedFault(
  drawn: readonly NemesisChoice[],
  all: readonly NemesisChoice[],
  { parts, seed }: FaultPlanContext,
): readonly NemesisChoice[] {
  const { mustSurvive } = parts.system.traits;
  const claimed = all.filter(({ nemesis }) => mustSurvive.includes(nemesis.name));
  const added = seed % 2 === 0 ? undefined : claimed[Math.floor(seed / 2) % claimed.length];
  return added === undefined ? drawn : mergeChoices([...drawn, added]);
}

/**
 * Whether the workload's default faults replace those of the topology. A workload that also
 * suits Maelstrom programs leaves out kills only for their sake.
 */
function hasOwnFaults({ workload }: Parts): boolean {
  return workload.dialect !== 'any' && workload.defaultFaults?.includes('partition') === false;
}

/** Targeted faults also force a failover in a quorum, aim at its elections, and end with a restart of all nodes. */
function draftDefaultFaults(
  context: FaultPlanContext,
  scope: NemesisScope,
  isTargeted: boolean,
): FaultDraft {
  const { system, workload } = context.parts;
  const { topology } = scope;
  const { defaultFaults = ['partition'] } = workload;
  // A seed's plan depends on the order of the kinds.
  const first = defaultFaults.filter((kind) => kind === 'partition');
  // A pause takes a node away as a kill does, but leaves its memory.
  const outages = system.traits.isInMemory ? ['kill', 'pause'] : ['kill'];
  const usual = [...new Set([...first, ...defaultFaults, ...outages])];
  const isByRole = hasFaultsByRole(topology);
  const kinds = isByRole
    ? listRoleFaults({ ...scope, usual })
    : chooseNemeses(undefined, { ...scope, usual });
  const targets = (kind: string): boolean =>
    isTargeted && kinds.some(({ nemesis }) => nemesis.name === kind);
  const forcesFailover =
    scope.hasNoLeader !== true &&
    listFailoverRoles(topology).length > 0 &&
    (targets('partition') || targets('kill'));
  // dtest cannot see whether an existing cluster stores its data.
  const restarts =
    targets('kill') && worldTraits[context.world].startsNodes && system.traits.fullRestart;
  // Roles have more kinds of faults to get through.
  const intervalMs = isByRole && isTargeted ? context.intervalMs / 2 : context.intervalMs;
  const options = { ...toPlanOptions(kinds, context), intervalMs };
  const plan = isByRole ? (each: FaultPlanOptions) => planRoleFaults(each, topology) : planFaults;
  const common = {
    nemesis: nameFaults(kinds, scope),
    ...(restarts ? { fullRestart: true as const } : {}),
    ...(isByRole ? { nemesisIntervalMs: intervalMs } : {}),
  };
  if (!forcesFailover) return { ...common, faults: plan(options) };
  const role = targets('partition') ? findElectingRole(system, context.nodes) : undefined;
  if (role === undefined || whyElectionsUnaimed(system, context) !== null) {
    return { ...common, faults: planFailoverFirst(options, plan) };
  }
  const faults = planElections(options, isByRole ? role.name : undefined, plan);
  return { ...common, nemesis: [...common.nemesis, 'ambush'], faults };
}

function createScope(context: FaultPlanContext): NemesisScope {
  const { parts, world, mode, nodes, settings, swarm } = context;
  const { system, workload } = parts;
  return {
    known: getNemeses(system),
    world,
    mode,
    topology: { nodes, roles: system.traits.roles },
    databases: system.launch.databases,
    isProtocol: worldTraits[world].hasVirtualTime && !system.launch.isUserProgram,
    aims: swarm?.isWide === true,
    hasNoLeader: system.traits.hasNoLeader,
    ...createLeaderScope(system, world, nodes),
    hasPacketLinks: () =>
      worldTraits[world].namespaceMechanisms !== undefined && usesNamespaces(system),
    outside: (kind) => findViolatedAssumption(system, kind, settings),
    impossible: (kind) => whyFaultUnsupported(system, kind, world) ?? whyTooFewNodes(kind, nodes),
    whyVariantImpossible: (fault) =>
      (worldTraits[world].hasVirtualTime ? whySimulatedFaultUnsupported(system, fault) : null) ??
      whyFaultErasesMemory(system, fault),
    usual: workload.defaultFaults,
    claimed: system.traits.mustSurvive,
  };
}

function toPlanOptions(
  kinds: readonly NemesisChoice[],
  { parts, world, timeMs, intervalMs, seed }: FaultPlanContext,
): FaultPlanOptions {
  const isReal = !worldTraits[world].hasVirtualTime;
  const leaderFirst = isReal && parts.system.traits.targetsLeaderFirst;
  const actions = parts.system.extensions?.nemeses ?? [];
  return { kinds, timeMs, intervalMs, leaderFirst, isReal, actions, rng: rngOf(seed, 'faults') };
}

function nameFaults(kinds: readonly NemesisChoice[], scope: NemesisScope): string[] {
  return mergeChoices(kinds).flatMap((choice) => formatNemesisChoice(choice, scope));
}

/** In liveness mode a majority must make progress, which a quorum of two cannot under any fault. */
function assertMajorityRemains({ mode, topology }: NemesisScope): void {
  if (mode !== 'liveness' || listFailoverRoles(topology).every((role) => countMinority(role) > 0))
    return;
  throw new UsageError(
    `expected at least 3 nodes, because --mode liveness needs a majority without faults, got ${topology.nodes}`,
  );
}
