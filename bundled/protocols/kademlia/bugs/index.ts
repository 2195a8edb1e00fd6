import { splitArguments } from '../../../../core/protocol/bug.ts';
import { withoutHandover } from '../../dht/bugs.ts';
import { type Dht, createDht } from '../../dht/distribute.ts';
import type { PlantedBug } from '../../store.ts';
import { xorDistance, pointOf } from '../distance.ts';
import { type Kademlia, kademlia } from '../kademlia.ts';
import type { KademliaMessage } from '../messages.ts';
import type { KademliaState } from '../state.ts';

/**
 * Planted bugs of Kademlia, each a well-known mistake. The correct implementation does not depend
 * on them.
 */
export const kademliaBugs: readonly PlantedBug[] = [
  {
    name: 'kad-own-bucket',
    summary:
      'FIND_NODE returns the nodes closest to the responder instead of those closest to the key.',
    source: 'ChainSafe/discv5#87',
    anomaly: 'put and get reach different nodes',
    reproArgs: splitArguments('dht -n 200 --rate 50 --time 2s --nemesis none'),
    protocol: () => createDht(returningOwnNeighbors(kademlia)),
  },
  {
    name: 'kad-stops-early',
    summary: 'A lookup stops when a response has no closer node, without querying the k closest.',
    source: 'openethereum/parity-ethereum#8757; Maymounkov and Mazières 2002, §2.3',
    anomaly: 'put and get reach different nodes',
    reproArgs: splitArguments(
      'dht -n 60 --rate 100 --time 3s --set k=3 --nemesis kill:one --nemesis-interval 500ms',
    ),
    protocol: () => createDht(stoppingEarly(kademlia)),
  },
  {
    name: 'kad-cached-wins',
    summary: 'A node prefers its cached copy to newer versions.',
    source: 'kadtools/kad-webrtc#10',
    anomaly: 'permanent stale read',
    reproArgs: splitArguments('dht -n 5 --rate 50 --time 3s --nemesis none'),
    protocol: () => preferringOwnCopy(createDht(kademlia)),
  },
  {
    name: 'kad-no-handover',
    summary: 'Keys are not transferred when nodes join or leave.',
    source: 'Maymounkov and Mazières 2002, §2.5, which has them stored again',
    anomaly: 'an acknowledged key is not found',
    reproArgs: splitArguments(
      'dht -n 10 --rate 50 --time 10s --nemesis kill:minority --nemesis-interval 1500ms',
    ),
    protocol: () => withoutHandover(createDht(kademlia)),
  },
];

function returningOwnNeighbors(base: Kademlia): Kademlia {
  return {
    ...base,
    step(state, input, nowMs) {
      const isQuestion = input.kind === 'message' && input.message.kind === 'find';
      if (!isQuestion) return base.step(state, input, nowMs);
      const message = { ...input.message, point: state.point };
      return base.step(state, { ...input, message }, nowMs);
    },
  };
}

function stoppingEarly(base: Kademlia): Kademlia {
  return {
    ...base,
    step(state, input, nowMs) {
      if (input.kind !== 'message' || input.message.kind !== 'near') {
        return base.step(state, input, nowMs);
      }
      const { point = 0, candidates = [] } = state.lookups.get(input.message.id) ?? {};
      const best = candidates[0]?.distance ?? Infinity;
      const nodes = input.message.nodes.filter((node) => xorDistance(pointOf(node), point) < best);
      const spared = nodes.length === 0 ? candidates : [];
      for (const each of spared) if (each.standing === 'unknown') each.standing = 'answered';
      return base.step(state, { ...input, message: { ...input.message, nodes } }, nowMs);
    },
  };
}

function preferringOwnCopy(
  base: Dht<KademliaState, KademliaMessage>,
): Dht<KademliaState, KademliaMessage> {
  return {
    ...base,
    step(state, input, nowMs) {
      if (input.kind === 'request' && input.request.op === 'get') {
        const own = state.held.get(input.request.key);
        const reply = { kind: 'ok', value: own?.cell.value ?? null } as const;
        if (own !== undefined) return [{ kind: 'reply', id: input.id, reply, early: true }];
      }
      if (input.kind === 'message' && input.message.kind === 'keep') {
        const { id, key } = input.message;
        const message = { kind: 'kept', id, later: null } as const;
        if (state.held.has(key)) return [{ kind: 'send', to: input.from, message }];
      }
      return base.step(state, input, nowMs);
    },
  };
}
