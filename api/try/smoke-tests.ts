import { randomInt } from 'node:crypto';
import type { OpName } from '../../core/history/event.ts';
import type { VisibilityTest } from '../../core/workload/smoke-test.ts';
import type { Workload, WorkloadOptions } from '../../core/workload/workload.ts';
import {
  type OpenSession,
  openSmokeSession,
  selectDistinctExchanges,
} from '../../runner/phases/smoke-test.ts';
import type { Exchange as SentExchange } from '../../runner/phases/baseline-probes.ts';
import { getSmokeTest } from '../../workloads/smoke-tests.ts';
import { listSupportedWorkloads } from '../registry/parts.ts';
import { adaptToWorkload } from '../registry/workload-support.ts';
import { planCheckerOptions, withApplicableOptions } from '../plan/checker-options.ts';
import { defaultRunOptions } from '../plan/options.ts';
import type { Exchange, TryCheck } from './try-check.ts';
import { type Trial, defaultSettleMs, highKeys } from './trial.ts';

/** Responses that contain random IDs are all distinct. */
const maxExchanges = 8;
const load = { keys: 1, opsPerKey: Infinity, readRatio: 0.5, concurrency: 1 };

/**
 * Runs the smoke tests of bundled workloads, as their baselines do, until every operation of the
 * client that one of them uses has been sent. Resolves also with the operations that have been.
 */
export async function trySmokeTests(
  trial: Trial,
  alreadySent: readonly OpName[],
): Promise<{ readonly findings: readonly TryCheck[]; readonly sent: readonly OpName[] }> {
  const { driver, extensions } = trial.system;
  const custom = extensions?.workloads?.map(({ name }) => name) ?? [];
  const sent = [...alreadySent];
  const findings: TryCheck[] = [];
  for (const workload of listSupportedWorkloads(trial.system)) {
    const own = workload.operations.filter((op) => driver.operations.includes(op));
    if (custom.includes(workload.name) || own.every((op) => sent.includes(op))) continue;
    // The smoke test of a probe expects an unused object.
    const isUsed = driver.ignoresKeys?.(own) === true && own.some((op) => sent.includes(op));
    if (isUsed && workload.probe !== undefined) continue;
    findings.push(await tryWorkload(trial, workload));
    trial.signal?.throwIfAborted();
    sent.push(...own);
  }
  return { findings, sent };
}

/** A workload whose updates can be looked for on other nodes and after a restart. */
export interface TrialWorkload {
  readonly workload: Workload;
  readonly visibility: VisibilityTest;
  readonly isCustom: boolean;
  /** Whether an update that is missing may still arrive, although no replica lags. */
  readonly mayBeLate: boolean;
  /** How long a lookup is repeated until it shows an update. */
  readonly settleMs: number;
}

/**
 * Lists one bundled workload for each kind of lookup that the client has, and the custom ones.
 * Those whose operations have already failed are left out.
 */
export function listTrialWorkloads(
  trial: Trial,
  findings: readonly TryCheck[],
): readonly TrialWorkload[] {
  const { driver, extensions } = trial.system;
  const listed: TrialWorkload[] = [];
  const lookups = new Set<OpName>();
  for (const workload of listSupportedWorkloads(trial.system)) {
    const isCustom = extensions?.workloads?.some(({ name }) => name === workload.name) === true;
    const options = planOptions(trial, workload);
    const { visibility } = getSmokeTest(workload, options);
    if (visibility === undefined || workload.setup !== undefined) continue;
    const { update, lookup } = visibility;
    const isNative = [update, lookup].every((op) => driver.operations.includes(op));
    if (!isCustom && (!isNative || lookups.has(lookup))) continue;
    if (!isCustom) lookups.add(lookup);
    const hasFailed = findings.some(
      (finding) => finding.result === 'wrong' && finding.workload === workload.name,
    );
    const isEventual = workload.guarantee?.(options).mayHoldLater !== undefined;
    const mayBeLate = isEventual && visibility.isRepeatable !== true;
    const settleMs = isEventual ? trial.maxLagMs : defaultSettleMs;
    if (!hasFailed) listed.push({ workload, visibility, isCustom, mayBeLate, settleMs });
  }
  return listed;
}

/** Opens clients for a workload, on keys that nothing else uses. */
export function openSession(trial: Trial, workload: Workload): OpenSession {
  const { cluster, clock, settings, timeoutMs, signal } = trial;
  const system = adaptToWorkload(workload, trial.system);
  const firstKey = randomInt(highKeys.min, highKeys.max);
  return openSmokeSession({ system, cluster, clock, settings, timeoutMs, signal, firstKey });
}

export function toCheckExchanges(exchanges: readonly SentExchange[]): readonly Exchange[] {
  return exchanges.flatMap(({ node, outcome: { raw } }) =>
    raw === undefined ? [] : { node, ...raw },
  );
}

function planOptions(trial: Trial, workload: Workload): WorkloadOptions {
  const system = withApplicableOptions(adaptToWorkload(workload, trial.system), workload);
  const { settings, cluster } = trial;
  const clientOperations = system.driver.operations;
  const options = { ...load, settings, world: cluster.world, clientOperations };
  return { ...options, ...planCheckerOptions({ workload, system }, defaultRunOptions, options) };
}

async function tryWorkload(trial: Trial, workload: Workload): Promise<TryCheck> {
  const test = getSmokeTest(workload, planOptions(trial, workload));
  await using session = openSession(trial, workload);
  const problem = await test.run(session);
  const common = {
    workload: workload.name,
    did: `${workload.name}: ${test.did}`,
    expected: 'the results that one correct server would give',
  };
  if (problem === null) return { ...common, came: 'as expected', result: 'good' };
  const last = session.exchanges.at(-1)?.outcome;
  // A client of functions records no exchange, so its error is the only evidence.
  const error = last?.raw === undefined && last?.phase !== 'ok' ? last?.error : undefined;
  return {
    ...common,
    came: error === undefined ? problem.what : `${problem.what}: ${error}`,
    result: 'wrong',
    ...(problem.mayBeViolation === true && { concernsService: true }),
    next: problem.advice,
    exchanges: toCheckExchanges(selectDistinctExchanges(session.exchanges).slice(-maxExchanges)),
  };
}
