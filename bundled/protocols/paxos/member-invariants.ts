import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isSameSet } from '../members.ts';
import type { Leading } from './leading.ts';
import type { PaxosState } from './state.ts';

/**
 * A slot's configuration is determined by the slots at least α before it, which its proposer knows
 * to be chosen (Lamport, Malkhi and Zhou, Reconfiguring a State Machine, 2010, §3.1). Proposers
 * with different configurations could each find a quorum.
 */
export const oneConfigurationPerSlot: Invariant<PaxosState> = {
  name: 'one configuration a slot',
  summary:
    'All proposers of a slot use the same configuration (Reconfiguring a State Machine, 2010, §3.1).',
  watch() {
    const membersBySlot: (readonly NodeId[] | undefined)[] = [];
    /** The last checked slot of each leader. */
    const seen = new Map<NodeId, { readonly role: Leading; slot: number }>();
    return {
      check(node, { role }) {
        if (role.kind !== 'leading') return null;
        let before = seen.get(node);
        if (before?.role !== role) {
          before = { role, slot: 0 };
          seen.set(node, before);
        }
        for (const { message, last, configuration } of role.batches) {
          const { members } = configuration;
          for (let slot = Math.max(message.from, before.slot + 1); slot <= last; slot++) {
            before.slot = slot;
            const others = (membersBySlot[slot] ??= members);
            if (others === members || isSameSet(others, members)) continue;
            return `in slot ${slot} ${node} asks ${members.join(', ')}; others were asked before, ${others.join(', ')}`;
          }
        }
        return null;
      },
    };
  },
};
