import {
  type Link,
  type LinkTraffic,
  type Network,
  formatLink,
} from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { messageOf } from '../../core/message-of.ts';
import { blocksPeers } from '../../core/faults/fault-evidence.ts';
import type { Test } from '../test.ts';

export const idleLinks =
  'nothing was sent over the links between the nodes, and a partition cuts only these. ' +
  'Do the nodes use the peer addresses that dtest gives them? If they never talk to each ' +
  'other, describe them and their database in `roles`, or run with --nemesis kill';

/** Returns whether anything has been delivered between nodes so far; true if the world cannot count. */
export async function areLinksUsed(network: Network): Promise<boolean> {
  return ((await network.carried?.()) ?? Infinity) > 0;
}

/** The traffic of one period, on the links that had any. */
export interface LinkSample {
  readonly fromNs: number;
  readonly toNs: number;
  readonly links: readonly LinkTraffic[];
}

/** What was seen of the links during a run. */
export interface LinkRecord {
  readonly samples: readonly LinkSample[];
  /** The links that a connection bypassed. One that was open only between two scans is missed. */
  readonly bypassed: readonly Link[];
  /** Why the record is incomplete, if it is. */
  readonly error?: string;
}

export interface LinkSampler {
  stop(): void;
  /** Takes a last sample, and returns all. */
  finish(): Promise<LinkRecord>;
}

const sampleIntervalMs = 200;
/** In containers, each sample starts a process in every node. */
const containerSampleIntervalMs = 500;
/** This many samples show which links are in regular use. Later ones may be rarer, which saves CPU. */
const maxFrequentSamples = 60;
const lateSampleIntervalMs = 1000;
const bypassScanIntervalMs = 1000;
/** From then until the first fault, a run measures the system, which sampling would slow down. */
const quietFromMs = 3000;

/** Starts to sample the traffic between nodes. Returns undefined if the run has no use for it. */
export function sampleLinks(
  network: Network,
  { plan, clock, nemeses }: Pick<Test, 'plan' | 'clock' | 'nemeses'>,
  nowNs: () => number,
): LinkSampler | undefined {
  const readTraffic = network.traffic?.bind(network);
  if (readTraffic === undefined || !plan.faults.some(({ kind }) => blocksPeers(nemeses, kind))) {
    return undefined;
  }
  const intervalMs = worldTraits[plan.world].runsImages
    ? containerSampleIntervalMs
    : sampleIntervalMs;
  const stopped = new AbortController();
  const firstFaultMs = plan.faults.reduce((first, { atMs }) => Math.min(first, atMs), Infinity);
  const wait = (usualMs: number): Promise<unknown> => {
    const nowMs = nowNs() / 1e6;
    const quietMs = nowMs < quietFromMs ? 0 : firstFaultMs - nowMs;
    return clock.sleep(Math.max(usualMs, quietMs), stopped.signal);
  };
  const collect = async (): Promise<LinkSample[]> => {
    let before = await readTraffic();
    let fromNs = nowNs();
    // On a busy machine, a partition may precede the first count. Only faults block traffic.
    const blocked = before.map((link) => ({ ...link, delivered: 0 }));
    const samples = [{ fromNs: 0, toNs: fromNs, links: subtractTraffic(blocked, []) }];
    while (!stopped.signal.aborted) {
      const isLate = samples.length > maxFrequentSamples;
      await wait(isLate ? lateSampleIntervalMs : intervalMs);
      // The counters are cumulative, so the next count makes up for one that fails, unless it is the last.
      const after = await readTraffic().catch((error: unknown) => {
        if (stopped.signal.aborted) throw error;
        return null;
      });
      if (after === null) continue;
      const toNs = nowNs();
      samples.push({ fromNs, toNs, links: subtractTraffic(after, before) });
      before = after;
      fromNs = toNs;
    }
    return samples;
  };
  // A scan is slow, and must not delay the samples.
  const scan = async (): Promise<Link[]> => {
    const bypassed = new Map<string, Link>();
    while (network.findBypasses !== undefined && !stopped.signal.aborted) {
      for (const link of await network.findBypasses()) bypassed.set(formatLink(link), link);
      await wait(bypassScanIntervalMs);
    }
    return [...bypassed.values()];
  };
  const record = Promise.all([collect(), scan()]).then(
    ([samples, bypassed]) => ({ samples, bypassed }),
    (error: unknown) => ({ samples: [], bypassed: [], error: messageOf(error) }),
  );
  return {
    stop: () => stopped.abort(),
    finish() {
      stopped.abort();
      return record;
    },
  };
}

function subtractTraffic(
  after: readonly LinkTraffic[],
  before: readonly LinkTraffic[],
): LinkTraffic[] {
  const earlier = new Map(before.map((link) => [formatLink(link), link]));
  return after
    .map((link) => {
      const { delivered = 0, blocked = 0 } = earlier.get(formatLink(link)) ?? {};
      return { ...link, delivered: link.delivered - delivered, blocked: link.blocked - blocked };
    })
    .filter(({ delivered, blocked }) => delivered + blocked > 0);
}
