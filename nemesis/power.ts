import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { Fault, FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import { hasSimulatedPower, requirePowerControl } from './simulated-machines.ts';
import { cutRealPower, diskPrerequisites, explainNoDiskFaults } from './storage.ts';
import { isReal } from './tally.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  getNode,
  nodeVariants,
  startNodes,
} from './targets.ts';

type PowerMoment = 'sending' | 'syncing';

const triggeredVariants = ['after-sending', 'after-syncing', 'in-the-act'];

type PowerData = Readonly<{
  /** When an `after-…` variant cuts the power, and with which probability. */
  moment?: PowerMoment;
  share?: number;
  /** The state for which `in-the-act` waits. */
  found?: string;
  tearSeed?: number;
}>;

/**
 * Simulates power loss: the process dies, and unsynced writes are lost or torn. The critical
 * windows are short: between sending a message and the sync that it depends on, and just after a
 * sync. `after-sending` and `after-syncing` wait for such a window, and `in-the-act` for a state
 * that the protocol names; power then returns immediately.
 */
export const power: Nemesis<PowerData> = {
  name: 'power',
  summary: 'cuts the power of some or all nodes, so that unsynced writes are lost or torn',
  variants: [...nodeVariants, 'all', 'after-sending', 'after-syncing', 'in-the-act', 'torn'],
  selection: {
    isInAll: true,
    optInVariants: ['in-the-act', 'torn'],
    minorityVariants: nodeVariants,
    unconditionalVariants: { 'after-sending': 'one' },
  },
  evidence: {
    endangers: 'unsynced',
    restartsWith: 'intact',
    unrecordedRestarts: triggeredVariants,
  },
  requires: {
    mechanisms: ['control-disks'],
    variantMechanisms: {
      torn: 'tear-writes',
      ...Object.fromEntries(triggeredVariants.map((variant) => [variant, 'observe-steps'])),
    },
    prerequisites: diskPrerequisites,
    changes: 'disk',
  },
  unsupportedReason: (cluster) =>
    hasSimulatedPower(cluster) ? null : explainNoDiskFaults(cluster),
  choose(variant, context) {
    if (variant === 'after-sending') return chooseTriggered('sending', context);
    if (variant === 'after-syncing') return chooseTriggered('syncing', context);
    if (variant === 'in-the-act') return chooseInTheAct(context);
    if (variant === 'torn') return chooseTorn(context);
    const isAll = variant === 'all';
    const targets = isAll ? context.nodes : chooseNodes(variant, context);
    if (targets === null) return null;
    const summary = describe({ variant, targets, data: {} }, context);
    return {
      kind: 'power',
      variant,
      targets,
      summary,
      data: {},
      ...(isAll ? { alone: true } : {}),
    };
  },
  describe,
  async inject(fault, cluster) {
    if (isReal(cluster)) return cutRealPower(fault.targets, cluster, fault.data.tearSeed ?? null);
    const { targets, data, variant } = fault;
    if (variant === 'in-the-act') return armAllNodes(cluster, data.found ?? null);
    const nodes = requirePowerControl(cluster, targets);
    if (data.share !== undefined) {
      for (const node of nodes) await node.failAfter(data.moment ?? 'sending', data.share);
      return { armed: targets };
    }
    for (const node of nodes) await node.losePower();
    return { dark: targets };
  },
  async heal({ targets, variant }, cluster) {
    if (isReal(cluster)) return startNodes(cluster, targets);
    if (variant === 'in-the-act') return armAllNodes(cluster, null);
    for (const node of requirePowerControl(cluster, targets)) await node.neverFail();
    for (const id of targets) await getNode(cluster, id).start();
    return { running: targets };
  },
};

function chooseTorn(context: FaultContext): Fault<PowerData> | null {
  const targets = chooseNodes('minority', context);
  if (targets === null) return null;
  const data = { tearSeed: context.rng.int(0, 2 ** 31) };
  const summary = describe({ variant: 'torn', targets, data }, context);
  return { kind: 'power', variant: 'torn', targets, summary, data };
}

const probabilities: Readonly<Record<PowerMoment, readonly number[]>> = {
  sending: [0.02, 0.2, 1],
  // A node that fails after every sync would never make progress.
  syncing: [0.02, 0.1, 0.3],
};

function chooseTriggered(moment: PowerMoment, context: FaultContext): Fault<PowerData> | null {
  const targets = chooseNodes('minority', context);
  if (targets === null) return null;
  const variant = `after-${moment}`;
  const data = { moment, share: context.rng.pick(probabilities[moment]) };
  return {
    kind: 'power',
    variant,
    targets,
    summary: describe({ variant, targets, data }, context),
    data,
  };
}

/**
 * Cuts the power when a node reaches a rare state. It reserves no nodes, so that other faults can
 * drive them there.
 */
function chooseInTheAct(context: FaultContext): Fault<PowerData> {
  const { moments = [], rng } = context;
  const fault = { kind: 'power', variant: 'in-the-act', targets: [] };
  const data = moments.length === 0 ? {} : { found: rng.pick(moments) };
  return { ...fault, summary: describe({ ...fault, data }, context), data };
}

async function armAllNodes(cluster: FaultCluster, moment: string | null): Promise<JsonObject> {
  const all = cluster.nodes.map(({ id }) => id);
  for (const node of requirePowerControl(cluster, all)) await node.failWhen(moment);
  return moment === null ? {} : { armed: all };
}

function describe(
  { variant, targets, data: { moment, share, found } }: FaultParameters<PowerData>,
  { leader }: View,
): string {
  if (variant === 'all') return 'power cut on all nodes';
  if (variant === 'in-the-act') {
    return found === undefined
      ? 'no power loss, because the protocol names no state to wait for'
      : `any node loses power when it reaches the state "${found}"`;
  }
  const nodes = formatNodes(targets, leader);
  if (share === undefined)
    return `power of ${nodes} cut${variant === 'torn' ? ' in the middle of a write' : ''}`;
  const when =
    moment === 'syncing' ? 'has synced its disk' : 'sends a message while it has unsynced writes';
  return `${100 * share} % chance of a power loss on ${nodes} each time the node ${when}`;
}
