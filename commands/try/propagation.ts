import type { VisibilityTest } from '../../core/workload/smoke-test.ts';
import { type Propagation, mustJoin, traceUpdates } from '../../runner/phases/visibility.ts';
import { type TryCheck, unknownCause } from './try-check.ts';
import { type TrialWorkload, openSession, toCheckExchanges } from './smoke-tests.ts';
import type { Trial } from './trial.ts';

/** Sends an update of each workload through every node, and looks for it on the next one. */
export async function tryPropagation(
  trial: Trial,
  workloads: readonly TrialWorkload[],
): Promise<readonly TryCheck[]> {
  if (trial.clientNodes.length < 2 || trial.system.traits.asksAllNodes) return [];
  const findings: TryCheck[] = [];
  for (const { workload, visibility, settleMs } of workloads) {
    await using session = openSession(trial, workload);
    const results = await traceUpdates(visibility, session, trial.settleMs ?? settleMs);
    trial.signal?.throwIfAborted();
    const { update, lookup } = visibility;
    findings.push({
      did: `${workload.name}: ${update} through each node, then ${lookup} through the next`,
      came: results.map(formatPropagation).join('; '),
      expected: `that the ${lookup} shows the ${update}, or that a node does not serve it`,
      ...assess(trial, visibility, results),
    });
  }
  return findings;
}

function formatPropagation(result: Propagation): string {
  switch (result.kind) {
    case 'shared':
      return `${result.writer}: visible on ${result.reader}`;
    case 'unshared':
      return `${result.writer}: not visible on ${result.reader}`;
    case 'lost':
      return `${result.writer}: acknowledged, but visible on no node`;
    case 'refused':
    case 'inconclusive':
      return `${result.writer}: ${result.kind}`;
  }
}

function assess(
  { cluster, system }: Trial,
  visibility: VisibilityTest,
  results: readonly Propagation[],
): Pick<TryCheck, 'result' | 'concernsService' | 'next' | 'exchanges'> {
  const problem = results.find(({ kind }) => kind === 'lost' || kind === 'unshared');
  if (problem === undefined)
    return { result: results.some(({ kind }) => kind === 'shared') ? 'good' : 'skipped' };
  const exchanges = toCheckExchanges(problem.exchanges);
  if (problem.kind === 'lost') {
    const next = `${unknownCause}. If this response is a refusal, describe it with a \`fail\` condition`;
    return { result: 'wrong', next, exchanges };
  }
  const question = `dtest does not know whether the nodes have not joined, or each keeps its own data`;
  const topology = { nodes: cluster.nodes.length, roles: system.traits.roles };
  const concernsService = !mustJoin(visibility, topology);
  return visibility.mayBeLocal === true
    ? {
        result: 'unclear',
        next: `${question}. A run allows that, but tests no replication`,
        exchanges,
      }
    : { result: 'wrong', concernsService, next: question, exchanges };
}
