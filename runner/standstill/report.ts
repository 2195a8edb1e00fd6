// Collects the evidence of a standstill: what last succeeded, what came back since, and what the
// nodes began to log.
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { isError } from '../../core/history/reason.ts';
import type { StandstillEvidence } from '../../core/verdict/finding.ts';
import type { ObservedOutage } from '../findings/observation.ts';
import type { FinalLogs } from '../logs/read.ts';
import { type Exchange, formatOperation } from '../phases/smoke-test.ts';
import { classifyLogLine } from '../../diagnosis/failure-kind.ts';
import { type LogSamples, findLogOnset } from './log-onset.ts';
import type { Standstill } from './service-tracker.ts';
import type { OutageError } from '../clients/unused-keys.ts';
import type { ClusterContext } from '../run-context.ts';
import { listIncarnationSpans } from '../verdict/incarnation-spans.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { signatures } from '../../core/verdict/signatures.ts';

const maxSuccesses = 3;
const maxResponses = 5;
/** A node may log its first error while others still acknowledge earlier requests. */
const logMarginNs = 250e6;

type Exchanges = Pick<StandstillEvidence, 'successes' | 'responses'>;

/** A request that was not served. */
interface Failure {
  readonly node: NodeId | undefined;
  readonly op: string;
  readonly error: string;
}

/** Reads the last successes and the later failures from a history. `baseline` precedes it. */
export function listExchanges(
  history: History,
  { op, node, sinceNs }: Standstill,
  baseline: readonly Exchange[],
): Exchanges {
  const isAffected = (name: string, on: NodeId | undefined): boolean =>
    name === (op ?? name) && on === (node ?? on);
  const successes = baseline
    .filter((each) => isAffected(each.op.op, each.node))
    .map(describeSuccess);
  const failures: Failure[] = [];
  const open = new Map<number, OpEvent>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || !isAffected(event.op, event.node)) continue;
    const sent = open.get(event.process) ?? event;
    open.delete(event.process);
    if (event.phase === 'invoke') open.set(event.process, event);
    else if (isError(event) && event.timeNs >= sinceNs)
      failures.push({ node: event.node, op: event.op, error: event.error ?? event.phase });
    else if (event.phase === 'ok') {
      const outcome = {
        phase: 'ok',
        value: event.value,
        ...(event.raw && { raw: event.raw }),
      } as const;
      successes.push({
        ...describeSuccess({ node: event.node, op: sent, outcome }),
        ...(event.stage !== 'baseline' && { atNs: event.timeNs }),
      });
      if (successes.length > maxSuccesses) successes.shift();
    }
  }
  for (const sent of open.values())
    failures.push({ node: sent.node, op: sent.op, error: 'no response' });
  return { successes: successes.slice(-maxSuccesses), responses: groupFailures(failures) };
}

function describeSuccess({
  node,
  op,
  outcome,
}: Omit<Exchange, 'node'> & {
  readonly node: NodeId | undefined;
}): StandstillEvidence['successes'][number] {
  const result = outcome.phase === 'ok' ? JSON.stringify(outcome.value) : outcome.error;
  return {
    ...(node !== undefined && { node }),
    request: outcome.raw?.request ?? formatOperation(op),
    response: outcome.raw?.response ?? result,
  };
}

/** Groups failures that differ only in their values, the most frequent first. */
function groupFailures(failures: readonly Failure[]): StandstillEvidence['responses'] {
  const groups = Map.groupBy(failures, ({ op, error }) => `${op} ${classifyLogLine(error)}`);
  return [...groups.values()]
    .toSorted((one, other) => other.length - one.length)
    .slice(0, maxResponses)
    .map((same) => {
      const { op, error } = same[0] as Failure;
      const nodes = [...new Set(same.flatMap(({ node }) => node ?? []))].sort();
      return { op, nodes, error, count: same.length };
    });
}

interface LogSources {
  readonly logs: FinalLogs;
  readonly earlyLogs: LogSamples;
}

/**
 * Completes an outage with this evidence. It makes the last pass over the logs, so that its line
 * numbers are those of the saved files. `startNs` is on the world's clock.
 */
export async function addEvidence(
  outage: ObservedOutage,
  { startNs, ...exchanges }: Exchanges & { readonly startNs: number },
  { logs, earlyLogs }: LogSources,
): Promise<ObservedOutage> {
  const { excerpts } = await logs.read();
  const logged = findLogOnset(excerpts, earlyLogs.listUntil(startNs - logMarginNs));
  const [commonest] = exchanges.responses;
  const symptom =
    logged === undefined
      ? commonest && `the most common response: ${commonest.error}`
      : `${logged.node} then logged "${logged.message}" in line ${logged.line} of nodes/${logged.node}/node.log`;
  return {
    ...outage,
    summary: symptom === undefined ? outage.summary : `${outage.summary}; ${symptom}`,
    standstill: { ...exchanges, ...(logged && { logged }) },
  };
}

/** Describes a standstill that began while dtest was looking for unused keys, before the workload. */
export async function observeFailedSearch(
  { durationMs, reads }: OutageError,
  { test, cluster, ...sources }: Pick<ClusterContext, 'test' | 'cluster'> & LogSources,
): Promise<ObservedOutage> {
  const failures = reads.flatMap(({ node, op, outcome }) =>
    outcome.phase === 'ok' ? [] : { node, op: op.op, error: outcome.error },
  );
  const incarnations = await listIncarnationSpans(cluster.nodes, () => 0);
  const outage: ObservedOutage = {
    seen: {
      kind: 'outage',
      form: 'standstill',
      scope: 'cluster',
      wait: getNodeKind(test.plan) === 'real' ? 'inconclusive' : 'outlasted',
      gaps: incarnations.flatMap(({ gaps = [] }) => gaps),
    },
    signature: signatures.clusterStandstill,
    summary: `${signatures.clusterStandstill}: while dtest looked for unused keys, no read succeeded for ${Math.round(durationMs / 1000)} s`,
  };
  const successes = reads.filter(({ outcome }) => outcome.phase === 'ok').map(describeSuccess);
  const startNs = test.clock.nowNs() - durationMs * 1e6;
  return addEvidence(outage, { successes, responses: groupFailures(failures), startNs }, sources);
}
