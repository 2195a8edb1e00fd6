// The random choices of handovers.
//
// A step has few of them on purpose. A bug needs one value of each, so every further choice divides the
// rate at which it is found. The numbers are heuristics, and no verdict depends on them.
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { SlowPart } from '../../core/faults/ambush.ts';
import type { HandoverHit, HitMoment, QuorumChange } from '../../core/faults/handover.ts';
import type { Rng } from '../../core/math/rng.ts';

/** `hung-disk` is a power loss after a time in which no sync has finished. */
const crashes = ['kill', 'power', 'hung-disk'] as const;
const delays = ['pause', 'disk', 'thread'] as const;

export type HitKind = (typeof crashes | typeof delays)[number];

/** What all handovers of one fault have in common. */
export interface HandoverStyle {
  readonly hits: readonly HitKind[];
  /** Whether the nodes outside miss no update, so that they can win the next election. */
  readonly isQuiet: boolean;
}

/** A restart repairs what a stall has done, so most faults have only some kinds of hits. */
export function chooseStyle(rng: Rng, mayCrash: boolean): HandoverStyle {
  const isQuiet = rng.float() < 1 / 3;
  // The pivot and the nodes that are cut off are a majority together.
  const possible: readonly HitKind[] = mayCrash ? [...crashes, ...delays] : delays;
  // A hung disk matters only to updates.
  const all = possible.filter((kind) => !isQuiet || kind !== 'hung-disk');
  const some = all.filter(() => rng.float() < 0.4);
  return { hits: some.length > 0 ? some : [rng.pick(all)], isQuiet };
}

export interface HandoverOptions {
  /** The nodes that are connected now, and those that are cut off. */
  readonly quorum: readonly NodeId[];
  readonly outside: readonly NodeId[];
  readonly leader: NodeId | undefined;
  /** The number of nodes to cut off. */
  readonly cutSize: number;
  readonly electionMs: number;
}

export interface Handover extends QuorumChange {
  readonly hit: HandoverHit;
  /** Present if the hit waits for the election. Otherwise it comes with the cut. */
  readonly moment?: HitMoment;
}

/** The other crashes come with the cut, which finds what the pivot forgets of the old leader. */
const shareOfLateCrashes = 1 / 3;

export function drawHandover(kind: HitKind, options: HandoverOptions, rng: Rng): Handover {
  const { quorum, outside, leader, cutSize, electionMs } = options;
  // Most bugs need a new leader. But leaders and followers acknowledge an entry in different code.
  const isLeaderPivot = rng.float() < (kind === 'hung-disk' ? 0.5 : 0.1);
  const order = rng.shuffle(quorum.filter((node) => node !== leader));
  if (leader !== undefined) order.splice(isLeaderPivot ? cutSize : 0, 0, leader);
  const leaving = order.slice(0, cutSize);
  const staying = order.slice(cutSize);
  // A paused pivot would only delay the next election, but a paused leader misses it.
  const hit = drawHit(kind, (kind === 'pause' ? leaving : staying)[0] as NodeId, electionMs, rng);
  // A pivot that has restarted must not hear the old leader, which would remind it of what it has
  // forgotten. A slow one must still reach that leader, or its late answers would do no harm.
  const isBridged = rng.float() < (isCrash(kind) ? 0.15 : 0.7);
  const handover = {
    leaving,
    staying,
    joining: outside,
    // A restarted pivot needs a moment until it listens.
    joinAfterMs: electionMs * rng.pick([0, 0.05, 0.1]),
    bridgeMs: isBridged ? hit.durationMs + 0.2 * electionMs : 0,
    hit,
  };
  // An election is certain only if the leader leaves.
  const mayWait = (kind === 'kill' || kind === 'power') && !isLeaderPivot;
  if (!mayWait || rng.float() >= shareOfLateCrashes) return handover;
  const node = rng.pick([hit.node, ...outside.slice(0, 1)]);
  return { ...handover, hit: { ...hit, node }, moment: drawMoment(rng) };
}

/** A node saves a term and a vote with its first few syncs, but repeats its messages until it is answered. */
function drawMoment(rng: Rng): HitMoment {
  const event = rng.pick(['syncing', 'synced', 'send'] as const);
  return { event, skipped: rng.int(0, event === 'send' ? 5 : 2) };
}

function isCrash(kind: HitKind): boolean {
  return crashes.some((each) => each === kind);
}

function drawHit(kind: HitKind, node: NodeId, electionMs: number, rng: Rng): HandoverHit {
  if (isCrash(kind)) {
    return {
      action: kind === 'kill' ? kind : 'power',
      node,
      durationMs: electionMs * rng.pick([0, 0, 0, 0.3]),
      ...(rng.float() < 0.3 && { crashesAgainAfter: rng.int(0, 12) }),
    };
  }
  const durationMs = electionMs * (0.5 + 3 * rng.float() ** 2);
  if (kind === 'pause') return { action: kind, node, durationMs };
  return {
    action: 'stall',
    node,
    durationMs,
    part: rng.pick<SlowPart>(kind === 'disk' ? ['sync', 'sync', 'file'] : ['lock', 'channel']),
    oneIn: kind === 'disk' ? 1 : rng.pick([1, 2, 4]),
    maxThreads: rng.pick([1, 1, 1, Infinity]),
  };
}
