import { randomInt } from 'node:crypto';
import type { Node } from '../../core/cluster/cluster.ts';
import type { OpName } from '../../core/history/event.ts';
import type { SmokeCase, SmokeTest, VisibilityTest } from '../../core/workload/smoke-test.ts';
import type { Workload, WorkloadOptions } from '../../core/workload/workload.ts';
import {
  type OpenSession,
  type Exchange as SentExchange,
  openSmokeSession,
  selectDistinctExchanges,
} from '../../runner/phases/smoke-test.ts';
import { listOperations } from '../../workloads/define-workload.ts';
import { getSmokeTest } from '../../workloads/smoke-tests.ts';
import { listSupportedWorkloads } from '../../plan/registry/parts.ts';
import { adaptToWorkload } from '../../plan/registry/workload-support.ts';
import { planSession } from '../../plan/session-plan.ts';
import type { Exchange, TryCheck } from './try-check.ts';
import { type Trial, defaultSettleMs, highKeys } from './trial.ts';

/** Responses that contain random IDs are all distinct. */
const maxExchanges = 8;

interface WorkloadTest<Test extends SmokeTest> {
  readonly workload: Workload;
  readonly test: Test;
}

/** Lists each case of the supported workloads once, if the client itself has all its operations. */
export function listSmokeCases(trial: Trial): readonly WorkloadTest<SmokeCase>[] {
  const { operations } = trial.system.driver;
  const all = listSupportedWorkloads(trial.system).flatMap((workload) =>
    (workload.smokeCases?.(planOptions(trial, workload)) ?? []).map((test) => ({ workload, test })),
  );
  return all.filter(
    ({ test: { did, steps } }, at) =>
      steps.every(({ op }) => operations.includes(op)) &&
      all.findIndex(({ test }) => test.did === did) === at,
  );
}

/**
 * Sends each operation of the client, beginning with a node that accepts writes: in the cases of
 * the bundled workloads, and otherwise in their smoke tests, as a baseline does.
 */
export async function tryOperations(given: Trial, serving: Node): Promise<readonly TryCheck[]> {
  const nodes = [serving, ...given.cluster.nodes.filter((node) => node !== serving)];
  const trial = { ...given, cluster: { ...given.cluster, nodes } };
  const { driver, extensions: { workloads: custom = [] } = {} } = trial.system;
  const sent = custom.flatMap(listOperations);
  const findings: TryCheck[] = [];
  for (const { workload, test } of trial.hasKeys ? listSmokeCases(trial) : []) {
    sent.push(...test.steps.map(({ op }) => op));
    if (!trial.readsAbsentKeys && test.expected === 'null') continue;
    const { next, ...finding } = await tryTest(trial, { workload, test }, test.expected);
    const isRepeated = finding.result === 'good' && findings.some((other) => other.next === next);
    findings.push(next === undefined || isRepeated ? finding : { ...finding, next });
  }
  for (const workload of listSupportedWorkloads(trial.system)) {
    const own = workload.operations.filter((op) => driver.operations.includes(op));
    const isCustom = custom.some(({ name }) => name === workload.name);
    if (isCustom || own.every((op) => sent.includes(op))) continue;
    // The smoke test of a probe expects an unused object.
    const isUsed = driver.ignoresKeys?.(own) === true && own.some((op) => sent.includes(op));
    if (isUsed && workload.probe !== undefined) continue;
    const test = getSmokeTest(workload, planOptions(trial, workload));
    const finding = await tryTest(trial, { workload, test });
    findings.push({ ...finding, workload: workload.name, did: `${workload.name}: ${test.did}` });
    sent.push(...own);
  }
  const left = driver.operations.filter((op) => !sent.includes(op));
  return [...findings, ...left.map(describeUnknownOperation)];
}

function describeUnknownOperation(op: string): TryCheck {
  return {
    did: op,
    came: 'not sent',
    expected: 'a predictable response',
    result: 'skipped',
    next: `only a custom workload can specify what ${op} must return; see defineWorkload`,
  };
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

function planOptions(
  { system, flags, settings, cluster }: Trial,
  { name }: Workload,
): WorkloadOptions {
  return planSession(system, flags, { world: cluster.world, settings, workload: name }).plan;
}

/** `result` is that of the test's last step, if it is known in advance. */
async function tryTest(
  trial: Trial,
  { workload, test }: WorkloadTest<SmokeTest>,
  result?: string,
): Promise<TryCheck> {
  await using session = openSession(trial, workload);
  const problem = await test.run(session);
  trial.signal?.throwIfAborted();
  const { did } = test;
  const expected = problem?.expected ?? result ?? 'the results that one correct server would give';
  const outcomes = session.exchanges.map(({ outcome }) => outcome);
  if (problem === null) {
    const [next] = outcomes.flatMap((each) => ('advice' in each ? String(each.advice) : []));
    const came = result ?? 'as expected';
    return { did, came, expected, result: 'good', ...(next !== undefined && { next }) };
  }
  const last = outcomes.at(-1);
  // A client of functions records no exchange, so its error is the only evidence.
  const error = last?.raw === undefined && last?.phase !== 'ok' ? last?.error : undefined;
  return {
    did,
    came: error === undefined ? problem.what : `${problem.what}: ${error}`,
    expected,
    result: problem.isUnsupported === true ? 'skipped' : 'wrong',
    ...(problem.mayBeViolation === true && { concernsService: true }),
    next: problem.advice,
    exchanges: toCheckExchanges(selectDistinctExchanges(session.exchanges).slice(-maxExchanges)),
  };
}
