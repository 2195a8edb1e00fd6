import type { Invariant } from '../../../core/protocol/invariant.ts';
import { createOwnerInvariant } from '../dht/invariants.ts';
import type { DhtState } from '../dht/state.ts';
import { xorDistance, bucketIndex } from './distance.ts';
import { kademlia } from './kademlia.ts';
import type { KademliaState } from './state.ts';
import { isStale } from './table.ts';

type KademliaInvariant = Invariant<DhtState<KademliaState>>;

const bucketsPopulated: KademliaInvariant = {
  name: 'someone everywhere',
  summary:
    'At quiescence, a node has a contact in every bucket whose range contains a member (Maymounkov and Mazières 2002, §2.1).',
  watch: () => ({
    check: () => null,
    atRest(states) {
      const tables = [...states.values()]
        .map(({ overlay }) => overlay)
        .filter(({ place }) => place === 'in');
      for (const { self, point, buckets } of tables) {
        for (const other of tables) {
          const bucket = buckets[bucketIndex(xorDistance(point, other.point))];
          if (other.self === self || bucket?.some((each) => !isStale(each)) === true) continue;
          return `${self} has no contact in the bucket of ${other.self}`;
        }
      }
      return null;
    },
  }),
};

export const kademliaInvariants: readonly KademliaInvariant[] = [
  bucketsPopulated,
  createOwnerInvariant(kademlia, 'Maymounkov and Mazières 2002'),
];
