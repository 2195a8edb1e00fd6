/*
 * The passes for a real cluster, where a budget allows only a few dozen runs. The workload generates
 * the operations, and every cut leaves a margin for timing that differs from run to run.
 */
import type { Plan } from '../../core/run/run.ts';
import type { Witness } from '../../core/verdict/witness.ts';
import { getEndMs } from '../faults/fault-sequence.ts';
import { faultsPass } from './plan-passes.ts';
import type { Pass } from './search.ts';
import { earlier, listTimes } from './time-passes.ts';

/** Clients get this long before a fault to write data, and after it to see the damage. */
const marginMs = 2000;

/** Lists the passes that shrink a plan with scheduled faults, those that save the most time first. */
export function listRerunPasses(first: Plan, witness: Witness | undefined): readonly Pass<Plan>[] {
  return [
    choicePass('counterexample', (plan) => (plan === first ? listExcerpts(plan, witness) : [])),
    choicePass('time', (plan) => (plan.faults.length === 1 ? listShorterPlans(plan) : [])),
    faultsPass,
    choicePass('time', listShorterPlans),
    // Transfers and the baseline need two keys.
    choicePass('keys', (plan) => (plan.keys > 2 ? [{ ...plan, keys: 2 }] : [])),
    choicePass('clients', (plan) =>
      [...new Set([plan.nodes, Math.max(plan.nodes, Math.ceil(plan.concurrency / 2))])]
        .filter((concurrency) => concurrency < plan.concurrency)
        .map((concurrency) => ({ ...plan, concurrency })),
    ),
  ];
}

/** Creates a pass that takes the first candidate that fails, until none does. */
function choicePass(name: string, listCandidates: (best: Plan) => readonly Plan[]): Pass<Plan> {
  const run: Pass<Plan>['run'] = async (search) => {
    for (const candidate of listCandidates(search.best())) {
      if (await search.attempt(candidate)) return run(search);
    }
  };
  return { name, run };
}

/** Lists ever larger parts of the run around its violation, and last the whole run. */
function listExcerpts(plan: Plan, witness: Witness | undefined): readonly Plan[] {
  const seenMs = Math.max(0, witness?.atNs ?? Infinity) / 1e6;
  const fromMs = (witness?.operations[0]?.callNs ?? Infinity) / 1e6;
  const timeMs = Math.min(plan.timeMs, Math.ceil(seenMs + marginMs));
  const begun = plan.faults
    .filter(({ atMs }) => atMs <= seenMs)
    .map((fault) => ({ ...fault, durationMs: Math.min(fault.durationMs, timeMs - fault.atMs) }));
  // Damage may be seen only by the final reads, long after the fault that followed the update.
  const since = begun.filter((fault) => getEndMs(fault) >= fromMs);
  const ofEachKind = [...Map.groupBy(since, ({ kind }) => kind).values()];
  const groups = [...ofEachKind.map((all) => all.slice(0, 1)), begun.slice(-1), begun.slice(-2)];
  const excerpts = groups
    .filter((faults) => faults.length > 0)
    .map((faults) => trim({ ...plan, faults }));
  return [...excerpts, { ...plan, timeMs, faults: begun }, { ...plan }];
}

/** Cuts the time before the first fault and after the last. */
function trim(plan: Plan): Plan {
  const timeMs = Math.min(plan.timeMs, Math.max(0, ...plan.faults.map(getEndMs)) + marginMs);
  const cutMs = Math.max(0, (plan.faults[0]?.atMs ?? 0) - marginMs);
  return earlier({ ...plan, timeMs }, { afterMs: 0, cutMs });
}

/** Trims the plan, or halves a period in which no fault begins or ends. */
function listShorterPlans(plan: Plan): readonly Plan[] {
  const times = [...listTimes(plan), plan.timeMs];
  const halved = times.map((endMs, at) => {
    const afterMs = times[at - 1] ?? 0;
    return earlier(plan, { afterMs, cutMs: Math.floor((endMs - afterMs) / 2) });
  });
  return [trim(plan), ...halved]
    .filter(({ timeMs }) => timeMs <= plan.timeMs - marginMs)
    .sort((a, b) => a.timeMs - b.timeMs);
}
