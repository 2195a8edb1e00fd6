// This is apart from `causes.ts`, so that checking a history does not load every system and nemesis.
import type { Plan, Results } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { Execution } from '../../runner/execution.ts';
import { getNemeses } from '../registry/parts.ts';
import { findCauses } from '../../diagnosis/causes.ts';

/** Adds the causes to the results of an invalid run. It uses only what is in memory. */
export function addCauses(
  results: Results,
  execution: Execution,
  { plan, system }: { readonly plan: Plan; readonly system: System },
): Results {
  if (results.valid !== 'invalid') return results;
  const { history, statusSamples, machineEvents = [], facts } = execution;
  const originNs = execution.originNs ?? Number(facts.originNs ?? 0);
  const causes = findCauses({
    history,
    results,
    plan,
    statusSamples,
    nemeses: new Map(Object.entries(getNemeses(system))),
    timeline: machineEvents.map((event) => ({ ...event, timeNs: event.timeNs - originNs })),
  });
  return causes === undefined ? results : { ...results, causes };
}
