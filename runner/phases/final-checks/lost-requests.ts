import { hasQuiescence } from '../../../core/cluster/cluster.ts';
import { type Op, isFaultEvent } from '../../../core/history/event.ts';
import type { History } from '../../../core/history/history.ts';
import { isError } from '../../../core/history/reason.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import type { RunContext } from '../../run-context.ts';
import { minTimeoutMs, minTimeoutRatio } from './probes.ts';
import { attachEvidence } from '../../../core/verdict/attach-evidence.ts';
import { statements } from '../../../core/verdict/signatures.ts';

/** The number of rounds after which a cluster without any unanswered operation passes. */
const minRounds = 3;
const maxRounds = 24;
const maxClients = 10;
/** Longer than any delayed message takes to arrive. */
const settleMs = 300;
/** A single loss may be due to an election. */
const minLosses = 4;

/** An operation that was sent, and how it ended. */
interface Attempt {
  readonly worker: number;
  readonly op: Op;
  readonly elapsedMs: number;
  readonly error: string | undefined;
}

/**
 * Looks for requests that a healthy cluster drops when they are concurrent. Under faults, such a
 * loss looks like any other timeout. Each round sends a few operations of the history at once, over
 * a reliable network. One is lost if it times out although the cluster is fast, and then succeeds
 * when the same client sends it alone. Nothing is recorded, so nothing may be read afterwards.
 */
export async function checkForLostRequests(context: RunContext): Promise<Verdict | null> {
  const { test, cluster, recorder, workers, earlyStop } = context;
  const ops = listOpsIfAnyFailed(recorder.history());
  if (ops.length === 0 || !hasQuiescence(cluster)) return null;
  cluster.calm();
  await workers.extendTimeout();
  await test.clock.sleep(settleMs);

  const clients = new Set(Array(Math.min(test.plan.concurrency, maxClients)).keys());
  const losses: Attempt[] = [];
  let slowestMs = 0;
  let rounds = 0;
  while (rounds < (losses.length === 0 ? minRounds : maxRounds)) {
    if (earlyStop.signal.aborted) return null;
    const first = rounds++ * maxClients;
    const attempts = await Promise.all(
      [...clients].map((worker) => send(context, worker, ops[(first + worker) % ops.length] as Op)),
    );
    const timeout = attempts.find(isTimeout);
    if (timeout !== undefined) {
      const alone = await send(context, timeout.worker, timeout.op);
      attempts.push(alone);
      // A client of a follower may be rejected until its timeout.
      if (alone.error === undefined) losses.push(timeout);
      else clients.delete(timeout.worker);
    }
    for (const { error, elapsedMs } of attempts) {
      if (error === undefined) slowestMs = Math.max(slowestMs, elapsedMs);
    }
    if (losses.some(({ elapsedMs }) => elapsedMs < minTimeoutRatio * slowestMs)) return null;
  }
  return losses.length < minLosses ? null : describeLosses(losses, rounds, slowestMs);
}

/** Lists as many operations as all rounds send. A history without errors has no lost requests, and gets none. */
function listOpsIfAnyFailed(history: History): readonly Op[] {
  const ops: Op[] = [];
  let hasErrors = false;
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    const { op, key, value, phase } = event;
    if (phase !== 'invoke') hasErrors ||= isError(event);
    else if (ops.length < maxRounds * maxClients)
      ops.push({ op, ...(key === undefined ? {} : { key }), value });
  }
  return hasErrors ? ops : [];
}

async function send(
  { test, workers }: Pick<RunContext, 'test' | 'workers'>,
  worker: number,
  op: Op,
): Promise<Attempt> {
  const startNs = test.clock.nowNs();
  const outcome = await workers.send(worker, op);
  const elapsedMs = (test.clock.nowNs() - startNs) / 1e6;
  const isAnswered = outcome.phase === 'ok' || outcome.reason === 'mismatch';
  const error = isAnswered ? undefined : `${workers.nodeOf(worker)}: ${outcome.error}`;
  return { worker, op, elapsedMs, error };
}

function isTimeout({ error, elapsedMs }: Attempt): boolean {
  return error !== undefined && elapsedMs >= minTimeoutMs;
}

function describeLosses(losses: readonly Attempt[], rounds: number, slowestMs: number): Verdict {
  const { op, error = '' } = losses.at(-1) as Attempt;
  const verdict: Verdict = {
    checker: 'recovery',
    valid: 'invalid',
    summary:
      `the healed cluster loses concurrent requests: in ${losses.length} of ${rounds} rounds, ` +
      'an operation timed out and then succeeded alone, and no success took over ' +
      `${Math.ceil(slowestMs)} ms (the last was a ${op.op} on ${error})`,
    details: { lost: losses.map((loss) => ({ op: loss.op.op, error: loss.error ?? '' })) },
  };
  return attachEvidence(verdict, { kind: 'statement', wording: statements.lostRequests });
}
