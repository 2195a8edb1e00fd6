import type { Link } from '../core/cluster/cluster.ts';
import { blameInput } from '../core/failure.ts';
import { isObject } from '../core/json.ts';
import { assertKnown } from '../core/options/nearest.ts';
import type { Fault } from '../core/faults/nemesis.ts';
import { type NodeId, nodeIds } from '../core/cluster/node-id.ts';
import type { Rng } from '../core/math/rng.ts';
import { mapNodeNames, mapNodeReferences } from '../core/system/roles.ts';
import type { PlannedFault } from '../core/run/run.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { listNamedNodes } from '../runner/faults/fault-nodes.ts';
import { type NemesisChoice, planFaults } from '../runner/faults/fault-plan.ts';
import { formatDuration, parseDuration } from './options/durations.ts';
import { type FaultSchedule, type ScheduledFault, nameEntry } from './fault-schedule.ts';
import { dependsOnLeader, requireLeader } from './leader-faults.ts';
import { targetsExactly } from './named-targets.ts';
import { type NemesisScope, parseNemesis } from './nemesis-choice.ts';

export interface ScheduleContext {
  readonly scope: NemesisScope;
  readonly timeMs: number;
  readonly rng: Rng;
}

const defaultDurationMs = 5000;

/**
 * Plans the faults of a schedule, in order of their start. The seed chooses whatever the schedule
 * leaves open.
 */
export function planSchedule(
  { path, faults }: FaultSchedule,
  context: ScheduleContext,
): PlannedFault[] {
  const planned = faults.flatMap((fault, at) =>
    blameInput(nameEntry(path, at), () =>
      planOne(fault, { ...context, rng: context.rng.split(String(at)) }),
    ),
  );
  return planned.sort((a, b) => a.atMs - b.atMs);
}

function planOne(scheduled: ScheduledFault, context: ScheduleContext): PlannedFault[] {
  const { scope, timeMs, rng } = context;
  const { afterElections, every, intensity, file, seed } = scheduled;
  const nodes = scheduled.nodes && resolveNodes(scheduled.nodes, scope);
  const [leader, ...others] =
    scheduled.leader === undefined ? [] : resolveNodes([scheduled.leader], scope);
  if (others.length > 0) throw new Error('expected one node as "leader", got a role');
  if (afterElections !== undefined && scope.hasNoLeader === true) {
    throw new Error('expected no "afterElections": the system has no leader');
  }
  const choices = restrictToTargets(parseNemesis(scheduled.fault, scope), nodes, context);
  const { hasRealProcesses, startsNodes } = worldTraits[scope.world];
  if (
    file !== undefined &&
    (!hasRealProcesses || choices.some(({ nemesis }) => !nemesis.selection.takesFile))
  ) {
    throw new Error('expected "file" only with the fault "corrupt", in --world local or docker');
  }
  if (scheduled.at === 'end') {
    const isPlain = scheduled.fault === 'kill:all' && Object.keys(scheduled).length === 2;
    if (isPlain && hasRealProcesses && startsNodes) return [];
    throw new Error('expected "end" only with "kill:all" alone, on real nodes that dtest starts');
  }
  const startMs = parseTime(scheduled.at ?? '0s', 'at');
  if (startMs >= timeMs) {
    throw new Error(
      `expected it to begin before the run ends after ${formatDuration(timeMs)} (--time), got ${scheduled.at ?? ''}`,
    );
  }
  const durationMs = scheduled.for === undefined ? undefined : parseTime(scheduled.for, 'for');
  const common = {
    ...(nodes === undefined ? {} : { nodes }),
    ...(leader === undefined ? {} : { leader }),
    ...(seed === undefined ? {} : { draw: seed }),
    ...(afterElections === undefined ? {} : { afterElections }),
    ...(intensity === undefined ? {} : { intensity }),
    ...(file === undefined ? {} : { file }),
  };
  const aimAtLeader = (planned: PlannedFault): PlannedFault => {
    const isNamed = choices.some(
      ({ nemesis, variants }) =>
        nemesis.name === planned.kind &&
        variants.length === 1 &&
        dependsOnLeader(nemesis, planned.variant),
    );
    const isOpen = nodes === undefined && scheduled.recorded === undefined;
    return isNamed && isOpen ? requireLeader(planned, scope) : planned;
  };
  if (every !== undefined) {
    const endMs = Math.min(timeMs, parseTime(scheduled.until ?? formatDuration(timeMs), 'until'));
    const intervalMs = parseDuration(every, '"every"');
    const drawn = planFaults({ kinds: choices, timeMs: endMs - startMs, intervalMs, rng });
    if (drawn.length === 0) {
      const between = `${formatDuration(startMs)} and ${formatDuration(endMs)}`;
      throw new Error(`expected time for a fault every ${every}, got that between ${between}`);
    }
    return drawn.map((each) => ({
      ...aimAtLeader(each),
      ...common,
      atMs: startMs + each.atMs,
      durationMs: durationMs ?? each.durationMs,
    }));
  }
  const { nemesis, variants, ...aim } = rng.pick(choices);
  const [kind, variant] = [nemesis.name, rng.pick(variants)];
  const draw = rng.int(0, 2 ** 32 - 1);
  return [
    aimAtLeader({
      atMs: startMs,
      durationMs: durationMs ?? defaultDurationMs,
      kind,
      variant,
      draw,
      ...aim,
      ...common,
      ...(scheduled.recorded && { fault: resolveRecorded(scheduled.recorded, choices, scope) }),
      isScheduled: true,
    }),
  ];
}

function resolveRecorded(
  recorded: NonNullable<ScheduledFault['recorded']>,
  choices: readonly NemesisChoice[],
  { topology }: NemesisScope,
): Fault {
  const [only, ...others] = choices.flatMap(({ nemesis, variants }) =>
    variants.map((variant) => ({ kind: nemesis.name, variant })),
  );
  if (only === undefined || others.length > 0) {
    throw new Error('expected one variant with "recorded", such as "partition:ring", got several');
  }
  const links = Object.values(recorded.data).flat().filter(isObject) as readonly Partial<Link>[];
  const ends = links.flatMap(({ from, to }) =>
    from === undefined || to === undefined ? [] : [from, to],
  );
  assertKnown([...listNamedNodes(recorded), ...ends], nodeIds(topology.nodes), 'a node');
  return { ...only, ...recorded };
}

/** Returns the IDs of nodes that are given by their IDs, their names or their roles. */
function resolveNodes(targets: readonly string[], { topology }: NemesisScope): readonly NodeId[] {
  const references = mapNodeReferences(topology);
  assertKnown(targets, [...references.keys()], topology.roles ? 'a role or a node' : 'a node');
  return [...new Set(targets.flatMap((target) => references.get(target) ?? []))];
}

/** Restricts the choices to the variants that can target exactly the named nodes. */
function restrictToTargets(
  choices: readonly NemesisChoice[],
  named: readonly NodeId[] | undefined,
  { scope }: ScheduleContext,
): readonly NemesisChoice[] {
  if (choices.length === 0) throw new Error('expected a fault, got none');
  if (named === undefined) return choices;
  const { topology } = scope;
  const { nodes, roles } = topology;
  const names = named.map((node) => mapNodeNames(scope.topology).get(node)).join(', ');
  if (scope.mode === 'liveness' && 2 * named.length >= nodes) {
    throw new Error('expected a minority of the nodes, because --mode liveness needs a majority');
  }
  return choices.map((choice) => {
    const { nemesis, variants } = choice;
    if (choice.nodes !== undefined)
      throw new Error('expected a node in "fault" or "nodes", got both');
    const role = roles?.find(({ name }) => name === choice.role);
    if (role !== undefined && named.some((node) => !role.nodes.includes(node))) {
      throw new Error(`expected "nodes" of the role ${role.name}, got ${names}`);
    }
    const fitting = variants.filter((variant) =>
      targetsExactly(named, { nemesis, variant, topology }),
    );
    if (fitting.length > 0) return { ...choice, variants: fitting };
    const what = [nemesis.name, ...(variants.length === 1 ? variants : [])].join(':');
    throw new Error(`the fault "${what}" cannot target ${names}; leave out "nodes"`);
  });
}

/** Parses a time, which unlike a duration may be zero. */
function parseTime(text: string, field: string): number {
  return /^0(?:ms|s|m|h)$/.test(text.trim()) ? 0 : parseDuration(text, `"${field}"`);
}
