// Decides whether a system is meant to serve without any one of its nodes.
//
// A change of the leader after a fault usually shows that. But healthy nodes may also take turns at
// leading, in front of one node that has all the data. Repeated changes before the first fault, and
// without a new term, are taken for such turns, so that later changes prove nothing. A single one
// may also be an election among nodes that report no terms.
//
// The failover that dtest measures before the runs of a simulated program counts as such a change. Without it,
// a run in which only followers fail would excuse a cluster that then cannot do without another follower.
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { listFaultWindows } from '../../faults/fault-windows.ts';
import { findLeader } from '../../observer.ts';
import type { RunContext } from '../../run-context.ts';
import { isSharded, splitByShard } from '../../shards.ts';
import { countChanges } from '../../verdict/fault-effects.ts';
import type { Exemption } from '../../waivers.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { findExemptionByPartner, findRole } from './partner-roles.ts';

export type FailoverEvidence = 'shown' | 'unclear' | 'none';

/** Assesses the group to which a node belongs. One with a fixed primary cannot serve without every node. */
export function assessFailover(context: RunContext, node: NodeId): FailoverEvidence {
  const { test, recorder } = context;
  const samples = listSamplesOfGroup(context, node);
  if ('reason' in samples) return 'none';
  if (test.system.traits.leaderReports?.term === 'election') return 'shown';
  const [firstFault] = listFaultWindows(recorder.history());
  // The measurement looks at only one shard.
  const wasMeasured =
    test.plan.electionMs !== undefined && !context.observer.statusSamples.some(isSharded);
  return assessLeaderChanges(firstFault?.beginNs ?? Infinity, samples, wasMeasured);
}

/** Says why `assessFailover` has not shown a failover. */
export function explainMissingFailover(context: RunContext, node: NodeId): Exemption {
  const samples = listSamplesOfGroup(context, node);
  if ('reason' in samples) return samples;
  if (context.test.system.driver.reportsLeader !== true)
    return { reason: 'the system reports no leader', remedy: 'declare `leader`' };
  return {
    reason: 'the run has not shown a failover',
    remedy: "declare `leaderReports: { term: 'election' }`",
  };
}

/**
 * Returns the samples that show the leaders of a node's group, or why its failover proves nothing. A role
 * with a `leader` of its own is reported as a shard of its name. It counts as a whole cluster if it
 * serves its clients without another role.
 */
function listSamplesOfGroup(
  context: RunContext,
  node: NodeId,
): readonly StatusSample[] | Exemption {
  const { statusSamples } = context.observer;
  if (!statusSamples.some(isSharded)) return statusSamples;
  const role = findRole(context, node);
  const own = statusSamples.flatMap(
    (sample) => (role?.name === '' ? undefined : splitByShard(sample).get(role?.name ?? '')) ?? [],
  );
  if (role === undefined || own.length === 0)
    return { reason: 'a shard, or a role without `leader`, may have no replicas' };
  if (!role.hasClients)
    return { reason: `clients reach the role ${role.name} only through others` };
  return findExemptionByPartner(context, role) ?? own;
}

export function assessLeaderChanges(
  firstFaultNs: number,
  samples: readonly StatusSample[],
  wasMeasured = false,
): FailoverEvidence {
  const led = samples.filter((sample) => findLeader(sample) !== undefined);
  const lastBefore = led.findLastIndex(({ timeNs }) => timeNs < firstFaultNs);
  const before = led.slice(0, lastBefore + 1);
  const since = led.slice(Math.max(0, lastBefore));
  if (!wasMeasured && countLeaderChanges(since) === 0) return 'none';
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
