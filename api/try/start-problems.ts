/* Explains why a started cluster cannot be tried, from what its nodes respond to a read. */
import { findDeviation } from './deviation.ts';
import { type Finding, toExchanges } from './finding.ts';
import type { ProbeStep } from './probe-cases.ts';
import { type Trial, invokeOnce, readUntil } from './trial.ts';

const silenceAdvice =
  'a node does not respond: see its log, and check that `command`, `env` or `files` give it the port to listen on';

/** Returns advice on the error with which the start of a cluster failed. */
export function adviseOnStartError(message: string): string {
  // In a network namespace, a wrapper starts the program, and exits with 126 or 127 if it cannot.
  if (/could not be started:|exited with code 12[67]\b/.test(message))
    return 'check that the program in `command` is installed or built, and its path relative to `cwd`';
  if (/EADDRINUSE|address already in use/i.test(message))
    return 'the node listens on a port that is taken. Pass it every port that it needs from `ports`, or give each node its own address with `fixedPorts: true`';
  if (/end of its log|log ends with/.test(message))
    return 'the node exited, and its log should say why: compare `command` and `env` with a start that works';
  return 'this is not an error that a node reported: dtest could not prepare the cluster, or a function in the system file threw. `dtest doctor` checks this machine';
}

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
  obstacle: string,
): Promise<Pick<Finding, 'next' | 'exchanges' | 'change'>> {
  if (obstacle.includes('log ends with')) return { next: adviseOnStartError(obstacle) };
  if (!trial.system.driver.operations.includes('read')) return { next: silenceAdvice };
  const reads = await Promise.all(
    trial.clientNodes.map(async (node) => ({
      node,
      outcome: await invokeOnce(trial, node, { op: 'read', key: missingKey, value: null }),
    })),
  );
  if (reads.some(({ outcome }) => outcome.raw?.response === undefined))
    return { next: silenceAdvice };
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
