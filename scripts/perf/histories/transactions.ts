import type { Json } from '../../../core/json.ts';
import type { HistoryOptions } from './history-options.ts';
import type { SimulatedObject } from './simulated.ts';

const maxSteps = 4;

/**
 * Creates a simulated store whose transactions have one to four steps, each a read or a write (an
 * append to a list) of one key.
 */
export function createTransactions(
  { keys = 1, appendsPerKey = Infinity }: HistoryOptions,
  draw: () => number,
  value: () => number,
): SimulatedObject {
  const open = createOpenKeys(keys, appendsPerKey);
  const lists = new Map<number, number[]>();
  const step = ([action, key, written]: Step): Step => {
    const list = lists.get(key) ?? [];
    if (action === 'r') return [action, key, [...list]];
    list.push(written as number);
    lists.set(key, list);
    return [action, key, written];
  };

  return {
    propose() {
      draw();
      const input: Step[] = [];
      for (let left = 1 + Math.floor(draw() * maxSteps); left > 0; left--) {
        const place = Math.floor(draw() * keys);
        if (draw() < 0.5) input.push(['r', open.keyAt(place), null]);
        else input.push(['append', open.toAppendTo(place), value()]);
      }
      return { op: 'txn', key: null, input };
    },
    apply(operation) {
      operation.output = (operation.input as unknown as Step[]).map(step);
    },
  };
}

type Step = readonly [string, number, Json];

/** Tracks the active keys, and replaces each after `appendsPerKey` appends. */
function createOpenKeys(keys: number, appendsPerKey: number) {
  const current = Array.from({ length: keys }, (_, place) => ({ key: place, appends: 0 }));
  let next = keys;
  const at = (place: number): { key: number; appends: number } => {
    const entry = current[place];
    if (entry === undefined) throw new Error(`expected a place below ${keys}, got ${place}`);
    return entry;
  };
  return {
    keyAt: (place: number) => at(place).key,
    toAppendTo(place: number): number {
      const entry = at(place);
      const { key } = entry;
      if (++entry.appends >= appendsPerKey) current[place] = { key: next++, appends: 0 };
      return key;
    },
  };
}
