import {
  type Address,
  type Distances,
  type ImpairedLink,
  type Link,
  type LinkEvidence,
  type LinkTraffic,
  formatLink,
} from '../../../core/cluster/cluster.ts';
import { withDeadline } from '../../shared/wait.ts';
import type { LinkPair } from './connection.ts';
import { type Forwarder, openForwarder } from './forwarder.ts';
import type { ProxyLink } from './gate.ts';
import { type HoldTable, createHoldTable } from './hold.ts';
import { type ImpairmentTable, createImpairmentTable } from './impairments.ts';
import { type Lane, createLane } from './lane.ts';
import type { Counts, Route } from './messages.ts';
import { type ProbeResult, type Probe, openProbe } from './probe.ts';

/** All directed links of a cluster. */
export interface Mesh {
  /** The proxy addresses for each route. */
  readonly dial: readonly Route[];
  /**
   * Atomically replaces the set of cut links, and then probes every link. Rejects if a probe
   * contradicts it.
   */
  apply(cut: readonly Link[]): Promise<LinkEvidence>;
  /** Like `apply`, for impairments, which are independent of cuts. */
  impair(links: readonly ImpairedLink[]): Promise<LinkEvidence>;
  readonly distances: Distances;
  readonly hold: HoldTable;
  /** Counts of chunks, closes and connection attempts by outcome, excluding probes. */
  readonly counts: Readonly<Counts>;
  /** Returns the data and connection attempts so far, for each link that has had any. */
  traffic(): readonly LinkTraffic[];
}

/**
 * Probes settle in milliseconds, so reaching this deadline means that the machine is overloaded.
 */
const probeDeadlineMs = 5000;

/** Starts the TCP proxies for all directed links of a cluster. */
export async function openMesh(routes: readonly Route[]): Promise<Mesh> {
  const cut = new Set<string>();
  const impairments = createImpairmentTable(() => update());
  const counts = { held: 0, passed: 0, delayed: 0, resets: 0 };
  const hold = createHoldTable(() => update());
  const state: State = { cut, hold, impairments, counts, traffic: new Map(), distances: new Map() };
  const ways = ({ from, to }: Link): LinkPair => ({
    out: createProxyLink({ from, to }, state),
    back: createProxyLink({ from: to, to: from }, state),
  });
  const forwarders: Forwarder[] = [];
  const dial = await Promise.all(
    routes.map(async ({ link, ports }) => {
      const opened: Record<string, Address> = {};
      for (const [name, target] of Object.entries(ports)) {
        const forwarder = await openForwarder(target, ways(link));
        forwarders.push(forwarder);
        opened[name] = forwarder.address;
      }
      return { link, ports: opened };
    }),
  );
  const probes = await Promise.all(routes.map(({ link }) => openProbe(link, ways(link))));
  const update = (): void => {
    for (const each of [...forwarders, ...probes]) each.update();
  };
  const expected = (link: Link): Expected => {
    const name = formatLink(link);
    return {
      isCut: cut.has(name),
      isImpaired: impairments.laneOf(name) !== undefined,
      mayChange: impairments.mayStall(name),
    };
  };
  const applyAndVerify = async (change: () => void): Promise<LinkEvidence> => {
    const startedMs = performance.now();
    change();
    update();
    const changedMs = performance.now();
    const count = await verify(probes, expected);
    return {
      mechanism: 'proxy',
      appliedMs: changedMs - startedMs,
      verifiedMs: performance.now() - changedMs,
      probes: count,
    };
  };
  return {
    dial,
    counts,
    hold,
    distances: createDistances(state, probes),
    traffic: () => [...state.traffic.values()].filter((each) => each.delivered + each.blocked > 0),
    apply: (links) =>
      applyAndVerify(() => {
        cut.clear();
        for (const link of links) cut.add(formatLink(link));
      }),
    impair: (links) => applyAndVerify(() => impairments.put(links)),
  };
}

interface State {
  readonly cut: ReadonlySet<string>;
  readonly hold: HoldTable;
  readonly impairments: ImpairmentTable;
  readonly counts: Record<keyof Counts, number>;
  /** By the name of the link. */
  readonly traffic: Map<string, Link & { delivered: number; blocked: number }>;
  readonly distances: Map<string, Lane>;
}

function createDistances({ distances }: State, probes: readonly Probe[]): Distances {
  const byLink = new Map(probes.map((probe) => [formatLink(probe.link), probe]));
  return {
    set(roundTrips) {
      const intact = { loss: 0, duplication: 0, slowMs: 0, pieceBytes: Infinity };
      for (const link of roundTrips)
        distances.set(formatLink(link), createLane({ ...intact, delayMs: link.rttMs / 2 }, 0));
      return Promise.resolve();
    },
    measureMs: (links) =>
      Promise.all(links.map(async (link) => byLink.get(formatLink(link))?.measureMs() ?? 0)),
  };
}

/** Creates the view of a link that the nodes' connections use. */
function createProxyLink(link: Link, state: State): ProxyLink {
  const { cut, hold, impairments, counts, traffic, distances } = state;
  const name = formatLink(link);
  const own = traffic.get(name) ?? { ...link, delivered: 0, blocked: 0 };
  traffic.set(name, own);
  const count = (what: keyof Counts) => () => {
    counts[what] += 1;
  };
  return {
    isCut: () => cut.has(name) || impairments.stalls(name),
    lane: () => impairments.laneOf(name),
    distance: () => distances.get(name),
    backlog: () => hold.findBacklog(name),
    onHeld: count('held'),
    onPassed: count('passed'),
    onTraffic: (fate) => {
      own[fate] += 1;
    },
    onImpaired: () => {
      if (impairments.laneOf(name)?.isSlow === true) counts.delayed += 1;
    },
    onReset: count('resets'),
  };
}

interface Expected {
  readonly isCut: boolean;
  readonly isImpaired: boolean;
  /**
   * Whether an impairment stalls this link on a timer, which makes the result of a probe
   * unpredictable.
   */
  readonly mayChange: boolean;
}

/**
 * Probes every link twice: as the forward direction of one connection and the reverse direction of
 * another.
 */
async function verify(
  probes: readonly Probe[],
  expected: (link: Link) => Expected,
): Promise<number> {
  await Promise.all(
    probes.map(async (probe) => {
      const { from, to } = probe.link;
      const message = `expected the probe between ${from} and ${to} to settle within ${probeDeadlineMs} ms, it did not`;
      const seen = await withDeadline(probe.send(), probeDeadlineMs, () => new Error(message));
      assertProbeResult(probe.link, seen.out, expected(probe.link));
      const back = { from: to, to: from };
      assertProbeResult(back, seen.back, expected(back));
    }),
  );
  return probes.length * 2;
}

function assertProbeResult(link: Link, { fate, isImpaired }: ProbeResult, wanted: Expected): void {
  if (wanted.mayChange) return;
  // A delayed probe has not reached the gate yet.
  const isRight = fate === 'late' ? wanted.isImpaired : (fate === 'held') === wanted.isCut;
  if (!isRight) {
    const right = wanted.isCut ? 'held' : 'passed';
    throw new Error(`expected a probe over ${formatLink(link)} to be ${right}, but it was ${fate}`);
  }
  if (isImpaired === wanted.isImpaired) return;
  throw new Error(
    `expected a probe over ${formatLink(link)} to be ${wanted.isImpaired ? 'impaired' : 'unimpaired'}, but it was not`,
  );
}
