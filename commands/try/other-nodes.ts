import type { Node } from '../../core/cluster/cluster.ts';
import type { Outcome } from '../../core/history/event.ts';
import { formatOutcome } from './format-outcome.ts';
import { type TryCheck, quoteResponse, unknownCause } from './try-check.ts';
import { marker } from './first-write.ts';
import { containsNumber, isAlike, isRefusal } from './responses.ts';
import { type Attempt, type Trial, invokeOnce, listExchanges, readUntil } from './trial.ts';

/** Reads and writes through every node other than the one that is known to accept writes. */
export async function tryOtherNodes(trial: Trial, serving: Node): Promise<readonly TryCheck[]> {
  const others = trial.clientNodes.filter((node) => node !== serving);
  const { driver, traits } = trial.system;
  const canReadBack = driver.operations.includes('read') && driver.operations.includes('write');
  if (others.length === 0 || !canReadBack || !trial.hasKeys || traits.asksAllNodes) return [];
  return [...(await tryReads(trial, serving, others)), await tryWrites(trial, serving, others)];
}

const readsExpectation = `${marker}, or that a node does not serve reads`;

/** Whether a finding says that a node that serves reads did not return a value. */
export function isUnreplicated({ expected, result }: TryCheck): boolean {
  return expected === readsExpectation && result === 'wrong';
}

/** Whether a finding says that every node that serves reads returned the value. */
export function isReplicated({ expected, result }: TryCheck): boolean {
  return expected === readsExpectation && result !== 'wrong';
}

/** The nodes form one cluster if the others return a value written through one node, or reject the read. */
async function tryReads(
  trial: Trial,
  serving: Node,
  others: readonly Node[],
): Promise<readonly TryCheck[]> {
  const key = trial.freshKey();
  const isWritten = (read: Outcome): boolean => read.phase === 'ok' && read.value === marker;
  await invokeOnce(trial, serving, { op: 'write', key, value: marker });
  // A problem with the operations themselves has already been reported.
  if (!isWritten(await readUntil(trial, [serving], key, isWritten))) return [];
  const responses = await Promise.all(
    others.map(async (node) => ({
      node,
      outcome: await readUntil(
        trial,
        [node],
        key,
        (read) => isDeliberate('read', read) || isWritten(read),
      ),
    })),
  );
  const common = {
    did: `write ${marker} through ${serving.id}, then read through ${formatNodes(others)}`,
    came: formatResponses(responses),
    expected: readsExpectation,
  };
  const missed = responses.filter(({ outcome }) => outcome.phase === 'ok' && !isWritten(outcome));
  // A node that forwards a read may word the value in another way.
  const misread = responses.filter(
    ({ outcome }) => outcome.phase !== 'ok' && containsNumber(outcome, marker),
  );
  if (missed.length === 0 && misread.length > 0) {
    const next = `the response of ${formatNodes(misread.map(({ node }) => node))} contains the value, but the client does not return it; extend what follows \`->\` in \`read\` to cover it`;
    return [{ ...common, result: 'unclear', next, exchanges: listExchanges(misread) }];
  }
  if (missed.length === 0) return [{ ...common, ...checkRefusals('read', responses) }];
  const proxies = trial.usesProxies
    ? '. The nodes see the addresses of the link proxies; if they identify each other by address, give them network namespaces (`dtest doctor` says how), or an image and --world docker'
    : '';
  return [
    {
      ...common,
      result: 'wrong',
      next: `for 5 s, reads through ${formatNodes(missed.map(({ node }) => node))} did not return the value; ${unknownCause}${proxies}`,
      exchanges: listExchanges(missed),
    },
  ];
}

/** A node that acknowledges a write must not drop it. */
async function tryWrites(trial: Trial, serving: Node, others: readonly Node[]): Promise<TryCheck> {
  const isWritten = (read: Outcome): boolean => read.phase === 'ok' && read.value === 4;
  const results = await Promise.all(
    others.map(async (node) => {
      const key = trial.freshKey();
      const outcome = await invokeOnce(trial, node, { op: 'write', key, value: 4 });
      const isLost =
        outcome.phase === 'ok' &&
        !isWritten(await readUntil(trial, trial.clientNodes, key, isWritten));
      const mayBeRefusal = 'needsCondition' in outcome || isRefusal(outcome);
      const isApplied =
        mayBeRefusal &&
        isWritten(await readUntil({ ...trial, settleMs: 1000 }, trial.clientNodes, key, isWritten));
      // A node that responds without a server error, and does not apply the write, has refused it.
      return { node, outcome, isLost, isApplied, isRefused: mayBeRefusal && !isApplied };
    }),
  );
  const common = {
    did: `write 4 through ${formatNodes(others)}, then read`,
    came: formatResponses(results),
    expected: '4, or that a node does not accept writes',
  };
  const lost = results.filter(({ isLost }) => isLost);
  const applied = results.filter(({ isApplied }) => isApplied);
  if (lost.length === 0 && applied.length > 0) return { ...common, ...describeApplied(applied) };
  if (lost.length === 0)
    return {
      ...common,
      ...checkRefusals(
        'write',
        results.filter(({ isRefused }) => !isRefused),
      ),
    };
  const reference = await invokeOnce(trial, serving, {
    op: 'write',
    key: trial.freshKey(),
    value: 4,
  });
  const isDistinct =
    reference.phase === 'ok' && !lost.some(({ outcome }) => isAlike(outcome, reference));
  return {
    ...common,
    came: `the client counts the response of ${formatNodes(lost.map(({ node }) => node))} as a success, but no node returned the value within 5 s`,
    result: 'wrong',
    next: isDistinct
      ? `${unknownCause}. If this response is a refusal, describe it with a \`fail\` condition`
      : adviseOnDroppedWrites(
          trial,
          lost.map(({ node }) => node),
        ),
    exchanges: listExchanges(lost),
  };
}

/** For nodes that do not apply a write, but respond as one that does, so that no condition helps. */
export function adviseOnDroppedWrites(
  { cluster, clientNodes }: Trial,
  dropping: readonly Node[],
): string {
  const list = (nodes: readonly Node[]): string => nodes.map(({ id }) => `'${id}'`).join(', ');
  const rest = clientNodes.filter((node) => !dropping.includes(node));
  const roles =
    clientNodes.length === cluster.nodes.length
      ? `\`roles: { writers: { kind: 'quorum', nodes: [${list(rest)}] }, others: { kind: 'quorum', nodes: [${list(dropping)}], clients: false } }\``
      : '`clients: false` in `roles`';
  const names = formatNodes(dropping);
  return (
    `a write through ${names} was not read back, although its result looks like that of a ` +
    'write that was. dtest does not know whether the service drops the write, ' +
    `or the client hides a refusal. Only if clients are never meant to write through ${names}, ` +
    `keep them away with ${roles}`
  );
}

/** Describes writes that took effect, although their responses did not count as a success. */
function describeApplied(applied: readonly Attempt[]): Omit<TryCheck, 'did' | 'expected'> {
  const isCalledFailed = applied.some(({ outcome }) => outcome.phase === 'fail');
  return {
    came: `the write through ${formatNodes(applied.map(({ node }) => node))} took effect, but the client does not count its response as a success`,
    result: 'unclear',
    next:
      'a run counts such writes as ' +
      `${isCalledFailed ? 'failed, and reports a violation if one is read' : 'indeterminate, and so tests less'}. ` +
      'Only if this response promises that the write has taken effect, ' +
      'describe it with an `ok` condition',
    exchanges: listExchanges(applied),
  };
}

/** A node may refuse an operation, but an error or silence is not a refusal. */
function checkRefusals(
  op: string,
  responses: readonly Attempt[],
): Omit<TryCheck, 'did' | 'came' | 'expected'> {
  const unclear = responses.filter(
    ({ outcome }) => outcome.phase !== 'ok' && !isDeliberate(op, outcome),
  );
  if (unclear.length === 0) return { result: 'good' };
  return {
    result: 'unclear',
    next: `dtest cannot tell whether this is a refusal or an error. A run tests less without the ${op}s of ${formatNodes(unclear.map(({ node }) => node))}`,
    exchanges: listExchanges(unclear),
  };
}

/** A read is `fail` after any error, but a write only after a definite refusal. */
function isDeliberate(op: string, outcome: Outcome): boolean {
  if (isRefusal(outcome)) return true;
  return (
    outcome.phase === 'fail' &&
    outcome.reason === 'refused' &&
    (op === 'write' || !('needsCondition' in outcome))
  );
}

function formatNodes(nodes: readonly Node[]): string {
  return nodes.map(({ id }) => id).join(', ');
}

function formatResponses(responses: readonly Attempt[]): string {
  return responses.map(({ node, outcome }) => `${node.id}: ${formatBriefly(outcome)}`).join('; ');
}

function formatBriefly(outcome: Outcome): string {
  const response = quoteResponse(outcome);
  return response !== undefined && isRefusal(outcome)
    ? `responded "${response}"`
    : formatOutcome(outcome);
}
