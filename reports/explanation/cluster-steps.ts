import { type FaultReport, type FaultSpan, describeFault } from '../../core/faults/fault-spans.ts';
import { type Operation, findRespondingNode } from '../../core/history/history.ts';
import { isRead } from '../../diagnosis/evidence/accesses.ts';
import { visitOperations } from '../../diagnosis/evidence/witness.ts';
import { plural } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import { type Candidate, decay, formatSeconds, weights } from './explanation.ts';
import { getRestartNs, getSuccessor } from './links/fault-links.ts';
import { type Links, countPassesWithout } from './links/links.ts';
import { findRolesAt, isSoleLeader, type RoleChange } from '../../diagnosis/roles.ts';
import type { LocatedViolation } from '../../diagnosis/links/located-violations.ts';
import type { Scene } from '../../diagnosis/scene.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { getEvidence } from '../../core/verdict/verdict.ts';

const maxAmbushSteps = 3;

/** Describes the last things that an ambush did before a time. */
function describeAmbushSteps({ active, reports }: FaultSpan, untilNs: number): string[] {
  if (active === undefined) return [];
  return (reports.end.steps ?? [])
    .flatMap(({ afterMs, step }) => {
      const timeNs = active.timeNs + 1e6 * afterMs;
      return timeNs <= untilNs ? `; ${step} at ${formatSeconds(timeNs)}` : [];
    })
    .slice(-maxAmbushSteps);
}

function describeFailedAttempts({ failedAttempts }: FaultReport): string {
  if (failedAttempts === undefined) return '';
  const { count, firstError } = failedAttempts;
  return `, after ${plural(count, 'failed attempt')} (${shorten(firstError, 200)})`;
}

/** A follower may acknowledge a write too, so only a report of the node shows that it took over. */
function describeSuccessor(span: FaultSpan, { roles }: Scene): string {
  const successor = getSuccessor(span);
  if (successor === undefined) return '';
  const hasLed = roles.some(
    ({ node, leads, timeNs }) =>
      node === successor &&
      leads !== undefined &&
      timeNs > span.begin.timeNs &&
      timeNs <= (span.end?.timeNs ?? Infinity),
  );
  return `; ${successor} ${hasLed ? 'took over' : 'acknowledged a write'}`;
}

/** An injection that takes longer than this has two times, because operations can succeed meanwhile. */
const slowInjectionNs = 5e6;

/** A step for each linked fault. */
export function listFaultSteps(scene: Scene, { faults, lastRestarts }: Links): Candidate[] {
  const { toNs } = scene;
  const steps = faults.map((span): Candidate => {
    const { begin, active, heal, reports } = span;
    const passes = countPassesWithout(span, scene);
    const isSlow = active !== undefined && active.timeNs - begin.timeNs > slowInjectionNs;
    const endsWithRestart = getRestartNs(span, scene) !== undefined;
    const ending =
      span.status === 'failed'
        ? `its injection failed (${shorten(span.error ?? 'no reason was recorded', 200)})`
        : endsWithRestart
          ? 'restarted'
          : 'healed';
    const clauses = [
      `${begin.fault} fault: ${describeFault(begin)}`,
      isSlow ? ` (in effect by ${formatSeconds(active.timeNs)})` : '',
      describeFailedAttempts(reports.active),
      describeSuccessor(span, scene),
      ...describeAmbushSteps(span, toNs),
      heal ? `; ${ending} at ${formatSeconds(heal.timeNs)}` : '',
      describeFailedAttempts(reports.end),
      passes > 0
        ? `; shrinking found this fault necessary (0 of ${passes} runs failed without it)`
        : '',
    ];
    return {
      kind: 'fault',
      timeNs: begin.timeNs,
      endNs: heal?.timeNs ?? null,
      who: 'fault',
      nodes: span.targets,
      label: begin.fault,
      caption: endsWithRestart ? 'until the restart' : describeFault(begin),
      text: clauses.join(''),
      events: [begin, active, heal].flatMap((each) => each?.index ?? []),
      weight: lastRestarts.includes(span) ? weights.lastChange : weights.cause,
    };
  });
  // Repetitions of one fault must not displace another.
  const alike = Map.groupBy(steps, ({ label, nodes }) => [label, ...nodes].join());
  return decay(
    [...alike.values()].flatMap((own) => decay(own, 30)),
    4,
  );
}

/** The restarts of a simulated protocol that no fault records, because its state has triggered them. */
export function listTracedRestartSteps({ roles }: Scene, { first, faults }: Links): Candidate[] {
  return first.nodes.flatMap((node): Candidate | [] => {
    const down = roles.findLast(
      (each) => each.node === node && each.role === 'down' && each.timeNs < first.atNs,
    );
    const { timeNs = 0, endNs = null } = down ?? {};
    if (endNs === null || endNs > first.atNs) return [];
    const isShown = faults.some(
      (span) => span.targets.includes(node) && span.begin.timeNs === timeNs,
    );
    const text = `${node} goes down; restarted at ${formatSeconds(endNs)}; it is the last restart before the violation`;
    const weight = weights.lastChange;
    return isShown
      ? []
      : { kind: 'role', timeNs, endNs, nodes: [node], label: 'down', text, weight };
  });
}

/** The two status reports that contradict each other. */
export function listReportSteps({ part }: Scene): Candidate[] {
  const evidence = getEvidence(part);
  if (evidence.kind !== 'reports') return [];
  return evidence.reports.map(({ node, timeNs, text }, at) => ({
    kind: 'observation',
    timeNs,
    nodes: [node],
    label: text,
    text: `${node} reports: ${text}`,
    weight: at === 0 ? weights.named : weights.culprit,
    ...(at > 0 && { isBlamed: true }),
  }));
}

/** Finds the last election before a violation that one of its nodes has won, or that has deposed one. */
function findLastLeaderChange({ nodes, atNs, scene }: LocatedViolation): RoleChange | undefined {
  const leaders = scene.roles.filter(({ leads, timeNs }) => leads !== undefined && timeNs <= atNs);
  const isInvolved = (change: RoleChange | undefined): boolean =>
    nodes.length === 0 || nodes.includes(change?.node ?? '');
  return leaders.findLast(
    (each, at) => at > 0 && (isInvolved(each) || isInvolved(leaders[at - 1])),
  );
}

/** The nodes that became leader while the damage occurred, those that led before it, and the last change. */
export function listLeaderSteps(scene: Scene, { first }: Links): Candidate[] {
  const { fromNs, toNs, roles, trace } = scene;
  const reports = listReportSteps(scene);
  const last = findLastLeaderChange(first);
  const before = new Set(findRolesAt(roles, fromNs).values());
  const steps = roles
    .filter(({ leads, timeNs }) => leads !== undefined && timeNs <= toNs)
    // The steps of the operations name the first leader.
    .slice(1)
    .filter(
      ({ node, role }) => !reports.some(({ nodes, label }) => nodes[0] === node && label === role),
    )
    .filter(
      (each, at, all) =>
        each === last ||
        each.timeNs >= fromNs ||
        before.has(each) ||
        (fromNs === toNs && at >= all.length - 2),
    )
    .map((change): Candidate => {
      const { timeNs, endNs, node, role, isSampled } = change;
      const rivals = [...findRolesAt(roles, timeNs).values()].filter(
        (each) => each.node !== node && isSoleLeader(each) && isSoleLeader(change),
      );
      const turn = trace?.turns.find(
        (each) => each.node === node && each.timeNs === timeNs && each.state.role === role,
      );
      const state = Object.entries(turn?.state ?? {})
        .filter(([name]) => !/^(?:role|vote$|#|key|session|shard|outcomes)/u.test(name))
        .map(([name, text]) => `${name} ${text}`);
      const weight =
        (timeNs < fromNs ? weights.suspect - 10 : weights.suspect) + (rivals.length > 0 ? 15 : 0);
      return {
        kind: 'role',
        timeNs,
        endNs,
        nodes: [node],
        label: role,
        text: [
          `${node} ${isSampled ? 'reports that it is' : 'becomes'} ${role}`,
          state.length === 0 ? '' : ` (${state.join('; ')})`,
          ...rivals.map((each) => `, while ${each.node} is still ${each.role}`),
        ].join(''),
        weight: change === last ? weights.lastChange : weight,
      };
    });
  return decay(steps, 12);
}

/** A period in which one node acknowledged updates. */
interface WritePeriod {
  readonly node: string;
  readonly first: Operation;
  readonly fromNs: number;
  toNs: number;
  count: number;
}

/** A node that acknowledges no update for this long has stopped doing so. */
const maxGapNs = 1.5e9;

/**
 * Infers who led from the history, for a system that reports no leader. It applies only if a single
 * node acknowledged updates before the first fault, while others rejected them.
 */
export function listWriterSteps(scene: Scene): Candidate[] {
  const { history, faults, fromNs, toNs, members, nodes } = scene;
  if (members.length === 0 || nodes.size === 0) return [];
  const calmNs = faults[0]?.begin.timeNs ?? toNs;
  const periods: WritePeriod[] = [];
  const latest = new Map<string, WritePeriod>();
  let wasRejected = false as boolean;
  visitOperations(history, (operation) => {
    const { complete } = operation;
    const node = findRespondingNode(operation);
    if (node === undefined || complete === undefined || isRead(operation)) return;
    const { timeNs } = complete;
    wasRejected ||= timeNs < calmNs && (complete.reason === 'refused' || node !== complete.node);
    if (complete.phase !== 'ok') return;
    const last = latest.get(node);
    if (last !== undefined && timeNs - last.toNs < maxGapNs) {
      last.toNs = timeNs;
      last.count++;
      return;
    }
    const period = { node, first: operation, fromNs: timeNs, toNs: timeNs, count: 1 };
    periods.push(period);
    latest.set(node, period);
  });
  const firstWriters = new Set(
    periods.filter((each) => each.fromNs < calmNs).map(({ node }) => node),
  );
  if (!wasRejected || firstWriters.size !== 1) return [];
  const steps = periods
    .filter((each) => each.fromNs <= toNs && each.toNs >= fromNs - maxGapNs)
    .map((period): Candidate => {
      const { node, first, count } = period;
      const rivals = periods.filter(
        (each) => each.node !== node && each.fromNs <= period.fromNs && each.toNs > period.fromNs,
      );
      const shared = rivals.map(
        (each) => `; ${each.node} also acknowledges updates, until ${formatSeconds(each.toNs)}`,
      );
      const isAlone = period === periods[0] && latest.size === 1;
      return {
        kind: 'role',
        timeNs: period.fromNs,
        endNs: period.toNs,
        nodes: [node],
        label: 'acknowledges updates',
        text: `${node} acknowledges ${plural(count, 'update')} from here to ${formatSeconds(period.toNs)}${isAlone ? '; no other node ever does' : shared.join('')}`,
        events: [first.complete?.index ?? first.invoke.index],
        weight:
          period === periods[0] ? weights.context : weights.suspect + (rivals.length > 0 ? 15 : 0),
      };
    });
  return decay(steps, 12);
}

/** Lists the recorded restarts of a simulated program, of which one fault can cause many. */
function listRestartsNs({ timeline = [], plan }: Scene, node: string): number[] {
  if (plan === undefined || getNodeKind(plan) !== 'program') return [];
  const own = timeline.filter((each) => each.node === node && each.kind === 'start');
  return own.slice(1).flatMap(({ timeNs }) => timeNs ?? []);
}

/** Describes the faults that affected a node when it served an operation: `cut off`, or `restarted at 4.2 s`. */
export function describeFaultsOnNode(
  scene: Scene,
  node: string,
  invokeNs: number,
  timeNs: number,
): string[] {
  const { faults, fromNs, roles, trace } = scene;
  const own = faults.filter(({ targets }) => targets.includes(node));
  const active = own.filter(
    ({ begin, heal }) => begin.timeNs <= timeNs && (heal?.timeNs ?? Infinity) > timeNs,
  );
  const recorded = listRestartsNs(scene, node);
  // A response can still be in transit when the process that sent it is replaced.
  const untraced =
    recorded.length > 0
      ? recorded.filter((each) => each <= invokeNs)
      : own.map((span) => getRestartNs(span, scene));
  // Faults do not record the restarts that a node's state triggered.
  const restarts =
    timeNs <= (trace?.endNs ?? -Infinity)
      ? roles.filter((each) => each.node === node && each.role === 'down').map(({ endNs }) => endNs)
      : untraced;
  const restartNs = restarts.map((each) => each ?? Infinity).findLast((each) => each <= timeNs);
  const isRecent = restartNs !== undefined && restartNs > Math.min(fromNs, timeNs - 3e9);
  return [
    ...active.map(({ begin }) => `target of the ${begin.fault} fault`),
    ...(isRecent ? [`restarted at ${formatSeconds(restartNs)}`] : []),
  ];
}
