import {
  type AmbushVariant,
  type Ambushable,
  ambushStages,
  ambushVariants,
  eventVariants,
  isAmbushable,
  isScripted,
} from '../core/faults/ambush.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import {
  type AmbushData,
  checkScript,
  describeSteps,
  healScript,
  runScript,
} from './elections/scripts.ts';
import { chooseEventAmbush, isEventVariant, parseEventAmbush } from './event-ambush.ts';
import { chooseHandovers, healHandovers, runHandovers } from './handovers/fault.ts';
import { handoverVariant } from '../core/faults/handover.ts';
import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import { holdsTrafficFor } from '../core/cluster/cluster.ts';
import { type FaultClass, faultClasses } from '../core/faults/fault-class.ts';

const summaries: Readonly<Record<AmbushVariant, string>> = {
  files: 'nodes lose power as they create, truncate, rename or remove a file',
  sync: 'nodes lose power while they save a rare change of their state',
  'cut-off': 'nodes are cut off at a rare change of their state',
  'new-leader': 'each leader is cut off soon after it has won',
  'second-election': 'voters lose power after they have voted, and each winner is cut off',
  'hung-disk': 'the disks of candidates and leaders hang, and then their power fails',
  'bare-majority':
    'each leader briefly reaches only a bare majority, and the other nodes get its messages much later',
};

const scriptSummaries: Readonly<Record<string, string>> = {
  'second-election': 'each new leader is cut off as it wins, and its voters are restarted',
  'late-votes': 'a candidate is cut off, and gets its votes after the election',
  'late-acks': 'the leader is cut off, and keeps getting old acknowledgments',
  'idle-leader': 'the leader is cut off while it is idle, and then gets only reads',
  'paused-leader': 'the leader is paused while it is idle, and then gets only reads',
};

/** What the variants that crash nodes can cause. A crash at an event may follow a stall or a cut. */
const crashClasses: Readonly<Record<string, readonly FaultClass[]>> = {
  files: ['restart', 'lost-writes'],
  sync: ['restart', 'lost-writes'],
  'hung-disk': faultClasses,
  'second-election': faultClasses,
  kill: ['restart', 'cut-or-pause'],
  power: faultClasses,
  [handoverVariant]: faultClasses,
};

const variants = Object.keys(ambushStages);

/**
 * State-triggered faults, for windows that are too short for a randomly timed fault to hit. A trigger in
 * the simulator reserves no nodes, so that other faults can continue and drive nodes into those states.
 * A script of elections/ runs alone, and causes the elections itself.
 */
export const ambush: Nemesis<AmbushData> = {
  name: 'ambush',
  summary:
    'kills, pauses or stalls a node, or cuts its power or links, at a critical moment such as a system call, a vote or an election win',
  variantSummaries: {
    ...summaries,
    ...scriptSummaries,
    kill: 'a node is killed at an event, such as right after a reply to a client',
    power: 'a node loses power at an event, such as a write or a sync',
    pause: 'a node is paused at an event, such as the arrival of a message',
    isolate: 'a node is cut off at an event, such as the sending of a message',
    stall: 'one part of a node slows down, such as its syncs or the threads at a lock',
    [handoverVariant]:
      'the quorum keeps changing, and the node that stays in it is hit at each change',
  },
  details: [
    'An ambush on an election gives up if that election takes more than 8 s. For a slower system, give the fault a longer `for` in a schedule. In containers and network namespaces, these ambushes need NFQUEUE in the kernel, except for `idle-leader` and `paused-leader`.',
  ],
  variants,
  selection: {
    isInAll: true,
    isStateTriggered: true,
    standaloneVariants: [handoverVariant],
    threeNodeVariants: [handoverVariant],
    includedFaults: {
      [handoverVariant]: [
        'kill',
        'power',
        'pause',
        ...eventVariants.map((each) => `ambush:${each}`),
      ],
    },
    optInForProtocols: variants.filter(
      (variant) => !ambushVariants.some((each) => each === variant),
    ),
    electionVariants: [...variants.filter(isScripted), 'hung-disk', handoverVariant],
  },
  effects: { listClasses: (variant) => crashClasses[variant] ?? ['cut-or-pause'] },
  evidence: { unrecordedRestarts: 'all' },
  requires: {
    mechanisms: ['hold-traffic'],
    variantMechanisms: Object.fromEntries(
      variants
        .filter((variant) => !isScripted(variant))
        .map((variant) => [variant, 'observe-steps']),
    ),
    prerequisites: 'for elections, a `leader` report',
    holdsTraffic: true,
    setsAmbush: true,
  },
  unsupportedReason: (cluster) =>
    isAmbushable(cluster) || cluster.network.hold !== undefined
      ? null
      : `the ${cluster.world} world cannot hold the traffic of these nodes`,
  preflight: (cluster, ...rest) =>
    isAmbushable(cluster) ? Promise.resolve() : checkScript(cluster, ...rest),
  choose(variant, context) {
    if (variant === handoverVariant) return chooseHandovers(context);
    if (isEventVariant(variant)) return chooseEventAmbush(variant, context);
    const { rng, nodes, isReal, canHoldTraffic } = context;
    const data = { cutMs: rng.pick([200, 500, 1500]), holds: rng.float() < 0.5 };
    const fault = { kind: 'ambush', variant, targets: [] };
    if (isReal !== true && canHoldTraffic !== true && variant in summaries)
      return { ...fault, summary: summaries[parseVariant(variant)], data };
    if (nodes.length < 2) return null;
    return {
      ...fault,
      alone: true,
      summary: scriptSummaries[variant] ?? summaries[parseVariant(variant)],
      data: { ...data, nodes, seed: rng.int(0, 2 ** 32 - 1) },
    };
  },
  // It names nodes only as a whole role, within which they move.
  describe: ({ summary }) => summary,
  async inject({ variant, data }, cluster) {
    if (variant === handoverVariant || !isTriggeredByWorld(cluster, variant)) return {};
    await cluster.beginAmbush(
      isEventVariant(variant)
        ? parseEventAmbush(variant, data)
        : { shape: parseVariant(variant), cutMs: data.cutMs ?? 0, holds: data.holds === true },
    );
    return {};
  },
  sustain: (fault, ...rest) =>
    (fault.variant === handoverVariant ? runHandovers : runScript)(fault, ...rest),
  async heal(fault, cluster) {
    if (fault.variant === handoverVariant) return healHandovers(fault, cluster);
    if (!isTriggeredByWorld(cluster, fault.variant)) return healScript(fault, cluster);
    const count = await cluster.endAmbush();
    if (!isEventVariant(fault.variant)) return { struck: count };
    // A single node that is slow in part may show its clients nothing unusual.
    const heldThreads = cluster.countHeldThreads?.() ?? 0;
    return {
      struck: count,
      ...(heldThreads > 0 && { tally: { heldThreads } }),
      ...describeSteps(cluster.listAmbushSteps?.() ?? [], 'no such event occurred'),
    };
  },
};

function isTriggeredByWorld(
  cluster: FaultCluster,
  variant: string,
): cluster is FaultCluster & Ambushable {
  return (
    isAmbushable(cluster) && !(isScripted(variant) && holdsTrafficFor(cluster.network, variant))
  );
}

function parseVariant(variant: string): AmbushVariant {
  const shape = ambushVariants.find((each) => each === variant);
  if (shape === undefined) throw new Error(`expected a variant of ambush, got ${variant}`);
  return shape;
}
