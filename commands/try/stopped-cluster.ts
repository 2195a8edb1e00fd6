/* Tests the proposed lines against a response that is certainly an error. */
import type { Node } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { formatOutcome } from './format-outcome.ts';
import { type Change, type TryCheck, toExchanges } from './try-check.ts';
import { marker } from './first-write.ts';
import { type Trial, invokeOnce } from './trial.ts';

/**
 * A service's own client may print the same after an error as after a success, or as for a missing
 * key. Kills all nodes, and withdraws each proposal with which an operation still succeeds. The nodes
 * stay down, so this comes last.
 */
export async function withdrawUnsafeProposals(
  trial: Trial,
  node: Node,
  findings: readonly TryCheck[],
): Promise<readonly TryCheck[]> {
  // Other clients get no response from a dead node.
  const runsProgram = trial.system.traits.startsProcessPerOperation;
  const mayKill =
    worldTraits[trial.cluster.world].startsNodes && trial.whyUnsupported('kill') === null;
  if (!runsProgram || !mayKill || findings.every(({ change }) => change === undefined))
    return findings;
  await Promise.all(trial.cluster.nodes.map((each) => each.kill()));
  const key = trial.highKey();
  const write = await invokeOnce(trial, node, { op: 'write', key, value: marker });
  const read = await invokeOnce(trial, node, { op: 'read', key, value: null });
  // A process that dtest does not control serves the client.
  if (read.phase === 'ok' && read.value === marker) return findings;
  const isUnsafe = (change: Change): boolean => {
    if ('field' in change) return false;
    if (change.op === 'write') return write.phase === 'ok';
    return read.phase === 'ok' && 'answer' in change === (read.value !== null);
  };
  return findings.map((finding) => {
    const { change, exchanges = [], ...facts } = finding;
    if (change === undefined || 'field' in change || !isUnsafe(change)) return finding;
    const outcome = change.op === 'write' ? write : read;
    const result = change.op === 'write' ? 'ok' : formatOutcome(read);
    return {
      ...facts,
      exchanges: [...exchanges, ...toExchanges(node, outcome)],
      next: `dtest proposes no line. It tried one that fits this response, but with that line, a ${change.op} also returned ${result} after all nodes were killed (the last exchange)`,
    };
  });
}
