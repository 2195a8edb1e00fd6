/* Explains why a started cluster cannot be tried, from what its nodes respond to a read. */
import { findDeviation } from './deviation.ts';
import { type Finding, toExchanges } from './finding.ts';
import type { ProbeStep } from './probe-cases.ts';
import { type Trial, invokeOnce, readUntil } from './trial.ts';

/** The advice if no node responds. */
export const startAdvice =
  'check the end of its log: does it start, and do `env` and `command` give it the port to listen on?';

const readMissingKey: ProbeStep = {
  op: 'read',
  value: null,
  wanted: { kind: 'answer', value: null },
};
const missingKey = 'dtest-missing';
const maxSampledKeys = 10;

/** Returns advice on nodes that did not become ready. */
export async function explainUnreadiness(
  trial: Trial,
): Promise<Pick<Finding, 'next' | 'exchanges' | 'change'>> {
  if (!trial.system.driver.operations.includes('read')) return { next: startAdvice };
  const reads = await Promise.all(
    trial.clientNodes.map(async (node) => ({
      node,
      outcome: await invokeOnce(trial, node, { op: 'read', key: missingKey, value: null }),
    })),
  );
  if (reads.some(({ outcome }) => outcome.raw?.response === undefined))
    return { next: startAdvice };
  const exchanges = reads.flatMap(({ node, outcome }) => toExchanges(node, outcome));
  const fixable = reads
    .map(({ outcome }) => findDeviation(readMissingKey, outcome))
    .find((each) => each?.change !== undefined);
  if (fixable?.change !== undefined)
    return { next: fixable.next, change: fixable.change, exchanges };
  return {
    next: "every node responds. Without `ready` or `leader`, each must also serve a read; if only the leader does, set `ready` to a request that all serve, such as `ready: 'GET /status'`. If one of them is set, check its request",
    exchanges,
  };
}

/** Explains why every key seems to have a value. dtest writes nothing until it finds unused keys. */
export async function explainUsedKeys(trial: Trial): Promise<Finding> {
  const common = { did: 'read a key that was never written', result: 'wrong' } as const;
  for (let key = 0; key < maxSampledKeys; key++) {
    const outcome = await readUntil(
      { ...trial, settleMs: 0 },
      trial.clientNodes,
      `${missingKey}-${key}`,
      ({ phase }) => phase === 'ok',
    );
    const deviation = findDeviation(readMissingKey, outcome);
    if (deviation !== null)
      return { ...common, ...deviation, exchanges: toExchanges(null, outcome) };
  }
  return {
    ...common,
    came: 'each range of keys that dtest sampled had a value, or a read that no node answered',
    expected: 'null',
    next: 'if the service keeps the data of earlier runs, empty it in `setup`; if reads are slow, raise --timeout',
  };
}
