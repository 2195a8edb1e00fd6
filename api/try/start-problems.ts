/* Explains why a started cluster cannot be tried, from what its nodes respond to a read. */
import type { Outcome } from '../../core/event.ts';
import { findDeviation, mentionsLeadership, noClusterAdvice } from './deviation.ts';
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
    return 'the node listens on a port that is taken. Pass it every port that it needs from `ports`. If it computes a port or has a fixed one, give each node its own address with `fixedPorts: true`';
  if (/^expected n(?!1\b)\d+ to (?:start|run)\b.*\bjoin/is.test(message))
    return "the node exited, and its log mentions joining. dtest starts all nodes at once; if the first must be up before the others, begin `command` with `...(index > 0 ? ['sh', '-c', 'sleep 4; exec \"$@\"', '-'] : []),`";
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
  const outcomes = reads.map(({ outcome }) => outcome);
  if (outcomes.some(isSilent)) return { next: silenceAdvice };
  const exchanges = reads.flatMap(({ node, outcome }) => toExchanges(node, outcome));
  // Only the default readiness check reports this.
  if (!obstacle.includes('cannot be read'))
    return {
      next: 'the nodes accept connections, but not all respond as `ready` or `leader` expects: check that request, and the logs',
      exchanges,
    };
  const fixable = outcomes
    .map((outcome) => findDeviation(readMissingKey, outcome))
    .find((each) => each?.change !== undefined);
  if (fixable?.change !== undefined)
    return { next: fixable.next, change: fixable.change, exchanges };
  return { next: adviseOnUnservedReads(outcomes), exchanges };
}

function isSilent(outcome: Outcome): boolean {
  if (outcome.phase === 'ok' || outcome.raw?.response !== undefined) return false;
  return outcome.raw !== undefined || ['unreachable', 'timeout'].includes(outcome.reason);
}

/** Returns advice on the responses of all nodes to a read of a missing key, which not all of them served. */
export function adviseOnUnservedReads(outcomes: readonly Outcome[]): string {
  const refusals = outcomes.filter(mentionsLeadership).length;
  if (refusals === outcomes.length) return noClusterAdvice;
  if (refusals > 0 || outcomes.some(({ phase }) => phase === 'ok'))
    return "only some nodes serve reads, but by default all must before dtest starts. If that is by design, set `ready` to a request that all serve, such as `ready: 'GET /status'`, or to `({ url }) => fetch(url)` to accept any response";
  if (outcomes.every(({ raw }) => /^200 [^{[]*[\s=:][^{[]*$/.test(raw?.response ?? '')))
    return 'the response is text. If a value is returned bare, describe this response with an `absent` condition. If it is embedded in such text, `http` cannot extract it: write `read` and `write` as functions that call `fetch`';
  return 'no node served a read of a key without a value. If this response is how the service reports one, describe it with an `absent` condition, unless other errors look the same. Otherwise compare the request with one that works, and see the logs';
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
