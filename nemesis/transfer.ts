import type { Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { FaultParameters, View } from './targets.ts';
import { administer, createEvidence, explainNotAdministrable } from './membership.ts';

const withinMs = 1000;

type TransferData = Readonly<{ to: NodeId }>;

/**
 * Asks the leader to transfer leadership: to a healthy member, or to one with an active fault, so
 * that the transfer times out and the leader must resume.
 */
export const transfer: Nemesis<TransferData> = {
  name: 'transfer',
  summary: 'transfers leadership to another member: a healthy one, or one with an active fault',
  variants: ['healthy', 'afflicted'],
  effects: { needsQuorumToHeal: true },
  selection: { isInAll: true },
  requires: {
    needsPeers: true,
    administers: 'leader',
    mechanisms: ['administer'],
    prerequisites: 'a system that supports leader transfer',
  },
  unsupportedReason: explainNotAdministrable,
  choose(variant, context) {
    const { nodes, leader, members = nodes, afflicted, rng } = context;
    const others = members.filter((node) => node !== leader);
    if (others.length === 0) return null;
    const wanted = others.filter((node) => afflicted.has(node) === (variant === 'afflicted'));
    const data = { to: rng.pick(wanted.length === 0 ? others : wanted) };
    const summary = describe({ variant, targets: [], data }, context);
    return { kind: 'transfer', variant, targets: [], summary, data };
  },
  describe,
  async inject({ data }, cluster) {
    const response = await administer(cluster, { op: 'transfer', to: data.to }, withinMs);
    return createEvidence(cluster, response);
  },
  heal: () => Promise.resolve({}),
};

function describe({ data }: FaultParameters<TransferData>, { leader }: View): string {
  return `${leader ?? 'the leader'} asked to transfer leadership to ${data.to}`;
}
