import type { Link } from '../../core/cluster/cluster.ts';
import type { IncarnationSpan } from './incarnation-spans.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { LinkRecord, LinkSample } from '../faults/link-use.ts';

export interface TrafficRecord extends LinkRecord {
  readonly incarnations: readonly IncarnationSpan[];
  readonly windows: readonly FaultWindow[];
}

/**
 * - `flowing`: it blocked traffic that would have been delivered between two running nodes.
 * - `reconnects`: it blocked only traffic to a node that was down, or from one that had just restarted.
 * - `bypassed`: two nodes that it should have separated had a connection that it could not cut.
 */
export type BlockedTraffic = 'flowing' | 'reconnects' | 'bypassed' | 'nothing';

/** For this long after a restart, a node's traffic may be nothing but an attempt to rejoin. */
const rejoinNs = 10e9;
/** Traffic this soon after a start or a heal does not show that a link is in regular use. */
const settleNs = 0.5e9;
/** A link in regular use has traffic in at least this many samples, plus one for each restart. */
const minSamplesInUse = 3;

/**
 * Classifies what a partition blocked. Some systems use the addresses that dtest gives them only to
 * join the cluster, and then talk over addresses that the partition does not cut. So traffic around a
 * restart counts only on a link that is in regular use at other times.
 */
export function classifyBlockedTraffic(
  partition: FaultWindow,
  record: TrafficRecord,
): BlockedTraffic {
  const { beginNs, healNs = Infinity, endNs, cut } = partition;
  const isCut = (link: Link): boolean => cut?.some((each) => isSamePair(each, link)) !== false;
  if (record.bypassed.some(isCut)) return 'bypassed';
  let result: BlockedTraffic = 'nothing';
  for (const sample of record.samples) {
    if (sample.toNs < beginNs || sample.fromNs > Math.min(healNs, endNs)) continue;
    // On a busy machine a sample is long, and may include a kill before or after the partition.
    const period = {
      fromNs: Math.max(sample.fromNs, beginNs),
      toNs: Math.min(sample.toNs, healNs, endNs),
    };
    for (const link of sample.links) {
      if (link.blocked === 0 || !isCut(link)) continue;
      const startNs = findLatestStart(link, period, record);
      if (startNs !== null) {
        const isRejoining = startNs > 0 && startNs > beginNs - rejoinNs;
        if (!isRejoining || isInRegularUse(link, record)) return 'flowing';
      }
      result = 'reconnects';
    }
  }
  return result;
}

/** Returns when the younger of the link's two processes started; null if a node was down during the period. */
function findLatestStart(
  { from, to }: Link,
  { fromNs, toNs }: Omit<LinkSample, 'links'>,
  { incarnations }: TrafficRecord,
): number | null {
  const running = incarnations.filter(
    ({ node, startNs, endNs }) =>
      (node === from || node === to) && startNs <= fromNs && endNs >= toNs,
  );
  return running.length < 2 ? null : Math.max(...running.map(({ startNs }) => startNs));
}

function isInRegularUse(link: Link, record: TrafficRecord): boolean {
  const { samples, incarnations, windows } = record;
  const restarts = incarnations.filter(
    ({ node, startNs }) => (node === link.from || node === link.to) && startNs > 0,
  );
  const cuts = windows.filter(({ cut = [] }) => cut.some((each) => isSamePair(each, link)));
  const inUse = samples.filter((sample) => {
    if (!sample.links.some((each) => each.delivered > 0 && isSamePair(each, link))) return false;
    const startNs = findLatestStart(link, sample, record);
    const isJustHealed = cuts.some(
      ({ beginNs, healNs = Infinity }) =>
        sample.toNs > beginNs && sample.fromNs < healNs + settleNs,
    );
    return startNs !== null && sample.fromNs > startNs + settleNs && !isJustHealed;
  });
  return inUse.length >= minSamplesInUse + restarts.length;
}

/** A connection needs both directions, so a cut in one of them blocks what either node sends. */
function isSamePair(one: Link, other: Link): boolean {
  return (
    (one.from === other.from && one.to === other.to) ||
    (one.from === other.to && one.to === other.from)
  );
}
