import type { Json } from '../../core/json.ts';
import { collectionView } from './collection-view.ts';
import type { Model, ModelOperation } from './model.ts';
import {
  describeSequence,
  encodeElement,
  validateElement,
  encodeSequence,
  createCollectionHooks,
} from './sequence.ts';

/**
 * A first-in, first-out queue for each key: `enqueue`, and `dequeue`, which returns null if the
 * queue is empty.
 */
export function fifoQueueModel(init: Json | undefined, name: string): Model<string> {
  const initial = encodeSequence(init);
  return {
    name,
    summary: 'each key is a queue whose elements leave in the order they came',
    ...createCollectionHooks('enqueue', 'dequeue'),
    usage: {
      exchanges: 'enqueue element; dequeue → element, null when empty',
      initial: 'a list, first out first, empty by default',
      monitored: 'unique elements, initially empty',
    },
    init: initial,
    step,
    stateKey: (state) => state,
    ...(initial === '' ? { view: collectionView('queue', 'enqueue') } : {}),
    describeState: describeSequence,
  };
}

function step(state: string, { op, input, output, phase }: ModelOperation): readonly string[] {
  if (op === 'enqueue') return [state + encodeElement(validateElement(input))];
  if (phase === 'info') {
    const second = state.indexOf('\n', 1);
    return [second < 0 ? '' : state.slice(second)];
  }
  if (output === null) return state === '' ? [state] : [];
  const first = encodeElement(output);
  if (!state.startsWith(first)) return [];
  return state.length === first.length || state[first.length] === '\n'
    ? [state.slice(first.length)]
    : [];
}
