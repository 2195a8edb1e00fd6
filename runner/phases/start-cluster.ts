import { collectFaultNeeds, isStreamFault } from '../../core/faults/fault-needs.ts';
import { assertFaultsSupported } from '../faults/check-faults.ts';
import { createEarlyStop } from '../early-stop.ts';
import { createProgressMeter } from '../progress.ts';
import { explainInterruption } from './readiness.ts';
import type { ClusterContext } from '../run-context.ts';
import { type Session, type SessionNeeds, openSession } from '../session.ts';
import type { RunListener, Test } from '../test.ts';

/** A cluster whose nodes have been started, but may not be ready. */
export interface StartedCluster extends ClusterContext {
  readonly session: Session;
  readonly logs: Session['logs'];
}

/** What a procedure requires of its cluster. */
export interface ProcedureNeeds {
  /** Whether it sends its operations through the system's client, and so needs unused keys. */
  readonly client: boolean;
  /** Whether the nodes must have no route out. */
  readonly isolation: boolean;
}

/** Starts the nodes. Disposing of `cleanup` saves their logs and stops them. */
export async function startCluster(
  test: Test,
  needs: ProcedureNeeds,
  listener: RunListener,
  cleanup: AsyncDisposableStack,
): Promise<StartedCluster> {
  const earlyStop = createEarlyStop(test, listener);
  const meter = cleanup.use(createProgressMeter(test, listener));
  meter.enter('starting');
  const opening = openSession(test, listNeeds(test, needs), {
    ...listener,
    onProgress: (message) => meter.say(message),
    onControlLost: earlyStop.onControlLost,
    onInvariantViolation: earlyStop.onInvariantViolation,
  });
  const session = cleanup.use(await explainInterruption(opening, listener));
  const { cluster, logs } = session;
  assertFaultsSupported(test, cluster);
  return { test, cluster, listener, meter, earlyStop, session, logs };
}

function listNeeds({ plan, cluster, nemeses }: Test, { isolation }: ProcedureNeeds): SessionNeeds {
  // A world refuses to start if it cannot meet a need, which an optional fault must not cause.
  // A replay needs every fault of its record, including those that were optional in the first run.
  const needed = plan.faults.filter(
    ({ isOptional, isScheduled }) => isOptional !== true || isScheduled === true,
  );
  // Statement proxies work on every machine, but end with the run.
  const hasOptionalProxies =
    !cluster.keep && collectFaultNeeds(plan.faults.map(({ kind }) => nemeses.get(kind))).statements;
  return {
    ...collectFaultNeeds(needed.map(({ kind }) => nemeses.get(kind))),
    ...(hasOptionalProxies && { statements: true }),
    isIsolated: isolation,
    needsStreams: plan.faults.some(({ kind, variant }) =>
      isStreamFault(nemeses.get(kind), variant),
    ),
  };
}
