// Hands what a run has recorded to `diagnosis/`, on the run's clock.
import type { NodeLog } from '../../checkers/log-patterns.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Exposure } from '../../core/faults/fault-class.ts';
import { findExposure, findLoggedLines } from '../../diagnosis/bugs/exposure.ts';
import type { Records } from '../../diagnosis/scene.ts';
import type { Execution } from '../execution.ts';
import type { Circumstances } from '../findings/observation.ts';
import { readLabelNs } from '../logs/line-times.ts';

type RunRecords = Omit<Records, 'results'> & { readonly plan: Plan };

export function toRecords(
  plan: Plan,
  execution: Execution,
  nemeses: Circumstances['nemeses'],
): RunRecords {
  const { history, statusSamples, machineEvents = [] } = execution;
  const originNs = getOriginNs(execution);
  const timeline = machineEvents.map((event) => ({ ...event, timeNs: event.timeNs - originNs }));
  return { history, plan, statusSamples, nemeses, timeline };
}

/** Returns what decides which bug files apply. Until a log is saved, its times are on the world's clock. */
export function findRunExposure(
  records: RunRecords,
  execution: Execution,
  { logs, areLogsSaved }: { readonly logs: readonly NodeLog[]; readonly areLogsSaved: boolean },
): Exposure {
  const logLines = findLoggedLines(records.plan.watchedLines ?? [], logs, (line) => {
    const labelNs = readLabelNs(line);
    return labelNs === undefined || areLogsSaved ? labelNs : labelNs - getOriginNs(execution);
  });
  return { sinceNs: findExposure(records), ...(logLines.length > 0 && { logLines }) };
}

function getOriginNs({ originNs, facts }: Execution): number {
  return originNs ?? Number(facts.originNs ?? 0);
}
