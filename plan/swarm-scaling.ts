import type { SimulatedEnvironment, RangeMs } from '../core/simulation/environment.ts';
import type { CampaignHints } from '../core/system/system.ts';
import type { Load, SwarmProfile } from './swarm-profiles.ts';

/** The load and timing of a run. */
export interface Pace {
  readonly load: Load;
  readonly opsPerKey?: number;
  readonly timeoutMs: number;
  /** The mean time between faults. */
  readonly intervalMs: number;
  /** Whether operations are so slow that smaller timeouts or batches on the nodes would stop them. */
  readonly isSlow?: boolean;
}

interface PaceContext {
  readonly hints: CampaignHints;
  readonly profile: SwarmProfile;
  readonly nodes: number;
  readonly conditions: SimulatedEnvironment;
}

/**
 * A timeout or a fault interval is at least this many times the latency of an operation. Otherwise
 * some kind of operation might never succeed, and the seed would be UNKNOWN.
 */
const minLatencies = { timeout: 3, interval: 2 };

/**
 * Above this latency, a seed keeps the default timeouts and batch sizes of the nodes. With both
 * reduced, transactions across shards rarely finish, and such runs are UNKNOWN.
 */
const slowLatencyMs = 550;

/**
 * Waiting clients choose their next operation in advance. With this many on a key, a cas compares
 * with an old value unless the key is new, so such keys are replaced sooner.
 */
const crowdedKey = { clients: 10, ops: 60 };

/** Adapts what a seed has drawn, so that every kind of operation is likely to succeed between the faults. */
export function fitPace(drawn: Pace, context: PaceContext): Pace {
  const { hints, profile, conditions } = context;
  const roundTripMs = estimateRoundTripMs(conditions);
  const latencyMs = hints.roundTrips * roundTripMs;
  // A closed loop adapts by itself.
  const load = drawn.load.rate === 0 ? drawn.load : fitLoad(drawn.load, latencyMs, context);
  const isSaturated = profile.hasSmallBatches === true && load.rate * roundTripMs > 1000;
  const queueMs = isSaturated ? 2 * load.concurrency * roundTripMs : 0;
  return {
    load,
    isSlow: latencyMs > slowLatencyMs,
    ...(load.concurrency >= crowdedKey.clients * load.keys ? { opsPerKey: crowdedKey.ops } : {}),
    timeoutMs: Math.max(drawn.timeoutMs, roundUp(minLatencies.timeout * latencyMs + queueMs)),
    intervalMs: Math.max(drawn.intervalMs, roundUp(minLatencies.interval * latencyMs)),
  };
}

/** A typical delay before a lost message is sent again. */
const resendMs = 100;

/** Estimates the mean time of a request, a disk sync and a response, without faults. */
function estimateRoundTripMs({ network, disk }: SimulatedEnvironment): number {
  const { delayMs, reordering, slowMs, loss } = network;
  const oneWayMs = meanOf(delayMs) + reordering * meanOf(slowMs) + loss * resendMs;
  return 2 * oneWayMs + meanOf(disk.syncMs);
}

/** Below this rate, a run has too few operations for an uneven mix to include every kind. */
const minUnevenRate = 40;
const minRate = 15;
/** Clients stay with one node, so a few clients of a large cluster may all have a dead one. */
const maxNodesPerClient = 4;

function fitLoad(load: Load, latencyMs: number, { hints, nodes }: PaceContext): Load {
  const { maxInFlight = Infinity } = hints;
  const rate = Math.min(load.rate, Math.max(minRate, Math.round((1000 * maxInFlight) / latencyMs)));
  const maxClients = rate < load.rate ? maxInFlight : 2 * maxInFlight;
  const minClients = Math.ceil(nodes / maxNodesPerClient);
  return {
    ...load,
    rate,
    concurrency: Math.max(minClients, Math.min(load.concurrency, maxClients)),
    readRatio: rate < minUnevenRate ? 0.5 : load.readRatio,
  };
}

function meanOf([minMs, maxMs]: RangeMs): number {
  return (minMs + maxMs) / 2;
}

function roundUp(timeMs: number): number {
  return 50 * Math.ceil(timeMs / 50);
}
