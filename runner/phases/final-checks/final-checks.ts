import { hasQuiescence } from '../../../core/cluster/cluster.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { statements } from '../../../core/verdict/signatures.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { observe } from '../../observer.ts';
import type { RunContext } from '../../run-context.ts';
import { findMembershipFailure, findTransferFailure } from './administration.ts';
import { type CheckContext, chooseProbedNodes, listMembers } from './check-context.ts';
import { findFailoverFailure } from './failover.ts';
import { checkForLostRequests } from './lost-requests.ts';
import { createProber } from './probes.ts';
import { retryFailedOperations } from './retry-failures.ts';
import { findServiceFailure } from './serving.ts';
import { mustServeEverything } from './applicability.ts';
import {
  type PhaseOutcome,
  type PhaseOutcomes,
  finishPhase,
  inapplicable,
  unfinished,
} from '../outcomes.ts';

/** A check that disturbs the cluster, so it runs only after faults of a similar kind. */
interface Disturbance {
  readonly follows: readonly string[];
  readonly findFailure: (context: CheckContext) => Promise<string | null>;
}

const deaths = ['kill', 'power'];

const disturbances: readonly Disturbance[] = [
  { follows: deaths, findFailure: (context) => findFailoverFailure(context, 'kill') },
  { follows: ['partition'], findFailure: (context) => findFailoverFailure(context, 'isolate') },
  { follows: ['partition'], findFailure: (context) => findFailoverFailure(context, 'cut-link') },
  {
    follows: ['membership'],
    findFailure: (context) => findMembershipFailure(context, hasPlanned(context, deaths)),
  },
  { follows: ['transfer'], findFailure: findTransferFailure },
];

/** The checks poll the nodes themselves whenever they need to. */
const idleInspectIntervalMs = 60_000;

export interface FinalChecks {
  readonly outcome: PhaseOutcome;
  /** The violation, if a check failed. */
  readonly stuck?: Verdict;
}

/** Runs the final checks, if the system has them and the earlier phases passed. */
export async function runFinalChecks(
  context: RunContext,
  { resume, finalReads, catchUp }: Omit<PhaseOutcomes, 'finalChecks'>,
): Promise<FinalChecks> {
  if (!mustServeEverything(context.test) || resume === inapplicable) {
    return { outcome: inapplicable };
  }
  const isHealthy = [resume, finalReads, catchUp].every(({ status }) => status === 'passed');
  if (!isHealthy) return { outcome: unfinished };
  const stuck = await findHiddenFailure(context);
  if (stuck !== null) return { outcome: finishPhase(stuck.summary), stuck };
  return { outcome: context.earlyStop.signal.aborted ? unfinished : finishPhase(null) };
}

/**
 * Looks for failures that faults hide, on the healed cluster of a bundled system in the simulator.
 * Resolves with an invalid verdict, or with null. The requests are not recorded and the last fault
 * is not healed, so the cluster must not be used afterwards.
 */
async function findHiddenFailure(run: RunContext): Promise<Verdict | null> {
  const { test, cluster, recorder } = run;
  const { system, clock } = test;
  // The run's own observer would add the elections of these checks to the report.
  await run.observer[Symbol.asyncDispose]();
  const { nowNs } = recorder;
  await using observer = observe({
    cluster,
    system,
    clock,
    nowNs,
    intervalMs: idleInspectIntervalMs,
  });
  const context = { ...run, observer };

  const verdict = (await retryFailedOperations(context)) ?? (await checkForLostRequests(context));
  if (verdict !== null) return verdict;
  const summary = await findProbeFailure(context);
  if (summary === null) return null;
  const evidence = { kind: 'statement', wording: statements.failedProbe } as const;
  return { checker: 'recovery', valid: 'invalid', summary, evidence };
}

async function findProbeFailure(run: RunContext): Promise<string | null> {
  const { test, cluster, observer, earlyStop } = run;
  if (hasQuiescence(cluster)) cluster.calm();
  const rng = rngOf(test.plan.seed, `final checks of ${test.plan.workload}`);
  // In a fixed order for each seed, so that removing other faults from a plan keeps the choice.
  const disturbance = rng.shuffle(disturbances).find(({ follows }) => hasPlanned(run, follows));
  const members = listMembers(run, await observer.look());
  const prober = createProber(run);

  const service = { nodes: chooseProbedNodes(members, rng), kinds: prober.kinds };
  const failure = await findServiceFailure(run, prober, service);
  if (failure !== null) return `on the healed cluster, ${failure}`;
  if (disturbance === undefined || earlyStop.signal.aborted) return null;
  return disturbance.findFailure({ ...run, members, prober, rng });
}

function hasPlanned({ test }: Pick<RunContext, 'test'>, kinds: readonly string[]): boolean {
  return test.plan.faults.some(({ kind }) => kinds.includes(kind));
}
