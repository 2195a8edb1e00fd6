import type { GraphBuilder } from './dependency-graph.ts';
import { type Transactions, never, outcome } from './transaction.ts';

/**
 * Adds process edges: each transaction follows the last one that its process committed. An
 * indeterminate transaction may take effect at any later time, so nothing is ordered after it.
 */
export function addProcessOrder(builder: GraphBuilder, transactions: Transactions): void {
  const last = new Map<number, number>();
  for (let at = 0; at < transactions.count; at++) {
    const how = transactions.outcome[at];
    if (how === outcome.fail) continue;
    const process = transactions.process[at] ?? 0;
    const before = last.get(process);
    if (before !== undefined) builder.add(before, at, 'process');
    if (how === outcome.ok) last.set(process, at);
  }
}

/**
 * Adds real-time edges, so that each transaction follows all that returned before it was called.
 * The edges pass through a chain of auxiliary nodes that represent points in time, which takes at
 * most four edges per transaction at any concurrency.
 */
export function addRealTimeOrder(builder: GraphBuilder, transactions: Transactions): void {
  const returned: number[] = [];
  let moment: number | null = null;
  for (const { at, isReturn } of listCallsAndReturns(transactions)) {
    if (isReturn) {
      returned.push(at);
      continue;
    }
    if (returned.length > 0) {
      const now = builder.waypoint();
      if (moment !== null) builder.add(moment, now, 'realtime');
      for (const each of returned) builder.add(each, now, 'realtime');
      returned.length = 0;
      moment = now;
    }
    if (moment !== null) builder.add(moment, at, 'realtime');
  }
}

/** Calls and returns in the order of the history, without those of failed transactions. */
export function* listCallsAndReturns({
  count,
  outcome: how,
  callAt,
  returnAt,
}: Transactions): Generator<{
  readonly at: number;
  readonly isReturn: boolean;
}> {
  const returns = [...returnOrder(how, returnAt)];
  let next = 0;
  for (let at = 0; at < count; at++) {
    const called = callAt[at] ?? 0;
    for (; next < returns.length; next++) {
      const before = returns[next] ?? 0;
      if ((returnAt[before] ?? never) > called) break;
      yield { at: before, isReturn: true };
    }
    if (how[at] !== outcome.fail) yield { at, isReturn: false };
  }
}

function returnOrder(how: Uint8Array, returnAt: Uint32Array): Uint32Array {
  const returned = Uint32Array.from(how.keys()).filter((at) => how[at] === outcome.ok);
  return returned.sort((one, other) => (returnAt[one] ?? 0) - (returnAt[other] ?? 0));
}
