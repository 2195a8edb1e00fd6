import type {
  ClientCuts,
  Distances,
  ImpairableNetwork,
  ImpairedLink,
  Link,
  LinkEvidence,
  LinkState,
  Network,
  RoundTrip,
} from '../../core/cluster/cluster.ts';
import { healthyLinks } from '../../core/cluster/cluster.ts';
import { mutex } from '../../core/concurrent/mutex.ts';
import { messageOf } from '../../core/message-of.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import { probePortState } from './port-probe.ts';
import { ScriptFailure, type Shell } from './shell.ts';
import type { LinkEnd } from './link-end.ts';
import { type ImpairmentMechanism, impairmentMechanisms } from './link-impairments.ts';
import {
  type InboundCounts,
  type InboundRules,
  type Mechanism,
  buildTimingScript,
  mechanisms,
  probeScript,
} from './link-rules.ts';
import { createDropCounter, createTrafficCounter } from './link-traffic.ts';
import { createPacketImpairments } from './packet-impairments.ts';
import { createTrafficHold } from './traffic-hold.ts';

export interface PacketNetwork extends Network, ImpairableNetwork, ClientCuts {
  dropped(): Promise<number>;
  /** The name of the mechanism that cuts links, detected on first use. */
  mechanism(): Promise<string>;
  /** The names of the available impairment mechanisms, in order of preference. */
  impairmentMechanisms(): Promise<string>;
  /**
   * Replaces the nodes' namespaces and addresses, for a world in which they change. Resolves when the
   * current state holds between the new ones. Links to a node that is absent take effect when it returns.
   */
  setEnds(ends: readonly LinkEnd[]): Promise<void>;
  close(): void;
}

const pollIntervalMs = 5;

/** Returns the deadline for probes to confirm a state. On a working link they take a few milliseconds. */
function getVerifyTimeoutMs(shells: readonly Shell[]): number {
  return Math.max(0, ...shells.map(({ timeoutMs }) => timeoutMs)) / 2;
}

/** The desired state of the links, excluding impairments. */
interface DesiredState extends LinkState {
  /** The nodes that clients cannot reach. */
  readonly closed: ReadonlySet<NodeId>;
}

export interface Candidates {
  readonly cuts?: readonly Mechanism[];
  readonly impairments?: readonly ImpairmentMechanism[];
}

/**
 * Creates the controller that cuts and impairs the links between network namespaces. It works
 * whether or not the nodes' processes are running.
 */
export function createPacketNetwork(
  initialEnds: readonly LinkEnd[],
  { cuts = mechanisms, impairments: impairmentCandidates = impairmentMechanisms }: Candidates = {},
): PacketNetwork {
  let ends = initialEnds;
  /** The ends between which the current state has been verified. */
  let verifiedEnds = initialEnds;
  const knownIds = new Set(ends.map(({ id }) => id));
  let chosen: Promise<Mechanism> | undefined;
  let wanted: DesiredState = { ...healthyLinks, closed: new Set() };
  const impairments = createPacketImpairments(() => ends, impairmentCandidates);
  const traffic = createTrafficCounter(() => ends);
  const countDropped = createDropCounter(() => ends);
  // Changes are serialized, because two concurrent ones would leave a mix of both states.
  const serialize = mutex();
  const choose = () => {
    chosen ??= chooseMechanism(ends, cuts);
    chosen.catch(() => (chosen = undefined));
    return chosen;
  };
  const put = async (change: Partial<DesiredState>): Promise<LinkEvidence> => {
    const mechanism = await choose();
    const next = { ...wanted, ...change };
    assertKnown(knownIds, next.cut);
    await traffic.update(mechanism, wanted.cut);
    wanted = next;
    return applyLinks(ends, mechanism, next);
  };
  const setEnds = async (next: readonly LinkEnd[]): Promise<void> => {
    for (const { id } of next) knownIds.add(id);
    const mechanism = await chosen;
    if (mechanism !== undefined) {
      // Saves the counters of the ends that still exist.
      const counting = [countDropped(mechanism), traffic.update(mechanism, wanted.cut)];
      await Promise.allSettled([...counting, impairments.counts()]);
    }
    ends = next;
    const added = next.filter((end) => !verifiedEnds.includes(end));
    if (mechanism !== undefined && added.length > 0) {
      await settleAll(added.map((end) => end.shell.run(mechanism.prepare)));
      await traffic.restart(mechanism);
      await impairments.extendTo(added);
      await applyLinks(ends, mechanism, wanted);
      await impairments.verifyProbes();
    }
    verifiedEnds = next;
  };
  const impair = async (links: readonly ImpairedLink[]): Promise<LinkEvidence> => {
    assertKnown(knownIds, links);
    const mechanism = await impairments.put(links);
    const evidence = await put({});
    await impairments.verifyProbes();
    return { ...evidence, mechanism };
  };
  return {
    hold: createTrafficHold(() => ends),
    setEnds: (next) => serialize(() => setEnds(next)),
    apply: ({ cut }) => serialize(() => put({ cut })),
    ...withDistances(
      (links) => serialize(() => impair(links)),
      (links) => serialize(() => settleAll(links.map((link) => timeLink(ends, link)))),
    ),
    assertCanImpair: (links) => impairments.choose(links).then(() => undefined),
    cutClients: (nodes) =>
      serialize(async () => {
        const evidence = await put({ closed: new Set(nodes) });
        const mechanism = await choose();
        await Promise.all(ends.map((end) => verifyClients(end, mechanism, nodes.includes(end.id))));
        return evidence;
      }),
    dropped: async () => {
      const mechanism = await chosen;
      return mechanism === undefined ? 0 : serialize(() => countDropped(mechanism));
    },
    traffic: () => serialize(async () => traffic.update(await choose(), wanted.cut)),
    countImpairments: () => serialize(() => impairments.counts()),
    mechanism: async () => (await choose()).name,
    impairmentMechanisms: () => impairments.mechanisms(),
    close: () => {
      for (const end of ends) end.shell.close();
    },
  };
}

/** Adds the distances to every set of impairments, so that healing returns to them. */
function withDistances(
  impair: ImpairableNetwork['impair'],
  measureMs: Distances['measureMs'],
): Pick<PacketNetwork, 'impair' | 'distances'> {
  let roundTrips: readonly RoundTrip[] = [];
  return {
    impair: (links) => impair(addDistances(links, roundTrips)),
    distances: {
      set(all) {
        roundTrips = all;
        return impair(addDistances([], all));
      },
      measureMs,
    },
  };
}

function addDistances(faults: readonly ImpairedLink[], all: readonly RoundTrip[]): ImpairedLink[] {
  const links = new Map(faults.map((link) => [formatLink(link), link]));
  for (const { rttMs, ...link } of all) {
    const fault = links.get(formatLink(link)) ?? { ...link, loss: 0, duplication: 0, slowMs: 0 };
    if (rttMs > 0) links.set(formatLink(link), { ...fault, distanceMs: rttMs / 2 });
  }
  return [...links.values()];
}

async function timeLink(ends: readonly LinkEnd[], link: Link): Promise<number> {
  const [from, to] = [link.from, link.to].map((id) => ends.find((end) => end.id === id));
  if (!from || !to) throw new Error(`Expected a known link, got ${formatLink(link)}.`);
  return Number(await from.shell.run(buildTimingScript(to.address))) / 1000;
}

async function verifyClients(
  { id, shell, forClients }: LinkEnd,
  mechanism: Mechanism,
  isClosed: boolean,
): Promise<void> {
  if (forClients === undefined) return;
  const isDropped = async (): Promise<boolean> =>
    mechanism.counts(await shell.run(mechanism.read)).fromClients > 0;
  const target = { address: forClients.at, isClosed, isDropped };
  if (await probePortState(target, getVerifyTimeoutMs([shell]))) return;
  throw new Error(
    `Expected clients to be ${isClosed ? 'cut off from' : 'able to reach'} ${id}, but they are not.`,
  );
}

/** Chooses the first mechanism that works on every node. */
async function chooseMechanism(
  ends: readonly LinkEnd[],
  candidates: readonly Mechanism[],
): Promise<Mechanism> {
  const reasons: string[] = [];
  for (const candidate of candidates) {
    try {
      await Promise.all(ends.map((end) => prepare(end, ends, candidate)));
      return candidate;
    } catch (error) {
      if (!(error instanceof ScriptFailure)) throw error;
      reasons.push(`${candidate.name}: ${messageOf(error)}`);
    }
  }
  throw new Error(
    `Links cannot be cut on this machine: its kernel supports none of the mechanisms.\n${reasons.join('\n')}`,
  );
}

/**
 * Initializes a link-cutting mechanism on one node, with rules that block nothing and with traffic
 * counters. Rejects if the node's kernel or tools lack the mechanism.
 */
export async function prepare(
  end: LinkEnd,
  ends: readonly LinkEnd[],
  mechanism: Mechanism,
): Promise<void> {
  await end.shell.run(mechanism.prepare);
  const rules = rulesFor(end, ends, { ...healthyLinks, closed: new Set() });
  await end.shell.run(mechanism.apply(rules));
  await end.shell.run(mechanism.countTraffic(rules.peers));
  await end.shell.run(mechanism.read);
}

async function applyLinks(
  ends: readonly LinkEnd[],
  mechanism: Mechanism,
  state: DesiredState,
): Promise<LinkEvidence> {
  const startedMs = performance.now();
  await Promise.all(ends.map((end) => end.shell.run(mechanism.apply(rulesFor(end, ends, state)))));
  const appliedMs = performance.now() - startedMs;
  const probes = await verify(ends, mechanism, state);
  const verifiedMs = performance.now() - startedMs - appliedMs;
  return { appliedMs, verifiedMs, probes, mechanism: mechanism.name };
}

function assertKnown(known: ReadonlySet<NodeId>, links: readonly Link[]): void {
  for (const link of links) {
    if (known.has(link.from) && known.has(link.to) && link.from !== link.to) continue;
    throw new Error(
      `Expected links between two of ${[...known].join(', ')}, got ${formatLink(link)}.`,
    );
  }
}

function rulesFor(end: LinkEnd, ends: readonly LinkEnd[], state: DesiredState): InboundRules {
  const address = new Map(ends.map((each) => [each.id, each.address]));
  const from = state.cut.filter((link) => link.to === end.id).map((link) => link.from);
  return {
    peers: ends.filter((each) => each !== end).map((each) => each.address),
    cut: new Set(from.flatMap((id) => address.get(id) ?? [])),
    closed: state.closed.has(end.id) ? (end.forClients?.ports ?? []) : [],
  };
}

/** A directed link with its endpoints and expected state. */
interface Probe {
  readonly from: LinkEnd;
  readonly to: LinkEnd;
  readonly cut: boolean;
}

/**
 * Probes every directed link until its receiver has counted a probe. Resolves with the number of
 * links. Rejects immediately if a probe contradicts the expected state.
 */
async function verify(
  ends: readonly LinkEnd[],
  mechanism: Mechanism,
  state: LinkState,
): Promise<number> {
  const all = listProbes(ends, state);
  const timeoutMs = getVerifyTimeoutMs(ends.map(({ shell }) => shell));
  const deadlineMs = performance.now() + timeoutMs;
  for (let open = all; ;) {
    await sendProbes(open);
    const counts = await readCounts(ends, mechanism);
    open = open.filter((probe) => !isConfirmed(probe, counts.get(probe.to)));
    if (open.length === 0) return all.length;
    if (performance.now() > deadlineMs) throw createUnconfirmedError(open, timeoutMs);
    // Only the first packet can take longer than a round, because it waits for an ARP reply.
    await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
  }
}

function listProbes(ends: readonly LinkEnd[], state: LinkState): Probe[] {
  const cut = new Set(state.cut.map(formatLink));
  return ends.flatMap((from) =>
    ends
      .filter((to) => to !== from)
      .map((to) => ({ from, to, cut: cut.has(formatLink({ from: from.id, to: to.id })) })),
  );
}

async function sendProbes(probes: readonly Probe[]): Promise<void> {
  const bySender = Map.groupBy(probes, (probe) => probe.from);
  await Promise.all(
    [...bySender].map(([from, mine]) =>
      from.shell.run(probeScript(mine.map((probe) => probe.to.address))),
    ),
  );
}

async function readCounts(
  ends: readonly LinkEnd[],
  mechanism: Mechanism,
): Promise<Map<LinkEnd, InboundCounts>> {
  const read = async (end: LinkEnd) => mechanism.counts(await end.shell.run(mechanism.read));
  return new Map(await Promise.all(ends.map(async (end) => [end, await read(end)] as const)));
}

function isConfirmed({ from, to, cut }: Probe, counts: InboundCounts | undefined): boolean {
  const arrived = counts?.arrived.get(from.address) ?? 0;
  const blocked = counts?.blocked.get(from.address) ?? 0;
  if (cut ? arrived > 0 : blocked > 0) {
    throw new Error(
      `Expected the link ${formatLink({ from: from.id, to: to.id })} to be ${cut ? 'cut' : 'healthy'}, ` +
        `but a probe ${cut ? 'arrived' : 'was dropped'}. Is another program changing its firewall rules?`,
    );
  }
  return cut ? blocked > 0 : arrived > 0;
}

function createUnconfirmedError(open: readonly Probe[], timeoutMs: number): Error {
  const links = open.map(
    ({ from, to, cut }) =>
      `${formatLink({ from: from.id, to: to.id })} (${cut ? 'cut' : 'healthy'})`,
  );
  return new Error(
    `Expected a probe on every link within ${String(timeoutMs / 1000)} s, ` +
      `saw none on ${links.join(', ')}. Do the containers or network namespaces of these nodes still exist?`,
  );
}

function formatLink({ from, to }: Link): string {
  return `${from}→${to}`;
}
