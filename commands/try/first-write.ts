/* Waits until some node accepts a write, since a cluster may serve reads long before it has a leader. */
import type { Node } from '../../core/cluster/cluster.ts';
import type { Key, Op, Outcome } from '../../core/history/event.ts';
import { suggestsIndeterminate } from '../../systems/custom/clients/failure-signals.ts';
import { formatRequest } from '../../workloads/smoke-steps.ts';
import { formatOutcome } from './format-outcome.ts';
import { type TryCheck, unknownCause } from './try-check.ts';
import { listSmokeCases } from './smoke-tests.ts';
import { isRefusal, parseResponse } from './responses.ts';
import { type Attempt, type Trial, invokeOnce, listExchanges, sortLeaderFirst } from './trial.ts';

/** The node that accepted a write, or why the remaining checks would be meaningless. */
export type FirstWrite =
  | { readonly serving: Node; readonly roundTrip?: RoundTrip }
  | { readonly problem: TryCheck };

/** A write of `marker`, and a read whose response contains it. The client may understand neither. */
export interface RoundTrip {
  readonly key: Key;
  readonly write: Attempt;
  readonly read: Attempt;
}

const maxWaitMs = 20_000;
const maxVisibleMs = 1000;
const pollIntervalMs = 200;
/** Unlike 1, this value is recognizable in a response that also has a term or a version. */
export const marker = 7341;

/** Sends an update through each node in turn until a response to a read contains its value. */
export async function waitForFirstWrite(trial: Trial): Promise<FirstWrite> {
  const { clock, signal } = trial;
  const { operations } = trial.system.driver;
  const canReadBack = operations.includes('write') && operations.includes('read');
  const step: Op | undefined = canReadBack
    ? { op: 'write', value: marker }
    : listSmokeCases(trial)[0]?.test.steps[0];
  const endNs = clock.nowNs() + maxWaitMs * 1e6;
  let unreadable: TryCheck | undefined;
  for (;;) {
    const attempts: Attempt[] = [];
    for (const node of await sortLeaderFirst(trial)) {
      if (step === undefined) return { serving: node };
      const key = trial.highKey();
      const outcome = await invokeOnce(trial, node, { op: step.op, key, value: step.value });
      const write = { node, outcome };
      attempts.push(write);
      if (outcome.phase === 'ok' && !canReadBack) return { serving: node };
      if (!canReadBack || !mayBeAcknowledgment(outcome)) continue;
      const reads = await readBack(trial, node, key);
      const read = reads.find((each) => showsMarker(each.outcome, key));
      if (read !== undefined) return { serving: node, roundTrip: { key, write, read } };
      if (outcome.phase === 'ok') unreadable = describeUnreadable(trial, write, reads);
    }
    if (step === undefined) throw new Error('expected a node that serves clients, got none');
    if (clock.nowNs() > endNs || attempts.every(isUnknownRoute))
      // A follower that only seems to acknowledge must not hide a leader that is still busy.
      return {
        problem:
          (attempts.some(isTimeout) ? undefined : unreadable) ?? describeRefusals(step, attempts),
      };
    await clock.sleep(pollIntervalMs, signal);
    signal?.throwIfAborted();
  }
}

/** The status of a success is 0 in a text protocol. */
export function mayBeAcknowledgment(outcome: Outcome): boolean {
  if (outcome.phase === 'ok') return true;
  const { status = -1, body = '' } = parseResponse(outcome) ?? {};
  const isSuccess = status === 0 || (status >= 200 && status < 300);
  return isSuccess && !suggestsIndeterminate(body);
}

/** Reads through every node until a response has the marker. Resolves with the last response of each. */
async function readBack(trial: Trial, writer: Node, key: Key): Promise<readonly Attempt[]> {
  const { clock, clientNodes, signal } = trial;
  const endNs = clock.nowNs() + maxVisibleMs * 1e6;
  for (;;) {
    const reads: Attempt[] = [];
    for (const node of [writer, ...clientNodes.filter((each) => each !== writer)]) {
      const outcome = await invokeOnce(trial, node, { op: 'read', key, value: null });
      reads.push({ node, outcome });
      if (showsMarker(outcome, key)) return reads;
    }
    if (clock.nowNs() > endNs || signal?.aborted === true) return reads;
    await clock.sleep(pollIntervalMs, signal);
  }
}

/** Whether the result or the raw response of a read contains the marker, and concerns this key. */
function showsMarker(read: Outcome, key: Key): boolean {
  const text = `${read.phase === 'ok' ? JSON.stringify(read.value) : ''} ${parseResponse(read)?.body ?? ''}`;
  // A response with all keys may have the marker of an earlier attempt.
  const hasKey =
    !/\d{10}/.test(text) || `${read.raw?.request ?? String(key)} ${text}`.includes(String(key));
  return hasKey && new RegExp(`\\b${marker}\\b`).test(text);
}

function isTimeout({ outcome }: Attempt): boolean {
  return outcome.phase !== 'ok' && outcome.reason === 'timeout';
}

/** Waiting does not help if no node has the route. */
function isUnknownRoute({ outcome }: Attempt): boolean {
  return /^(?:404|405|501)\b/.test(outcome.raw?.response ?? '') && !isRefusal(outcome);
}

function describeUnreadable(trial: Trial, write: Attempt, reads: readonly Attempt[]): TryCheck {
  const proxies =
    'The nodes see the addresses of the link proxies here. If they recognize each other by address, give them network namespaces (`dtest doctor` says how), or an image and --world docker';
  const outcomes = new Set(reads.map(({ outcome }) => formatOutcome(outcome)));
  return {
    did: `write ${marker}, then read through every node`,
    came: `the client counts the response of ${write.node.id} as a success, but no node returned the value: read → ${[...outcomes].join('; ')}`,
    expected: String(marker),
    result: 'wrong',
    next: trial.usesProxies ? `${unknownCause}. ${proxies}` : unknownCause,
    exchanges: listExchanges([write, ...reads]),
  };
}

function describeRefusals({ op, value }: Op, attempts: readonly Attempt[]): TryCheck {
  const outcomes = attempts.map(({ outcome }) => outcome);
  return {
    did: `${formatRequest(op, value)} through every node`,
    came: [...new Set(outcomes.map(formatOutcome))].join('; '),
    expected: 'ok from at least one node',
    result: 'wrong',
    next: attempts.some(isTimeout)
      ? `${unknownCause}. If the service is only slow, raise --timeout`
      : `${unknownCause}. Only if a response promises that the update has taken effect, describe it with an \`ok\` condition`,
    exchanges: listExchanges(attempts),
  };
}
