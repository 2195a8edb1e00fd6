import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { listViolatedAssumptions } from '../faults/violated-assumptions.ts';
import type { RunContext } from '../run-context.ts';
import { splitByShard } from '../shards.ts';
import { findLastFault } from './outages/late-faults.ts';
import { defaultDeadlineMs } from '../../core/verdict/settle-deadline.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import { statements } from '../../core/verdict/signatures.ts';

const pollIntervalMs = 500;
/** Nodes are not polled at the same instant, so a handover may look like a brief overlap. */
const minOverlapNs = 10e9;
/** A node that has not responded for this long may be down, and its last claim no longer counts. */
const maxSilenceNs = 5e9;

/** Nodes that claim to lead the same election. */
interface Rivals {
  /** Empty if the cluster has one election. */
  readonly shard: string;
  readonly nodes: readonly NodeId[];
  /** Since when two of them have both claimed it without interruption. */
  readonly sinceNs: number;
}

/**
 * Watches a healed cluster that did not become ready. Resolves with a violation if several nodes
 * still claim to lead one election at the `--settle` deadline, and with nothing as soon as they do not.
 */
export async function detectSplitBrain(
  context: Pick<RunContext, 'test' | 'recorder' | 'observer' | 'meter' | 'earlyStop'>,
): Promise<Verdict | undefined> {
  const { test, observer, meter, earlyStop } = context;
  const { system, plan, clock } = test;
  const mustElectOne =
    system.driver.reportsLeader === true &&
    !system.traits.mayKeepFormerLeader &&
    listViolatedAssumptions(test).length === 0;
  if (!mustElectOne) return undefined;
  const settleMs = plan.checkerOptions?.settleMs ?? defaultDeadlineMs;
  const healedNs = findLastFault(context).timeNs;
  for (let polls = 0; !earlyStop.signal.aborted; polls++) {
    const { timeNs, statuses } = await observer.look();
    const rivals = findRivals(observer.statusSamples, timeNs);
    if (rivals === undefined) return undefined;
    const isConfirmed =
      timeNs - Math.max(rivals.sinceNs, healedNs) >= minOverlapNs &&
      rivals.nodes.every((node) => statuses[node] !== null);
    const overtimeNs = timeNs - healedNs - settleMs * 1e6;
    if (overtimeNs >= 0 && isConfirmed) return createVerdict(rivals, timeNs - healedNs);
    // The leaders keep changing.
    if (overtimeNs > minOverlapNs && polls * pollIntervalMs * 1e6 > minOverlapNs) return undefined;
    if (polls === 0) meter.say(`waiting up to ${settleMs / 1000} s (--settle) for a single leader`);
    await clock.sleep(pollIntervalMs, earlyStop.signal);
  }
  return undefined;
}

/** Returns the nodes that now claim to lead the same election, if there are any. */
function findRivals(samples: readonly StatusSample[], nowNs: number): Rivals | undefined {
  /** For each node, since when it has claimed each shard. */
  const claims = new Map<NodeId, ReadonlyMap<string, number>>();
  const silentSinceNs = new Map<NodeId, number>();
  for (const sample of samples) {
    const shards = [...splitByShard(sample)];
    for (const [node, status] of Object.entries(sample.statuses)) {
      if (status === null) {
        if (!silentSinceNs.has(node)) silentSinceNs.set(node, sample.timeNs);
        continue;
      }
      silentSinceNs.delete(node);
      const led = shards.filter(([, { statuses }]) => statuses[node]?.role === 'leader');
      const before = claims.get(node);
      claims.set(node, new Map(led.map(([name]) => [name, before?.get(name) ?? sample.timeNs])));
    }
  }
  const current = [...claims]
    .filter(([node]) => nowNs - (silentSinceNs.get(node) ?? nowNs) < maxSilenceNs)
    .flatMap(([node, own]) => [...own].map(([shard, sinceNs]) => ({ node, shard, sinceNs })));
  const rivals = [...Map.groupBy(current, ({ shard }) => shard)].flatMap(([shard, group]) => {
    const [, second] = group.toSorted((one, other) => one.sinceNs - other.sinceNs);
    const nodes = group.map(({ node }) => node);
    return second === undefined ? [] : { shard, nodes, sinceNs: second.sinceNs };
  });
  return rivals.toSorted((one, other) => one.sinceNs - other.sinceNs)[0];
}

function createVerdict({ shard, nodes, sinceNs }: Rivals, afterNs: number): Verdict {
  const what = shard === '' ? '' : ` ${JSON.stringify(shard)}`;
  const when = `since ${(sinceNs / 1e9).toFixed(1)} s, and still ${Math.round(afterNs / 1e9)} s after all faults were healed`;
  const verdict: Verdict = {
    checker: 'leader-election',
    valid: 'invalid',
    summary:
      `split brain: ${nodes.join(', ')} claimed to lead${what} ${when} (raise --settle if a ` +
      'former leader needs longer to step down; if they lead different shards, ' +
      'report `shard` in `leader`)',
    details: {
      leaders: [...nodes],
      ...(shard === '' ? {} : { shard }),
      sinceNs,
    },
  };
  const wording = statements.lastingSplitBrain(what);
  return attachEvidence(verdict, { kind: 'statement', wording, site: { atNs: sinceNs } });
}
