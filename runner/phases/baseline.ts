import type { Cluster } from '../../core/cluster/cluster.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { JsonObject } from '../../core/json.ts';
import type { SimulatedEnvironment } from '../../core/simulation/environment.ts';
import { type SmokeTest, readDeadlineMs } from '../../core/workload/smoke-test.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { getSmokeTest } from '../../workloads/smoke-tests.ts';
import type { ReadinessListener } from './readiness.ts';
import {
  type Exchange,
  type OpenSession,
  type Problem,
  formatOperation,
  openSmokeSession,
  runSmokeTest,
} from './smoke-test.ts';
import { mustJoin, traceUpdates } from './visibility.ts';
import { drawSmokeKey } from '../clients/unused-keys.ts';
import { createKeyRng } from '../session.ts';
import type { Test } from '../test.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

const minTimeoutMs = 2000;
/** The summary quotes this many exchanges; the details have all of them. */
const maxQuoted = 3;
const interruptedMessage = 'interrupted during the baseline; nothing was checked';

const sharedAddressesAdvice =
  'If nodes identify each other by address, and `dtest doctor` finds no network namespaces, the proxies of the local world prevent that: follow its advice, or use an image and --world docker';
const adviceOnDroppedWrites = `If that response rejects the write, declare it with \`fail\`; if a success looks the same, keep clients off that node with \`roles\`. ${sharedAddressesAdvice}`;
const adviceOnSplit = `Check that every node gets the addresses in \`peers\`, and that \`setup\` joins the nodes if they need it. ${sharedAddressesAdvice}`;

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
  { signal, onUnready }: ReadinessListener,
): Promise<Baseline> {
  const { system, workload, plan, clock } = test;
  const smokeTest = getSmokeTest(workload, { ...plan, clientOperations: system.driver.operations });
  await using session = openSmokeSession({
    cluster,
    system,
    clock,
    settings: plan.settings,
    timeoutMs: Math.max(plan.timeoutMs, minTimeoutMs),
    firstKey: drawSmokeKey(createKeyRng(test, 'baseline')),
    signal,
    onRetry: (exchange) => onUnready?.(`waiting for the baseline; ${formatExchange(exchange)}`, []),
  });
  const problem =
    (await runSmokeTest(smokeTest, session)) ?? (await checkEachNode(smokeTest, session, test));
  if (signal?.aborted === true) throw new Error(interruptedMessage);
  if (problem !== null) return { verdict: toVerdict(system, problem, plan) };
  const isSingle = system.driver.ignoresKeys?.(workload.operations) === true;
  const note = isSingle
    ? '; the run uses one object, since no request has a key'
    : describeAbsentKeys(session);
  const summary = `before any fault, a client could ${smokeTest.did}${note}`;
  return {
    verdict: { checker: 'baseline', valid: 'valid', summary },
    successes: session.exchanges.filter(({ outcome }) => outcome.phase === 'ok'),
    ...(isSingle && smokeTest.leavesNoState !== true && { events: session.events }),
  };
}

/** A service whose response to a missing key is unclear can be tested, but a stale read of an absent key goes unnoticed. */
function describeAbsentKeys({ exchanges: [first] }: OpenSession): string {
  if (first?.op.op !== 'read' || first.outcome.phase === 'ok') return '';
  const { reason, error } = first.outcome;
  return reason === 'unclear'
    ? `; reads of absent keys are not understood and not checked (${error})`
    : '';
}

/** Finds a node that drops the updates that it acknowledges, or that has not joined its quorum. */
async function checkEachNode(
  { visibility }: SmokeTest,
  session: OpenSession,
  { system, workload, plan }: Test,
): Promise<Problem | null> {
  if (visibility === undefined || session.clients.length < 2) return null;
  if (system.traits.asksAllNodes) return null;
  // Every node that serves the read of a key must have that key, also if it is only a replica.
  const isCluster =
    mustJoin(visibility, plan) || (workload.probe !== undefined && session.usesKeys());
  const lagMs = Math.max(readDeadlineMs, system.traits.startTimeoutMs ?? 0);
  const last = (await traceUpdates(visibility, session, isCluster ? lagMs : 0)).at(-1);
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

/** The verdict on a cluster whose nodes never became ready. */
export function createNotReadyVerdict(
  why: string,
  { system, plan }: Pick<Test, 'system' | 'plan'>,
): Verdict {
  const hasBackend = system.traits.roles?.some(({ hasClients }) => !hasClients) === true;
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

function toVerdict(system: Test['system'], problem: Problem, plan: Test['plan']): Verdict {
  const { what, exchanges, isMisread = false } = problem;
  const advice = system.traits.baselineAdvice ?? problem.advice;
  const quoted = exchanges.slice(0, maxQuoted).map(formatExchange).join('; ');
  const conditions = !isMisread && getNodeKind(plan) === 'program' && plan.conditions;
  // A campaign groups seeds by the text outside parentheses, and truncates its end.
  const delays = conditions ? ` (this seed: ${formatDelays(conditions)})` : '';
  const onTimeouts = conditions ? "The program's timeouts must exceed this seed's delays. " : '';
  return {
    checker: 'baseline',
    valid: 'unknown',
    summary: `baseline failed before any fault${delays}: ${what}${quoted && ` (${quoted})`}. ${onTimeouts}${advice}`,
    details: {
      exchanges: exchanges.map(toJson),
      ...(isMisread && { concernsSystemFile: true }),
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
