// Decides whether a system is meant to serve without any one of its nodes.
//
// A change of the leader after a fault usually shows that. But healthy nodes may also take turns at
// leading, in front of one node that has all the data. If the leader changed before the first fault
// and without a new term, dtest cannot tell turns from elections, and later changes prove nothing.
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { listFaultWindows } from '../../faults/fault-windows.ts';
import { findLeader } from '../../observer.ts';
import type { RunContext } from '../../run-context.ts';
import { isSharded } from '../../shards.ts';

/** `unclear` if the nodes may take turns, but have also replaced a leader that did not respond. */
export type FailoverEvidence = 'shown' | 'unclear' | 'none';

/** A system with a fixed primary, or a shard without replicas, cannot serve without every node. */
export function assessFailover({ test, recorder, observer }: RunContext): FailoverEvidence {
  const { statusSamples } = observer;
  if (statusSamples.some(isSharded)) return 'none';
  if (test.system.traits?.leaderReports?.term === 'election') return 'shown';
  const [firstFault] = listFaultWindows(recorder.history());
  return assessLeaderChanges(firstFault?.beginNs ?? Infinity, statusSamples);
}

export function assessLeaderChanges(
  firstFaultNs: number,
  samples: readonly StatusSample[],
): FailoverEvidence {
  const led = samples.filter((sample) => findLeader(sample) !== undefined);
  const lastBefore = led.findLastIndex(({ timeNs }) => timeNs < firstFaultNs);
  const before = led.slice(0, lastBefore + 1);
  const since = led.slice(Math.max(0, lastBefore));
  if (countLeaders(since) <= 1) return 'none';
  const mayTakeTurns = countLeaders(before) > 1 && countTerms(before) === 1;
  if (!mayTakeTurns) return 'shown';
  return hasReplacedSilentLeader(since) ? 'unclear' : 'none';
}

/** Takes samples that each have a leader. */
function hasReplacedSilentLeader(samples: readonly StatusSample[]): boolean {
  const leaders = samples.map(findLeader);
  return samples.some(({ statuses }, index) => statuses[leaders[index - 1] ?? ''] === null);
}

function countLeaders(samples: readonly StatusSample[]): number {
  return new Set(samples.map(findLeader)).size;
}

function countTerms(samples: readonly StatusSample[]): number {
  return new Set(samples.map((sample) => sample.statuses[findLeader(sample) ?? '']?.term)).size;
}
