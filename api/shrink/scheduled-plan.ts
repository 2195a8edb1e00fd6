import { isFaultEvent } from '../../core/event.ts';
import { collectFaultSpans, listFaultTargets } from '../../core/fault-spans.ts';
import type { StatusSample } from '../../core/nemesis.ts';
import type { Plan, PlannedFault } from '../../core/run.ts';
import type { RecordedRun } from '../../runner/explicit-plan.ts';
import { listLeaders } from '../../runner/observer.ts';
import { formatDuration } from '../durations.ts';
import { draftFaults } from '../plan/choose-faults.ts';
import type { ScheduledFault } from '../plan/fault-schedule.ts';
import { targetsExactly } from '../plan/named-targets.ts';
import { type Parts, getNemeses } from '../registry/parts.ts';
import { minSlackMs } from '../replay/repetition.ts';

/** The final restart is a fault like any other while the search removes faults. */
type CandidateFault = PlannedFault & { readonly isFinal?: boolean };

/**
 * Returns a plan that flags and a fault schedule can express. It has the faults as they happened,
 * including a forced failover and the final restart, and its workload generates the operations.
 */
export function createScheduledPlan(
  recorded: RecordedRun,
  samples: readonly StatusSample[],
  { system }: Parts,
): Plan {
  const { operations, stopsEarly, fullRestart, ...plan } = recorded.plan;
  const slackMs = stopsEarly === true ? minSlackMs : 0;
  const events = [...recorded.history.events()].filter(isFaultEvent);
  const faults = collectFaultSpans(events).map((span): CandidateFault => {
    const { begin, active = begin, heal = active } = span;
    const { variant } = begin.value as Pick<PlannedFault, 'variant'>;
    const nemesis = getNemeses(system)[begin.fault];
    const nodes = listFaultTargets({ begin });
    const sample = samples.findLast(({ timeNs }) => timeNs <= begin.timeNs);
    const leaders = sample === undefined ? [] : listLeaders(sample);
    const planned = plan.faults[begin.faultId];
    // Nodes that the user named are meant literally.
    const isLiteral = planned?.nodes !== undefined && planned.leader === undefined;
    const leader = leaders.find((node) => nodes.includes(node)) ?? leaders[0];
    const canName =
      nemesis && nodes.length > 0 && targetsExactly(nodes, { nemesis, variant, topology: plan });
    const heldMs = Math.max(1, Math.round((heal.timeNs - active.timeNs) / 1e6));
    return {
      draw: begin.faultId,
      ...planned,
      kind: begin.fault,
      variant,
      ...(fullRestart && planned === undefined && variant === 'all' && { isFinal: true }),
      ...(canName && { nodes }),
      ...(leader && !isLiteral && { leader }),
      atMs: Math.floor(begin.timeNs / 1e6),
      durationMs: heldMs + (heal.timeNs >= recorded.mainEndNs ? slackMs : 0),
    };
  });
  const ends = faults.map(({ atMs, durationMs }) => atMs + durationMs);
  const timeMs = Math.max(1000, Math.ceil(recorded.mainEndNs / 1e6) + slackMs, ...ends);
  const rate =
    operations === undefined ? plan.rate : Math.ceil((1000 * operations.length) / timeMs);
  const file = system.file && { systemFile: system.file };
  return { ...plan, ...file, faults, timeMs, rate, ops: 0, failFast: false };
}

/** Plans the faults again from their schedule, so that a candidate runs exactly as the saved file will. */
export function planFromSchedule(plan: Plan, parts: Parts): Plan {
  const { upgrade, nemesisFile: _file, nemesisSchedule: _schedule, ...rest } = plan;
  const faults = plan.faults.map(toScheduledFault);
  const options = faults.length === 0 ? { nemesis: 'none' } : { schedule: { faults } };
  const context = { ...plan, parts, intervalMs: plan.nemesisIntervalMs, swarm: null };
  const draft = draftFaults(options, { ...context, mode: 'safety' });
  return { ...rest, ...draft, ...(upgrade && draft.nemesis.includes('upgrade') && { upgrade }) };
}

function toScheduledFault(fault: CandidateFault): ScheduledFault {
  if (fault.isFinal === true) return { fault: 'kill:all', at: 'end' };
  const { kind, variant, role, peerRole, nodes, leader, intensity, file } = fault;
  const roles = [role, peerRole].filter(Boolean).join('/');
  return {
    fault: [kind, variant, roles].filter(Boolean).join(':'),
    at: formatDuration(fault.atMs),
    for: formatDuration(fault.durationMs),
    ...(nodes && { nodes }),
    ...(leader && { leader }),
    ...(intensity && { intensity }),
    ...(file && { file }),
    seed: fault.draw,
  };
}
