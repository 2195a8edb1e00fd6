import type { Plan, PlannedFault } from '../../core/run/run.ts';
import { getEndMs } from '../../runner/faults/fault-sequence.ts';
import { type RecordedRun, readRunFaults } from '../../runner/schedule/run-faults.ts';
import { createSchedule } from '../../runner/schedule/schedule.ts';
import { replaceFaults } from '../../plan/choose-faults.ts';
import { finalRestart, formatFault } from '../../plan/format-schedule.ts';
import { type Parts, getNemeses } from '../../plan/registry/parts.ts';
import { minSlackMs } from '../replay/repetition.ts';

/** The final restart is a fault like any other while the search removes faults. */
type CandidateFault = PlannedFault & { readonly isFinal?: boolean };

/**
 * Returns a plan that flags and a fault schedule can express. It has the faults as they happened,
 * including a forced failover and the final restart, and its workload generates the operations.
 */
export function createScheduledPlan(recorded: RecordedRun, { system }: Parts): Plan {
  const { operations, stopsEarly, fullRestart: _, quietMs: _quiet, ...plan } = recorded.plan;
  const endMs = Math.ceil(recorded.mainEndNs / 1e6) + (stopsEarly === true ? minSlackMs : 0);
  const record = readRunFaults(recorded, 'all');
  const main = createSchedule(record.main).faults.map((fault) => {
    const lastsToEnd = getEndMs(fault) * 1e6 >= recorded.mainEndNs;
    return lastsToEnd ? { ...fault, durationMs: Math.max(1, endMs - fault.atMs) } : fault;
  });
  const final = createSchedule(record.finalRestart ? [record.finalRestart] : []).faults.map(
    (fault): CandidateFault => ({ ...fault, draw: main.length, isFinal: true }),
  );
  const faults = [...main, ...final];
  const timeMs = Math.ceil(Math.max(1000, endMs, ...faults.map(getEndMs)));
  const rate =
    operations === undefined ? plan.rate : Math.ceil((1000 * operations.length) / timeMs);
  const file = system.file && { systemFile: system.file };
  return { ...plan, ...file, faults, timeMs, rate, ops: 0, failFast: false };
}

/** Plans the faults again from their schedule, so that a candidate runs exactly as the saved file will. */
export function planFromSchedule(plan: Plan, parts: Parts): Plan {
  const nemeses = getNemeses(parts.system);
  const faults = plan.faults.map((fault: CandidateFault) =>
    fault.isFinal === true ? finalRestart : formatFault(fault, nemeses[fault.kind], plan),
  );
  return replaceFaults({ ...plan, timeMs: Math.ceil(plan.timeMs) }, { faults }, parts);
}
