import { type Op, isFaultEvent } from '../../../core/history/event.ts';
import type { History } from '../../../core/history/history.ts';
import { isError } from '../../../core/history/reason.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { recoveryStepMs } from '../../../core/cluster/world-traits.ts';
import type { RunContext } from '../../run-context.ts';
import { waitForStep } from '../wait.ts';
import { attachEvidence } from '../../../core/verdict/attach-evidence.ts';
import { statements } from '../../../core/verdict/signatures.ts';

const retryDelayMs = 20;
/** The operations with the longest series of errors are the ones that may be stuck. */
const maxRetriedOperations = 8;
/** Transactions differ in more than their kind and key, so a stuck one need not start a series. */
const maxRetriedTransactions = 4;

/**
 * Repeats the operations whose last attempt on a key ended in an error, one at a time, on the healed
 * and otherwise idle cluster. Resolves with an invalid verdict if one keeps failing on every node, and
 * otherwise with null. The attempts are not recorded, because they repeat values that checkers expect
 * to be unique, so nothing may be read afterwards.
 */
export async function retryFailedOperations(context: RunContext): Promise<Verdict | null> {
  const { test, recorder, workers, earlyStop } = context;
  const { clock, plan } = test;
  const failed = listFailedOperations(recorder.history());
  if (failed.length > 0) await workers.extendTimeout();
  // The worker that succeeded last goes first, since its node may be the only one that serves.
  let worker = 0;
  for (const op of failed) {
    const untried = new Set(workers.nodes);
    const failure = await waitForStep(context, {
      async findMissing({ count, deadline }) {
        if (earlyStop.signal.aborted) return null;
        const node = workers.nodeOf(worker);
        const outcome = await workers.send(worker, op);
        if (outcome.phase === 'ok' || outcome.reason === 'mismatch') return null;
        untried.delete(node);
        // Every node gets an attempt, however long the others have taken.
        if (untried.size > 0 && deadline.hasPassed()) deadline.renew(retryDelayMs);
        return describeFailure(op, count, `${node}: ${outcome.error}`);
      },
      async pause() {
        worker = (worker + 1) % plan.concurrency;
        if (worker === 0) await workers.rotate();
        await clock.sleep(retryDelayMs);
      },
    });
    if (failure !== null) return failure;
  }
  return null;
}

/**
 * Lists the last operation of each kind and key that has had only errors since some time, and the
 * last transactions that ended in an error.
 */
function listFailedOperations(history: History): readonly Op[] {
  const series = new Map<string, { readonly op: Op; readonly errors: number }>();
  const transactions: Op[] = [];
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase === 'invoke') continue;
    const { op, key, value } = event;
    const id = `${op} ${key ?? ''}`;
    if (!isError(event)) {
      series.delete(id);
      continue;
    }
    const errors = (series.get(id)?.errors ?? 0) + 1;
    const failed = { op, ...(key === undefined ? {} : { key }), value };
    series.set(id, { op: failed, errors });
    if (op === 'txn') transactions.push(failed);
  }
  const longest = [...series.values()]
    .sort((one, other) => other.errors - one.errors)
    .slice(0, maxRetriedOperations)
    .map(({ op }) => op);
  return [...new Set([...longest, ...transactions.slice(-maxRetriedTransactions)])];
}

function describeFailure({ op, key }: Op, attempts: number, lastError: string): Verdict {
  const what = key === undefined ? op : `${op} of key ${JSON.stringify(key)}`;
  const verdict: Verdict = {
    checker: 'recovery',
    valid: 'invalid',
    summary: `no ${what} succeeded within ${recoveryStepMs / 1000} s on the healed and idle cluster (${attempts} attempts; the last on ${lastError})`,
    details: { failing: [{ op, ...(key === undefined ? {} : { key }), attempts, lastError }] },
  };
  return attachEvidence(verdict, { kind: 'statement', wording: statements.failingOperation(what) });
}
