import type { Node } from '../../core/cluster.ts';
import type { Outcome } from '../../core/event.ts';
import { findConditionChange, formatOutcome } from './deviation.ts';
import { type Finding, toExchanges } from './finding.ts';
import { type Trial, invokeOnce, readUntil } from './trial.ts';

interface Response {
  readonly node: Node;
  readonly outcome: Outcome;
}

/** Reads and writes through every node other than the one that is known to accept writes. */
export async function tryOtherNodes(trial: Trial, serving: Node): Promise<readonly Finding[]> {
  const others = trial.clientNodes.filter((node) => node !== serving);
  const { driver, traits } = trial.system;
  const canReadBack = driver.operations.includes('read') && driver.operations.includes('write');
  if (others.length === 0 || !canReadBack || traits?.asksAllNodes === true) return [];
  return [...(await tryReads(trial, serving, others)), await tryWrites(trial, others)];
}

/** The nodes form one cluster if the others return a value written through one node, or reject the read. */
async function tryReads(
  trial: Trial,
  serving: Node,
  others: readonly Node[],
): Promise<readonly Finding[]> {
  const key = trial.freshKey();
  const isWritten = (read: Outcome): boolean => read.phase === 'ok' && read.value === 5;
  await invokeOnce(trial, serving, { op: 'write', key, value: 5 });
  // A problem with the operations themselves has already been reported.
  if (!isWritten(await readUntil(trial, [serving], key, isWritten))) return [];
  const responses = await Promise.all(
    others.map(async (node) => ({
      node,
      outcome: await readUntil(
        trial,
        [node],
        key,
        (read) => (read.phase === 'fail' && !('needsCondition' in read)) || isWritten(read),
      ),
    })),
  );
  const common = {
    did: `write 5 through ${serving.id}, then read through ${formatNodes(others)}`,
    came: formatResponses(responses),
    expected: '5, or that a node does not serve reads',
  };
  const missed = responses.filter(({ outcome }) => outcome.phase === 'ok' && !isWritten(outcome));
  if (missed.length === 0) return [{ ...common, ...judgeRefusals('read', responses) }];
  const proxies = trial.usesProxies
    ? '. They see the addresses of the link proxies; if they identify each other by address, use --world docker'
    : '';
  return [
    {
      ...common,
      result: 'wrong',
      next: `the value did not reach ${formatNodes(missed.map(({ node }) => node))} within 5 s. Do the nodes know each other? \`env\` and \`command\` are given the \`peers\` of each, \`setup\` can join them, and \`nodePorts\` keeps ports that the service has built in${proxies}`,
      exchanges: missed.flatMap(({ node, outcome }) => toExchanges(node, outcome)),
    },
  ];
}

/** A node that acknowledges a write must not drop it. */
async function tryWrites(trial: Trial, others: readonly Node[]): Promise<Finding> {
  const isWritten = (read: Outcome): boolean => read.phase === 'ok' && read.value === 4;
  const results = await Promise.all(
    others.map(async (node) => {
      const key = trial.freshKey();
      const outcome = await invokeOnce(trial, node, { op: 'write', key, value: 4 });
      const isLost =
        outcome.phase === 'ok' &&
        !isWritten(await readUntil(trial, trial.clientNodes, key, isWritten));
      return { node, outcome, isLost };
    }),
  );
  const common = {
    did: `write 4 through ${formatNodes(others)}, then read`,
    came: formatResponses(results),
    expected: '4, or that a node does not accept writes',
  };
  const lost = results.filter(({ isLost }) => isLost);
  if (lost.length === 0) return { ...common, ...judgeRefusals('write', results) };
  return {
    ...common,
    came: `${formatNodes(lost.map(({ node }) => node))} acknowledged it, but no node returned it within 5 s`,
    result: 'wrong',
    next: 'if this response is a refusal, describe it with a `fail` condition. Otherwise the service drops an acknowledged write, which a run reports as a violation',
    exchanges: lost.flatMap(({ node, outcome }) => toExchanges(node, outcome)),
  };
}

/** A node may refuse an operation, but the client must understand the refusal. */
function judgeRefusals(
  op: string,
  responses: readonly Response[],
): Omit<Finding, 'did' | 'came' | 'expected'> {
  const unclear = responses.find(({ outcome }) => 'needsCondition' in outcome);
  if (unclear === undefined) return { result: 'good' };
  if (op === 'read') {
    // The key has a value, so an `absent` condition could turn a refusal into a false stale read.
    return {
      result: 'unclear',
      next: `a run would count this read through ${unclear.node.id} as failed. The key has a value: if the response is a refusal, describe it with a \`fail\` condition. \`absent\` is right only if the node that takes writes reports a missing key in the same way`,
      exchanges: toExchanges(unclear.node, unclear.outcome),
    };
  }
  return {
    result: 'unclear',
    next: `a run would count this response of ${unclear.node.id} as indeterminate: add the condition that its error names, if that is what it means`,
    exchanges: toExchanges(unclear.node, unclear.outcome),
    ...findConditionChange(op, unclear.outcome),
  };
}

function formatNodes(nodes: readonly Node[]): string {
  return nodes.map(({ id }) => id).join(', ');
}

function formatResponses(responses: readonly Response[]): string {
  return responses.map(({ node, outcome }) => `${node.id}: ${formatOutcome(outcome)}`).join('; ');
}
