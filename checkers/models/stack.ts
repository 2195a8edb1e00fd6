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

/** A stack for each key: `push`, and `pop`, which returns null if the stack is empty. */
export function stackModel(init: Json | undefined, name: string): Model<string> {
  const initial = encodeSequence(init);
  return {
    name,
    summary: 'each key is a stack whose last element leaves first',
    ...createCollectionHooks('push', 'pop'),
    usage: {
      exchanges: 'push element; pop → element, null when empty',
      initial: 'a list, bottom first, empty by default',
      monitored: 'unique elements, initially empty',
    },
    init: initial,
    step,
    stateKey: (state) => state,
    ...(initial === '' ? { view: collectionView('stack', 'push') } : {}),
    describeState: describeSequence,
  };
}

function step(state: string, { op, input, output, phase }: ModelOperation): readonly string[] {
  if (op === 'push') return [state + encodeElement(validateElement(input))];
  if (phase === 'info') return [state === '' ? state : state.slice(0, state.lastIndexOf('\n'))];
  if (output === null) return state === '' ? [state] : [];
  const top = encodeElement(output);
  return state.endsWith(top) ? [state.slice(0, -top.length)] : [];
}
