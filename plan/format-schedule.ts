import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import { type Fault, isRelativeToLeader } from '../core/faults/nemesis.ts';
import type { Topology } from '../core/system/roles.ts';
import type { Plan, PlannedFault } from '../core/run/run.ts';
import { getEndMs } from '../runner/faults/fault-sequence.ts';
import type { LostFault } from '../runner/schedule/schedule.ts';
import { formatDuration } from './options/durations.ts';
import type { ScheduledFault } from './fault-schedule.ts';
import { chooseOnNodes, targetsExactly } from './named-targets.ts';

/** The name of a schedule that dtest writes into the directory of a run. */
export const scheduleFile = 'faults.json';

export const finalRestart: ScheduledFault = { fault: 'kill:all', at: 'end' };

/** Writes all faults of a plan as a schedule. */
export function formatSchedule(
  plan: Plan,
  nemeses: Readonly<Record<string, CompleteNemesis>>,
): ScheduledFault[] {
  const faults = plan.faults.map((each) => formatFault(each, nemeses[each.kind], plan));
  return plan.fullRestart === true ? [...faults, finalRestart] : faults;
}

/** Writes a planned fault as the entry of a schedule that gives the same fault. */
export function formatFault(
  planned: PlannedFault,
  nemesis: CompleteNemesis | undefined,
  topology: Topology,
): ScheduledFault {
  const { kind, variant, role, peerRole, nodes, leader, intensity, file, fault } = planned;
  const common = { ...formatTimes(planned), ...(leader && { leader }), seed: planned.draw };
  const roles = [role, peerRole].filter(Boolean).join('/');
  const name = [kind, variant, roles].filter(Boolean).join(':');
  if (fault === undefined) {
    const aim = { ...(nodes && { nodes }), ...(intensity && { intensity }), ...(file && { file }) };
    return { fault: name, ...common, ...aim };
  }
  const { targets, summary, data } = fault;
  const plain = nemesis && findPlainVariant(fault, { nemesis, topology, draw: planned.draw });
  if (plain === undefined) return { fault: name, ...common, recorded: { targets, summary, data } };
  return { fault: `${kind}:${plain}`, nodes: targets, ...common };
}

/** Writes a lost fault as an entry for the user to correct or remove. */
export function formatLostFault({ fault, atMs, durationMs = 0, nodes }: LostFault): ScheduledFault {
  if (atMs === undefined) return finalRestart;
  return { fault, ...(nodes && { nodes }), ...formatTimes({ atMs, durationMs }) };
}

/** Rounds the start and the end alike, so that faults which follow each other do not come to overlap. */
function formatTimes(
  times: Pick<PlannedFault, 'atMs' | 'durationMs'>,
): Pick<ScheduledFault, 'at' | 'for'> {
  const atMs = Math.round(times.atMs);
  const durationMs = Math.max(1, Math.round(getEndMs(times)) - atMs);
  return { at: formatDuration(atMs), for: formatDuration(durationMs) };
}

/** Finds a variant that gives this very fault if only its nodes are named, which is easier to edit. */
function findPlainVariant(
  { variant: own, targets, data }: Fault,
  context: {
    readonly nemesis: CompleteNemesis;
    readonly topology: Topology;
    readonly draw: number;
  },
): string | undefined {
  if (targets.length === 0) return undefined;
  return (isRelativeToLeader(own) ? context.nemesis.variants : [own]).find((variant) => {
    const candidate = { ...context, variant };
    if (!targetsExactly(targets, candidate)) return false;
    return normalize(chooseOnNodes(targets, candidate)?.data ?? {}) === normalize(data);
  });
}

/** The order of cut links means nothing. */
function normalize({ cut, ...others }: Fault['data']): string {
  const links = [cut ?? []].flat().map((link) => JSON.stringify(link));
  return JSON.stringify([links.sort(), others]);
}
