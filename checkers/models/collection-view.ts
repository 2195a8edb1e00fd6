import type { ModelOperation } from './model.ts';
import type { CollectionName, CollectionView } from './view.ts';

/**
 * Creates a model's `view` hook, which classifies each operation on an initially empty collection
 * as an insertion, a removal of a value, a removal that found nothing, or one with an unknown
 * result. `insertion` is the name of the inserting operation.
 */
export function collectionView<Name extends CollectionName>(
  object: Name,
  insertion: string,
): (operation: ModelOperation) => CollectionView<Name> | null {
  return ({ op, input, output, phase }) => {
    if (op === insertion) {
      // A removal returns null for an empty collection, so null cannot be an element.
      return input === null ? null : { object, kind: 'insert', value: input };
    }
    if (phase === 'info') return { object, kind: 'take' };
    return output === null ? { object, kind: 'empty' } : { object, kind: 'remove', value: output };
  };
}
