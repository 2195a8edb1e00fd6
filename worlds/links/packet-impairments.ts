import type { ImpairmentCounts, ImpairedLink } from '../../core/cluster/cluster.ts';
import { assertSupportedImpairments } from '../../core/cluster/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import { type Tally, sumTallies } from '../../core/cluster/real-node.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import type { ImpairmentMechanism, OutboundCounts, PeerImpairments } from './link-impairments.ts';
import { ScriptFailure } from './shell.ts';
import type { LinkEnd } from './link-end.ts';

/** The impairments of all links between network namespaces. The caller must serialize changes. */
export interface PacketImpairments {
  /** Finds the mechanism for these impairments. Rejects, with the remedy, if there is none. */
  choose(links: readonly ImpairedLink[]): Promise<ImpairmentMechanism>;
  /** Replaces all impairments, and resolves with the name of the mechanism. */
  put(links: readonly ImpairedLink[]): Promise<string>;
  /** Applies the current impairments again after these nodes have been added. */
  extendTo(added: readonly LinkEnd[]): Promise<void>;
  /**
   * Call this after probing every link. Rejects unless the probes were impaired on exactly the
   * impaired links.
   */
  verifyProbes(): Promise<void>;
  /** The totals since the cluster started. */
  counts(): Promise<ImpairmentCounts>;
  mechanisms(): Promise<string>;
}

const packetImpairments = [
  ...([
    'loss',
    'duplication',
    'corruption',
    'resets',
    'closes',
    'idleCloses',
    'bytesPerSecond',
  ] as const),
  ...(['delayMs', 'distanceMs', 'slowMs', 'correlation', 'backlog', 'afterMs'] as const),
];

/**
 * Creates the controller that applies network impairments, such as delay and loss, to the links
 * between network namespaces, using the candidate mechanisms that work there.
 */
export function createPacketImpairments(
  getEnds: () => readonly LinkEnd[],
  candidates: readonly ImpairmentMechanism[],
): PacketImpairments {
  let working: Promise<readonly ImpairmentMechanism[]> | undefined;
  let current: ImpairmentMechanism | undefined;
  let wanted: readonly ImpairedLink[] = [];
  /** The totals of earlier impairments, and each node's latest counts under its current ones. */
  let past: Tally = {};
  const latest = new Map<LinkEnd, OutboundCounts>();
  const find = (): Promise<readonly ImpairmentMechanism[]> => {
    working ??= findWorkingMechanisms(getEnds(), candidates);
    working.catch(() => (working = undefined));
    return working;
  };
  const read = async (): Promise<void> => {
    if (current === undefined) return;
    const { read: script, counts } = current;
    await settleAll(
      getEnds().map(async (end) => latest.set(end, counts(await end.shell.run(script)))),
    );
  };
  const apply = async (
    mechanism: ImpairmentMechanism,
    links: readonly ImpairedLink[],
  ): Promise<void> => {
    const changes = getEnds().map(async (end) => {
      await end.shell.run(mechanism.apply(listImpairedPeers(end, getEnds(), links)));
      past = sumTallies([past, latest.get(end)?.totals ?? {}]);
      latest.delete(end);
    });
    await settleAll(changes);
  };
  const choose = async (links: readonly ImpairedLink[]): Promise<ImpairmentMechanism> => {
    assertSupportedImpairments(links, packetImpairments, 'its links carry whole packets');
    const found = await find();
    const chosen = found.find(({ supports }) => links.every(supports));
    if (chosen !== undefined) return chosen;
    throw new Error(
      `the kernel supports only ${found.map(({ name }) => name).join(', ')}, which cannot impair packets in this way. ` +
        'Use a kernel with NFQUEUE (modprobe nfnetlink_queue), or flaky:loss, flaky:slow or congestion',
    );
  };
  return {
    choose,
    put: async (links) => {
      const next = await choose(links);
      await read();
      if (current !== undefined && current !== next) await apply(current, []);
      current = next;
      wanted = links;
      await apply(next, links);
      return next.name;
    },
    extendTo: async (added) => {
      for (const { prepare } of (await working) ?? []) {
        await settleAll(added.map((end) => end.shell.run(prepare)));
      }
      if (current === undefined) return;
      await read();
      await apply(current, wanted);
    },
    verifyProbes: async () => {
      if (current === undefined) return;
      await read();
      assertProbesImpaired(getEnds(), wanted, latest);
    },
    counts: async () => {
      await read();
      return sumTallies([past, ...[...latest.values()].map(({ totals }) => totals)]);
    },
    mechanisms: async () => (await find()).map(({ name }) => name).join(', '),
  };
}

/** Throws unless probes were impaired on exactly the `wanted` links. */
function assertProbesImpaired(
  ends: readonly LinkEnd[],
  wanted: readonly ImpairedLink[],
  counts: ReadonlyMap<LinkEnd, OutboundCounts>,
): void {
  for (const from of ends) {
    for (const to of ends.filter((end) => end !== from)) {
      const isImpaired = wanted.some((link) => link.from === from.id && link.to === to.id);
      if ((counts.get(from)?.met.get(to.address) ?? 0) > 0 === isImpaired) continue;
      throw new Error(
        `Expected a probe over ${from.id}→${to.id} to be ${isImpaired ? 'impaired' : 'unimpaired'}, but it was not.`,
      );
    }
  }
}

/** Lists the impairments of a node's links to those peers that currently have an address. */
function listImpairedPeers(
  end: LinkEnd,
  ends: readonly LinkEnd[],
  links: readonly ImpairedLink[],
): PeerImpairments[] {
  return links.flatMap(({ from, to, ...impairments }) => {
    const peer = ends.find(({ id }) => id === to)?.address;
    return from === end.id && peer !== undefined ? [{ peer, impairments }] : [];
  });
}

/**
 * Finds the mechanisms that every node's kernel supports. Rejects with the reasons if there are
 * none.
 */
async function findWorkingMechanisms(
  ends: readonly LinkEnd[],
  candidates: readonly ImpairmentMechanism[],
): Promise<readonly ImpairmentMechanism[]> {
  const found: ImpairmentMechanism[] = [];
  const reasons: string[] = [];
  for (const candidate of candidates) {
    try {
      await settleAll(ends.map((end) => end.shell.run(candidate.prepare)));
      found.push(candidate);
    } catch (error) {
      if (!(error instanceof ScriptFailure)) throw error;
      reasons.push(`${candidate.name}: ${messageOf(error)}`);
    }
  }
  if (found.length > 0) return found;
  throw new Error(
    `Links cannot be impaired on this machine: its kernel supports none of the mechanisms.\n${reasons.join('\n')}`,
  );
}
