import type { Cluster } from '../../core/cluster.ts';
import type { Op } from '../../core/event.ts';
import type { JsonObject } from '../../core/json.ts';
import { rngOf } from '../../core/rng.ts';
import { listClientNodes } from '../../core/roles.ts';
import type { Verdict } from '../../core/verdict.ts';
import type { Probe } from '../../core/workload.ts';
import {
  BaselineProbes,
  type Exchange,
  type Problem,
  readDeadlineMs,
  writeDeadlineMs,
} from './baseline-probes.ts';
import type { ReadinessListener } from './readiness.ts';
import type { Test } from '../test.ts';
import { createWorkers } from '../clients/workers.ts';

/** Above the keys of any run and below 2^31, for services that store keys as 32-bit integers. */
const firstKeys = { min: 2_100_000_000, max: 2_147_000_000 };
const minTimeoutMs = 2000;
/** The summary quotes this many exchanges; the details have all of them. */
const maxQuoted = 3;

/**
 * Writes through each node and reads back, before any fault. A wrong client or a cluster that never
 * formed produces the same history as a lost write, so a run would blame a correct system. Resolves
 * with undefined if the workload has no probe. Its operations use their own keys and
 * are not part of the history.
 */
export async function runBaseline(
  test: Test,
  cluster: Cluster,
  { signal, onUnready }: ReadinessListener,
): Promise<Verdict | undefined> {
  const { system, workload, plan, clock } = test;
  if (workload.probe === undefined) return undefined;
  await using workers = createWorkers({
    cluster,
    system,
    clock,
    settings: plan.settings,
    timeoutMs: Math.max(plan.timeoutMs, minTimeoutMs),
    concurrency: listClientNodes(system, cluster.nodes).length,
  });
  await workers.connect();
  // A database beside the nodes keeps the keys of earlier runs, so these depend on the run's id.
  const firstKey = rngOf(plan.seed, test.cluster.runId).int(firstKeys.min, firstKeys.max);
  let count = 0;
  const isRouted = system.traits?.asksAllNodes === true;
  // A client that chooses the nodes itself can show nothing about a particular one.
  const nodes = isRouted ? workers.nodes.map((_, index) => `client ${index}`) : workers.nodes;
  const baseline = new BaselineProbes(
    { nodes, send: (worker, op) => workers.send(worker, op) },
    () => workload.probe?.(firstKey + count, 1000 + 10 * count++) as Probe,
  );
  let endNs = clock.nowNs() + writeDeadlineMs * 1e6;
  for (let round = 0; ; round++) {
    const hadWrite = baseline.written.length > 0;
    const misread = (await baseline.writeThroughEachNode()) ?? (await baseline.readBack());
    if (misread !== undefined) return toVerdict(misread);
    if (!hadWrite && baseline.written.length > 0) endNs = clock.nowNs() + readDeadlineMs * 1e6;
    const problem = baseline.findProblem();
    if (problem === undefined) break;
    const [exchange] = problem.exchanges.slice(-1).map(formatExchange);
    onUnready?.(`waiting for the baseline to write and read back; ${exchange ?? ''}`, []);
    if (signal?.aborted === true)
      throw new Error('interrupted during the baseline; nothing was checked');
    if (clock.nowNs() > endNs) return toVerdict(problem);
    await clock.sleep(Math.min(1000, 50 * 2 ** round), signal);
  }
  const unnoticed = await baseline.tryRejection();
  return unnoticed === undefined ? baseline.summarize(isRouted) : toVerdict(unnoticed);
}

/** The verdict on a cluster whose nodes never became ready. */
export function createNotReadyVerdict(why: string): Verdict {
  return toVerdict({
    what: `the cluster never formed: ${why}`,
    exchanges: [],
    advice: 'Check the logs of the nodes, and `ready`, `leader` and `client` in the system file',
  });
}

function toVerdict({ what, exchanges, advice }: Problem): Verdict {
  const quoted = exchanges.slice(0, maxQuoted).map(formatExchange).join('; ');
  return {
    checker: 'baseline',
    valid: 'unknown',
    summary: `baseline failed before any fault: ${what}${quoted && ` (${quoted})`}. ${advice}`,
    details: { exchanges: exchanges.map(toJson) },
  };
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

function formatOperation({ op, key, value }: Op): string {
  const argument = value === null ? '' : ` ${JSON.stringify(value)}`;
  return `${op}${argument}${key === undefined ? '' : ` of key ${key}`}`;
}

function toJson({ node, op, outcome }: Exchange): JsonObject {
  const { phase, raw } = outcome;
  const result = phase === 'ok' ? { result: outcome.value } : { error: outcome.error };
  return { node, ...op, phase, ...result, ...(raw && { raw: { ...raw } }) };
}
