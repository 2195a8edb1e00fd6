import type { Json } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import { validateElement, createCollectionHooks } from './sequence.ts';
import {
  type SortedElements,
  describeSorted,
  has,
  keyOf,
  withoutElement,
  withElement,
  toSortedElements,
} from './sorted.ts';
import { toCanonicalJson } from './value.ts';

/**
 * A queue for each key without an order: `enqueue`, and `dequeue`, which returns any element, or
 * null if there is none. `init` is a list of the initial elements.
 */
export function unorderedQueueModel(init: Json | undefined, name: string): Model<SortedElements> {
  return {
    name,
    summary: 'each key is a queue whose elements leave in any order',
    ...createCollectionHooks('enqueue', 'dequeue'),
    usage: {
      exchanges: 'enqueue element; dequeue → any element, null when empty',
      initial: 'a list, empty by default',
    },
    init: toSortedElements(init, 'the initial value'),
    step,
    stateKey: keyOf,
    describeState: describeSorted,
  };
}

/** An indeterminate dequeue may have taken any element. */
function step(
  state: SortedElements,
  { op, input, output, phase }: ModelOperation,
): readonly SortedElements[] {
  if (op === 'enqueue') return [withElement(state, toCanonicalJson(validateElement(input)))];
  if (phase === 'info') {
    return state.length === 0
      ? [state]
      : [...new Set(state)].map((each) => withoutElement(state, each));
  }
  if (output === null) return state.length === 0 ? [state] : [];
  const element = toCanonicalJson(output);
  return has(state, element) ? [withoutElement(state, element)] : [];
}
