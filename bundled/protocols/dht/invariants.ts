import type { Invariant } from '../../../core/protocol/invariant.ts';
import { hashOf } from '../placement/hash.ts';
import type { Overlay } from './overlay.ts';
import type { DhtState } from './state.ts';

/**
 * Creates the invariant that each key is stored on its owner: the closest member by the overlay's
 * distance metric.
 */
export function createOwnerInvariant<Inner, Message>(
  { standing, distance }: Pick<Overlay<Inner, Message>, 'standing' | 'distance'>,
  source: string,
): Invariant<DhtState<Inner>> {
  return {
    name: 'kept by the owner',
    summary: `At quiescence, the owner of a key has its newest version (${source}).`,
    watch: () => ({
      check: () => null,
      atRest(states) {
        const nodes = [...states.keys()].filter((node) => {
          const state = states.get(node);
          return state !== undefined && standing(state.overlay) !== 'out';
        });
        for (const [node, { held }] of states) {
          for (const [key, { cell }] of held) {
            const point = hashOf(key);
            const owner = nodes.reduce((best, each) =>
              distance(each, point) < distance(best, point) ? each : best,
            );
            const own = states.get(owner)?.held.get(key)?.cell;
            if (own !== undefined && own.count >= cell.count) continue;
            return `${node} has a value of key ${key} that ${owner}, its owner, lacks`;
          }
        }
        return null;
      },
    }),
  };
}
