import { splitArguments } from '../../../../core/protocol/bug.ts';
import { hashOf } from '../../placement/hash.ts';
import { createRing } from '../../placement/ring.ts';
import type { PlantedBug } from '../../store.ts';
import { placeSlots } from '../place-slots.ts';
import { createRingProtocol } from '../ring.ts';
import { slotNames } from '../slots.ts';
import type { Placement } from '../state.ts';

const churn = 'placement -n 5 --rate 500 --time 6s --nemesis membership:one --nemesis-interval 2s';

/** Each node inserts its own points last into a map keyed by a short hash. */
const lastPointWins: Placement = ({ self, settings }, members) => {
  const hash = (text: string): number => hashOf(text) % 2 ** 12;
  const { points } = createRing(members, { pointsEach: settings.points, hash });
  const own = points.filter(({ node }) => node === self);
  const byPlace = [...new Map([...points, ...own].map(({ at, node }) => [at, node]))];
  return slotNames
    .map(hash)
    .map((place) => (byPlace.find(([at]) => at >= place) ?? byPlace[0])?.[1]);
};

const withoutWrap: Placement = ({ settings }, members) => {
  const { points } = createRing(members, { pointsEach: settings.points });
  return slotNames.map(hashOf).map((place) => points.find(({ at }) => at >= place)?.node);
};

const modulo: Placement = (_node, members) =>
  slotNames.map((name) => members[hashOf(name) % members.length]);

const onePoint: Placement = (node, members) =>
  placeSlots({ ...node, settings: { ...node.settings, placement: 'ring', points: 1 } }, members);

/** Bugs in the placement of keys. */
export const placementBugs: readonly PlantedBug[] = [
  {
    name: 'ring-collision',
    summary: 'Of two virtual nodes with the same hash, the one that was added last wins.',
    source: 'apache/pekko#3279, ultrabug/uhashring#6',
    anomaly: 'nodes disagree about the owner of a key',
    reproArgs: splitArguments(churn),
    protocol: () => createRingProtocol(lastPointWins),
  },
  {
    name: 'ring-wrap',
    summary: 'The search for the next point does not wrap around the ring.',
    source: 'Karger et al. 1997, where the points lie on a circle',
    anomaly: 'a key has no owner',
    reproArgs: splitArguments(`${churn} --set points=16 --set members=n2,n4,n5`),
    protocol: () => createRingProtocol(withoutWrap),
  },
  {
    name: 'ring-modulo',
    summary: 'The owner is the hash modulo the number of members.',
    source: 'Karger et al. 1997, who begin with this problem',
    anomaly: 'most keys move when one node leaves',
    reproArgs: splitArguments(churn),
    protocol: () => createRingProtocol(modulo),
  },
  {
    name: 'ring-no-virtual-nodes',
    summary: 'Each member has one point on the ring.',
    source: 'DeCandia et al. 2007 (Dynamo)',
    anomaly: 'one node owns far more than its share',
    reproArgs: splitArguments(churn.replace('-n 5', '-n 8')),
    protocol: () => createRingProtocol(onePoint),
  },
];
