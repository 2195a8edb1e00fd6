import type { Nemesis } from '../core/faults/nemesis.ts';
import { administer, createEvidence, explainNotAdministrable } from './membership.ts';

const withinMs = 1000;

/**
 * Asks the leader to transfer leadership: to a healthy member, or to one with an active fault, so
 * that the transfer times out and the leader must resume.
 */
export const transfer: Nemesis = {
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
  choose(variant, { nodes, leader, members = nodes, afflicted, rng }) {
    const others = members.filter((node) => node !== leader);
    if (others.length === 0) return null;
    const wanted = others.filter((node) => afflicted.has(node) === (variant === 'afflicted'));
    const to = rng.pick(wanted.length === 0 ? others : wanted);
    const summary = `${leader ?? 'the leader'} asked to transfer leadership to ${to}`;
    return { kind: 'transfer', variant, targets: [], summary, data: { to } };
  },
  async inject({ data }, cluster) {
    const response = await administer(cluster, { op: 'transfer', to: data.to as string }, withinMs);
    return createEvidence(cluster, response);
  },
  heal: () => Promise.resolve({}),
};
