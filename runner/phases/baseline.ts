import type { Cluster } from '../../core/cluster/cluster.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { JsonObject } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { SimulatedEnvironment } from '../../core/simulation/environment.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import { type SmokeTest, readDeadlineMs, writeDeadlineMs } from '../../core/workload/smoke-test.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Probe } from '../../core/workload/workload.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { getSmokeTest } from '../../workloads/smoke-tests.ts';
import {
  BaselineProbes,
  type Exchange,
  type Problem,
  adviceOnDroppedWrites,
  adviceOnSplit,
  formatOperation,
} from './baseline-probes.ts';
import type { ReadinessListener } from './readiness.ts';
import {
  type OpenSession,
  type SmokeOptions,
  openSmokeSession,
  runSmokeTest,
} from './smoke-test.ts';
import { mustJoin, traceUpdates } from './visibility.ts';
import type { Test } from '../test.ts';
import { type Workers, createWorkers } from '../clients/workers.ts';

/** Above the keys of any run and below 2^31, for services that store keys as 32-bit integers. */
const firstKeys = { min: 2_100_000_000, max: 2_147_000_000 };
const minTimeoutMs = 2000;
/** The summary quotes this many exchanges; the details have all of them. */
const maxQuoted = 3;
const interruptedMessage = 'interrupted during the baseline; nothing was checked';

export interface Baseline {
  readonly verdict: Verdict;
  /** The operations that the history must begin with, because the run uses the object that they changed. */
  readonly events?: readonly OpEvent[];
  /** The operations that succeeded, if the baseline has passed. */
  readonly successes?: readonly Exchange[];
}

/**
 * Tests the client and the cluster before any fault. A wrong client or a cluster that never formed
 * produces the same history as a lost write, so a run would blame a correct system.
 */
export async function runBaseline(
  test: Test,
  cluster: Cluster,
  listener: ReadinessListener,
): Promise<Baseline> {
  const { system, workload, plan, clock } = test;
  const { settings } = plan;
  const clients = {
    cluster,
    system,
    clock,
    settings,
    timeoutMs: Math.max(plan.timeoutMs, minTimeoutMs),
  };
  // A database beside the nodes keeps the keys of earlier runs, so these depend on the run's id.
  // A simulated run must depend only on its seed.
  const firstKey = rngOf(
    plan.seed,
    worldTraits[plan.world].isDeterministic ? 'baseline' : test.cluster.runId,
  ).int(firstKeys.min, firstKeys.max);
  if (workload.probe === undefined)
    return runSmokeBaseline(test, { ...clients, firstKey }, listener);

  const { length: concurrency } = listClientNodes(system, cluster.nodes);
  await using workers = createWorkers({ ...clients, concurrency });
  await workers.connect();
  const ignoresKeys = (): boolean | undefined =>
    system.driver.ignoresKeys === undefined
      ? false
      : system.driver.ignoresKeys(workload.operations);
  if (ignoresKeys() === undefined) await workers.send(0, workload.probe(firstKey, 0).read);
  if (ignoresKeys() !== false) {
    const single = await runSmokeBaseline(test, { ...clients, firstKey: firstKey - 1 }, listener);
    // The client's write may have shown that it uses keys after all.
    if (ignoresKeys() === true || single.verdict.valid !== 'valid') return single;
  }
  return await probeEachNode(test, { workers, firstKey }, listener);
}

async function runSmokeBaseline(
  { workload, system, plan }: Test,
  options: SmokeOptions,
  { signal, onUnready }: ReadinessListener,
): Promise<Baseline> {
  const smokeTest = getSmokeTest(workload, { ...plan, clientOperations: system.driver.operations });
  await using session = openSmokeSession({
    ...options,
    signal,
    onRetry: (exchange) => onUnready?.(`waiting for the baseline; ${formatExchange(exchange)}`, []),
  });
  const problem =
    (await runSmokeTest(smokeTest, session)) ??
    // A client with keys and a probe is about to be tested on each node.
    (workload.probe !== undefined && session.usesKeys()
      ? null
      : await checkEachNode(smokeTest, session, { system, plan }));
  if (signal?.aborted === true) throw new Error(interruptedMessage);
  if (problem !== null) return { verdict: toVerdict(system, problem, plan) };
  const isSingle = system.driver.ignoresKeys?.(workload.operations) === true;
  const note = isSingle ? '; the run uses one object, since no request has a key' : '';
  const summary = `before any fault, a client could ${smokeTest.did}${note}`;
  return {
    verdict: { checker: 'baseline', valid: 'valid', summary },
    successes: session.exchanges.filter(({ outcome }) => outcome.phase === 'ok'),
    ...(isSingle && smokeTest.leavesNoState !== true && { events: session.events }),
  };
}

/** Finds a node that drops the updates that it acknowledges, or that has not joined its quorum. */
async function checkEachNode(
  { visibility }: SmokeTest,
  session: OpenSession,
  { system, plan }: Pick<Test, 'system' | 'plan'>,
): Promise<Problem | null> {
  if (visibility === undefined || session.clients.length < 2) return null;
  if (system.traits?.asksAllNodes === true) return null;
  const isCluster = mustJoin(visibility, plan);
  const last = (await traceUpdates(visibility, session, isCluster ? readDeadlineMs : 0)).at(-1);
  const { update, lookup } = visibility;
  if (last?.kind === 'lost') {
    const what = `${last.writer} acknowledged each ${update}, but no ${lookup} on any node showed one`;
    return { what, exchanges: last.exchanges, advice: adviceOnDroppedWrites };
  }
  if (last?.kind !== 'unshared' || !isCluster) return null;
  return {
    what: `the nodes do not form one cluster: no ${lookup} through ${last.reader} showed the ${update} through ${last.writer}`,
    exchanges: last.exchanges,
    advice: adviceOnSplit,
  };
}

/** Writes a new key through each node, and reads it back on every node. */
async function probeEachNode(
  { system, workload, plan, clock }: Test,
  { workers, firstKey }: { readonly workers: Workers; readonly firstKey: number },
  { signal, onUnready }: ReadinessListener,
): Promise<Baseline> {
  let count = 0;
  const isRouted = system.traits?.asksAllNodes === true;
  // A client that chooses the nodes itself can show nothing about a particular one.
  const nodes = isRouted ? workers.nodes.map((_, index) => `client ${index}`) : workers.nodes;
  const baseline = new BaselineProbes(
    { nodes, send: (worker, op) => workers.send(worker, op) },
    () => workload.probe?.(firstKey + count, 1000 + 10 * count++) as Probe,
  );
  const { startTimeoutMs = 0 } = system.traits ?? {};
  let startNs = clock.nowNs();
  for (let round = 0; ; round++) {
    const hadWrite = baseline.written.length > 0;
    const misread = (await baseline.writeThroughEachNode()) ?? (await baseline.readBack());
    if (misread !== undefined) return { verdict: toVerdict(system, misread) };
    if (!hadWrite && baseline.written.length > 0) startNs = clock.nowNs();
    const defaultMs = baseline.written.length > 0 ? readDeadlineMs : writeDeadlineMs;
    const deadlineMs = Math.max(defaultMs, startTimeoutMs);
    const problem = baseline.findProblem(deadlineMs);
    if (problem === undefined) break;
    const [exchange] = problem.exchanges.slice(-1).map(formatExchange);
    onUnready?.(`waiting for the baseline to write and read back; ${exchange ?? ''}`, []);
    if (signal?.aborted === true) throw new Error(interruptedMessage);
    if (clock.nowNs() > startNs + deadlineMs * 1e6)
      return { verdict: toVerdict(system, problem, plan) };
    await clock.sleep(Math.min(1000, 50 * 2 ** round), signal);
  }
  const shared =
    system.driver.ignoresKeys === undefined ? await baseline.findSharedKey() : undefined;
  const unnoticed = shared ?? (await baseline.tryRejection());
  if (unnoticed !== undefined) return { verdict: toVerdict(system, unnoticed) };
  const exchanges = baseline.written.flatMap(({ write, reads }) => [write, ...reads.values()]);
  const successes = exchanges.filter(({ outcome }) => outcome.phase === 'ok');
  return { verdict: baseline.summarize(isRouted), successes };
}

/** The verdict on a cluster whose nodes never became ready. */
export function createNotReadyVerdict(
  why: string,
  { system, plan }: Pick<Test, 'system' | 'plan'>,
): Verdict {
  const hasBackend = system.traits?.roles?.some(({ hasClients }) => !hasClients) === true;
  const aboutRoles =
    hasBackend && system.driver.reportsLeader === true
      ? '. If a role takes no part in the election, move `leader` into the roles that do'
      : '';
  const problem = {
    what: `the cluster never formed: ${why}`,
    exchanges: [],
    advice: `Check the logs of the nodes, and \`ready\`, \`leader\` and \`client\` in the system file${aboutRoles}`,
  };
  return toVerdict(system, problem, plan);
}

/** Takes the plan only if slow messages or disks could explain the problem. Otherwise the client misreads a response. */
function toVerdict(system: Test['system'], problem: Problem, plan?: Test['plan']): Verdict {
  const { what, exchanges } = problem;
  const advice = system.traits?.baselineAdvice ?? problem.advice;
  const quoted = exchanges.slice(0, maxQuoted).map(formatExchange).join('; ');
  const conditions = plan?.hasOpaqueNodes && plan.conditions;
  // A campaign groups seeds by the text outside parentheses, and truncates its end.
  const delays = conditions ? ` (this seed: ${formatDelays(conditions)})` : '';
  const onTimeouts = conditions ? "The program's timeouts must exceed this seed's delays. " : '';
  return {
    checker: 'baseline',
    valid: 'unknown',
    summary: `baseline failed before any fault${delays}: ${what}${quoted && ` (${quoted})`}. ${onTimeouts}${advice}`,
    details: {
      exchanges: exchanges.map(toJson),
      ...(plan === undefined && { concernsSystemFile: true }),
    },
  };
}

function formatDelays({ network, disk, goroutines }: SimulatedEnvironment): string {
  const delayMs = network.delayMs[1] + (network.reordering > 0 ? network.slowMs[1] : 0);
  const stallMs = goroutines?.stallingLocks === 0 ? 0 : (goroutines?.maxStallMs ?? 0);
  return [
    `message delays up to ${delayMs} ms`,
    network.loss > 0 && `${(100 * network.loss).toFixed(1)} % loss`,
    `syncs up to ${disk.syncMs[1]} ms`,
    stallMs > 0 && `stalls up to ${Math.ceil(stallMs)} ms`,
  ]
    .filter((part) => part !== false)
    .join(', ');
}

function formatExchange({ node, op, outcome }: Exchange): string {
  const { raw } = outcome;
  const where = raw?.answeredBy === undefined ? node : `${node}, answered by ${raw.answeredBy}`;
  const request = raw?.request ?? formatOperation(op);
  if (outcome.phase === 'ok') {
    return `${where}: ${request} → ${raw?.response ?? JSON.stringify(outcome.value)}`;
  }
  // The errors of the HTTP and gRPC clients quote the request and the response.
  return `${where}: ${raw === undefined ? `${request} → ` : ''}${outcome.error}`;
}

function toJson({ node, op, outcome }: Exchange): JsonObject {
  const { phase, raw } = outcome;
  const result = phase === 'ok' ? { result: outcome.value } : { error: outcome.error };
  return { node, ...op, phase, ...result, ...(raw && { raw: { ...raw } }) };
}
