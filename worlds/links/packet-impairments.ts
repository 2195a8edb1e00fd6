import type { ImpairmentCounts, ImpairedLink } from '../../core/cluster.ts';
import { assertSupportedImpairments } from '../../core/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import { settleAll } from '../../core/settle-all.ts';
import type { ImpairmentMechanism, OutboundCounts, PeerImpairments } from './link-impairments.ts';
import type { LinkEnd } from './link-end.ts';

/** The impairments of all links between network namespaces. The caller must serialize changes. */
export interface PacketImpairments {
  /** Finds the mechanism for these impairments. Rejects, with the remedy, if there is none. */
  choose(links: readonly ImpairedLink[]): Promise<ImpairmentMechanism>;
  /** Replaces all impairments, and resolves with the name of the mechanism. */
  put(links: readonly ImpairedLink[]): Promise<string>;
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
  ...(['loss', 'duplication', 'corruption', 'resets', 'bytesPerSecond'] as const),
  ...(['delayMs', 'slowMs', 'correlation', 'backlog', 'afterMs'] as const),
];

/**
 * Creates the controller that applies network impairments, such as delay and loss, to the links
 * between network namespaces, using the candidate mechanisms that work there.
 */
export function createPacketImpairments(
  ends: readonly LinkEnd[],
  candidates: readonly ImpairmentMechanism[],
): PacketImpairments {
  let working: Promise<readonly ImpairmentMechanism[]> | undefined;
  let current: ImpairmentMechanism | undefined;
  let wanted: readonly ImpairedLink[] = [];
  const past: Record<string, number> = {};
  const find = (): Promise<readonly ImpairmentMechanism[]> => {
    working ??= findWorkingMechanisms(ends, candidates);
    working.catch(() => (working = undefined));
    return working;
  };
  const read = async (): Promise<Map<LinkEnd, OutboundCounts>> => {
    if (current === undefined) return new Map();
    const { read: script, counts } = current;
    const all = ends.map(async (end) => [end, counts(await end.shell.run(script))] as const);
    return new Map(await settleAll(all));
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
      add(past, await read());
      if (current !== undefined && current !== next) await apply(current, ends, []);
      current = next;
      wanted = links;
      await apply(next, ends, links);
      return next.name;
    },
    verifyProbes: async () => {
      for (const [from, { met }] of await read()) {
        for (const to of ends.filter((end) => end !== from)) {
          const isImpaired = wanted.some((link) => link.from === from.id && link.to === to.id);
          if ((met.get(to.address) ?? 0) > 0 === isImpaired) continue;
          throw new Error(
            `Expected a probe over ${from.id}→${to.id} to be ${isImpaired ? 'impaired' : 'unimpaired'}, but it was not.`,
          );
        }
      }
    },
    counts: async () => {
      const sum = { ...past };
      add(sum, await read());
      return sum;
    },
    mechanisms: async () => (await find()).map(({ name }) => name).join(', '),
  };
}

async function apply(
  mechanism: ImpairmentMechanism,
  ends: readonly LinkEnd[],
  links: readonly ImpairedLink[],
): Promise<void> {
  const address = new Map(ends.map((end) => [end.id, end.address]));
  const peersOf = (end: LinkEnd): PeerImpairments[] =>
    links
      .filter(({ from }) => from === end.id)
      .map(({ from: _from, to, ...impairments }) => ({ peer: address.get(to) ?? '', impairments }));
  await settleAll(ends.map((end) => end.shell.run(mechanism.apply(peersOf(end)))));
}

function add(sum: Record<string, number>, counts: ReadonlyMap<LinkEnd, OutboundCounts>): void {
  for (const { totals } of counts.values()) {
    for (const [name, count] of Object.entries(totals)) sum[name] = (sum[name] ?? 0) + count;
  }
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
      reasons.push(`${candidate.name}: ${messageOf(error)}`);
    }
  }
  if (found.length > 0) return found;
  throw new Error(
    `Links cannot be impaired on this machine: its kernel supports none of the mechanisms.\n${reasons.join('\n')}`,
  );
}
