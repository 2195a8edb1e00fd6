/* Waits until some node accepts a write, since a cluster may serve reads long before it has a leader. */
import type { Node } from '../../core/cluster.ts';
import type { Key, Outcome } from '../../core/event.ts';
import {
  findDeviation,
  findPath,
  formatOutcome,
  formatRequest,
  mentionsLeadership,
  noClusterAdvice,
} from './deviation.ts';
import { type Exchange, type Finding, toExchanges } from './finding.ts';
import { type ProbeStep, listProbeCases } from './probe-cases.ts';
import { type Trial, invokeOnce, readUntil, sortLeaderFirst } from './trial.ts';

/** The node that accepted a write, or why the remaining checks would be meaningless. */
export type FirstWrite = { readonly serving: Node } | { readonly problem: Finding };

interface Attempt {
  readonly node: Node;
  readonly outcome: Outcome;
}

/** A write that was acknowledged, and the read that followed it. */
interface Acknowledged extends Attempt {
  readonly read: Outcome;
}

const maxWaitMs = 20_000;
const maxVisibleMs = 1000;
const pollIntervalMs = 200;
/** Unlike 1, this value is recognizable in a response that also has a term or a version. */
const marker = 7341;

/** Sends an update through each node in turn until one succeeds and a read returns it. */
export async function waitForFirstWrite(trial: Trial): Promise<FirstWrite> {
  const { clock, signal } = trial;
  const { operations } = trial.system.driver;
  const canReadBack = operations.includes('write') && operations.includes('read');
  const step: ProbeStep | undefined = canReadBack
    ? { op: 'write', value: marker, wanted: { kind: 'done' } }
    : listProbeCases(operations)[0]?.steps[0];
  const endNs = clock.nowNs() + maxWaitMs * 1e6;
  // Only the first keys of an external database are known to be unused, so all attempts share one.
  const key = trial.freshKey();
  let unreadable: Acknowledged | undefined;
  for (;;) {
    const attempts: Attempt[] = [];
    for (const node of await sortLeaderFirst(trial)) {
      if (step === undefined) return { serving: node };

      const outcome = await invokeOnce(trial, node, { op: step.op, key, value: step.value });
      attempts.push({ node, outcome });
      if (outcome.phase !== 'ok') continue;
      if (!canReadBack) return { serving: node };
      const read = await readBack(trial, node, key);
      if (read.phase === 'ok' && read.value === marker) return { serving: node };
      if (showsMarker(read)) return { problem: describeMisread({ node, outcome, read }) };
      unreadable = { node, outcome, read };
    }
    if (step === undefined) throw new Error('expected a node that serves clients, got none');
    if (clock.nowNs() > endNs || attempts.every(isUnknownRoute)) {
      return {
        problem:
          unreadable === undefined
            ? describeRefusals(step, attempts)
            : describeUnreadable(trial, unreadable),
      };
    }
    await clock.sleep(pollIntervalMs, signal);
    signal?.throwIfAborted();
  }
}

async function readBack(trial: Trial, writer: Node, key: Key): Promise<Outcome> {
  const others = trial.clientNodes.filter((node) => node !== writer);
  return readUntil({ ...trial, settleMs: maxVisibleMs }, [writer, ...others], key, showsMarker);
}

function showsMarker(read: Outcome): boolean {
  const text = read.phase === 'ok' ? JSON.stringify(read.value) : '';
  return new RegExp(`\\b${marker}\\b`).test(`${text} ${read.raw?.response ?? ''}`);
}

/** Waiting does not help if no node has the route. */
function isUnknownRoute({ outcome }: Attempt): boolean {
  return /^(?:404|405|501)\b/.test(outcome.raw?.response ?? '');
}

function listExchanges({ node, outcome, read }: Acknowledged): readonly Exchange[] {
  return [...toExchanges(node, outcome), ...toExchanges(null, read)];
}

/** The response has the value, but the client does not extract it. */
function describeMisread(attempt: Acknowledged): Finding {
  const { read } = attempt;
  const common = {
    did: `write ${marker}, then read`,
    result: 'wrong',
    exchanges: listExchanges(attempt),
  } as const;
  const path = findPath(marker, parseBody(read));
  const deviation = findDeviation(
    { op: 'read', value: null, wanted: { kind: 'answer', value: marker } },
    read,
  );
  const facts = { ...common, came: `read → ${formatOutcome(read)}`, expected: String(marker) };
  if (read.phase !== 'ok' && new RegExp(`\\b200 "?${marker}"?$`).test(read.raw?.response ?? '')) {
    return {
      ...facts,
      next: 'the whole response is the value: remove `->` and its path',
      change: { op: 'read', answer: '' },
    };
  }
  if (path === null || (read.phase === 'ok' && read.value === String(marker)))
    return { ...facts, ...deviation };
  return {
    ...facts,
    next: `the value is at \`${path}\` in the response: end the request with \`-> ${path}\``,
    change: { op: 'read', answer: path },
  };
}

/** Parses the JSON body at the end of a raw response. */
function parseBody({ raw }: Outcome): unknown {
  try {
    return JSON.parse(/[{[].*/s.exec(raw?.response ?? '')?.[0] ?? '');
  } catch {
    return null;
  }
}

function describeUnreadable(trial: Trial, attempt: Acknowledged): Finding {
  const { read } = attempt;
  const causes = [
    ...(trial.usesProxies
      ? [
          'the nodes do not recognize each other, because they see the addresses of the link proxies: use --world docker, or Linux with user namespaces',
        ]
      : []),
    ...(trial.cluster.nodes.length > 1
      ? ['the nodes have not formed a cluster: see their logs']
      : []),
    'these two requests do not name the same key in the way that the service expects',
  ];
  const isAnswered = read.phase === 'ok' || 'needsCondition' in read;
  return {
    did: `write ${marker}, then read through every node, for ${maxWaitMs / 1000} s`,
    came: `${attempt.node.id} acknowledged the write, but no node returned the value: read → ${formatOutcome(read)}`,
    expected: String(marker),
    result: 'wrong',
    next: isAnswered
      ? `possible causes: ${causes.join('; or ')}`
      : 'no node served the read: compare it with a request that works',
    exchanges: listExchanges(attempt),
  };
}

function describeRefusals({ op, value }: ProbeStep, attempts: readonly Attempt[]): Finding {
  const outcomes = attempts.map(({ outcome }) => outcome);
  return {
    did: `${formatRequest(op, value)} through every node`,
    came: [...new Set(outcomes.map(formatOutcome))].join('; '),
    expected: 'ok from at least one node',
    result: 'wrong',
    next: adviseOnRefusals(op, attempts),
    exchanges: attempts.flatMap(({ node, outcome }) => toExchanges(node, outcome)),
  };
}

function adviseOnRefusals(op: string, attempts: readonly Attempt[]): string {
  if (attempts.every(isUnknownRoute)) {
    return `no node serves this method and path: correct the request of ${op}, and check that clients use the first port in \`port\``;
  }
  const slow = attempts.find(
    ({ outcome }) => outcome.phase !== 'ok' && outcome.reason === 'timeout',
  );
  if (slow !== undefined) {
    return `${slow.node.id} did not complete it in time: see its log for what it waits for. If it is only slow, raise --timeout`;
  }
  if (attempts.every(({ outcome }) => mentionsLeadership(outcome))) return noClusterAdvice;
  return `no node accepted it within ${maxWaitMs / 1000} s: compare the request with one that works, and see in the logs whether the nodes have formed a cluster`;
}
