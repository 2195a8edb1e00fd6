// Decides whether a system is meant to serve without any one of its nodes.
//
// A change of the leader after a fault usually shows that. But healthy nodes may also take turns at
// leading, in front of one node that has all the data. Repeated changes before the first fault, and
// without a new term, are taken for such turns, so that later changes prove nothing. A single one
// may also be an election among nodes that report no terms.
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { listFaultWindows } from '../../faults/fault-windows.ts';
import { findLeader } from '../../observer.ts';
import type { RunContext } from '../../run-context.ts';
import { isSharded } from '../../shards.ts';
import { countChanges } from '../../verdict/fault-effects.ts';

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
  if (countLeaderChanges(since) === 0) return 'none';
  const possibleTurns = countTerms(before) === 1 ? countLeaderChanges(before) : 0;
  if (possibleTurns === 0) return 'shown';
  return possibleTurns === 1 ? 'unclear' : 'none';
}

function countLeaderChanges(samples: readonly StatusSample[]): number {
  return countChanges(samples.flatMap((sample) => findLeader(sample) ?? []));
}

function countTerms(samples: readonly StatusSample[]): number {
  return new Set(samples.map((sample) => sample.statuses[findLeader(sample) ?? '']?.term)).size;
}
