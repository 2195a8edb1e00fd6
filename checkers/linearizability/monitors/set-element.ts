import type { Model } from '../../models/model.ts';
import type { Decider } from '../decider.ts';
import { createExchangeCursor } from '../exchange-cursor.ts';
import { nothing } from '../exchanges.ts';
import type { Operations } from '../operations.ts';
import { createCandidateTracker } from './element-candidates.ts';
import { type ElementUses, maxOpenChanges } from './open-changes.ts';
import { createSweep, sortByReturn } from './sweep.ts';

/**
 * Creates a monitor for one element of a set. Returns null if the operations are of another kind,
 * or if too many are open at once.
 *
 * An `add` of a present element changes nothing. Like a `contains` that returns true, it only needs
 * an instant between its call and its return at which the element is present; the same holds for
 * `remove` and absence. Each change of the element needs a separate open `add` or `remove`.
 * `element-candidates.ts` explains which changes must be tried. Usually one candidate remains after
 * each return, so the cost is about that of sorting. Unusual histories can have many candidates,
 * which count as steps.
 */
export function createSetElement(model: Model, operations: Operations): Decider | null {
  const uses = classifyOperations(model, operations);
  if (uses === null) return null;
  const returns = sortByReturn(operations);
  if (countPeakOpenChanges(operations, uses, returns) > maxOpenChanges) return null;
  const tracker = createCandidateTracker(operations, uses);
  const sweep = createSweep(operations, tracker, returns);
  return {
    name: 'set-element',
    steps: () => tracker.steps(),
    stuck: () => sweep.upcoming(),
    run(maxSteps) {
      while (tracker.steps() < maxSteps) {
        const passed = sweep.next();
        if (passed !== true) return passed === null ? 'valid' : 'invalid';
      }
      return null;
    },
  };
}

/** Returns null if an operation is not on a set element. */
function classifyOperations(model: Model, operations: Operations): ElementUses | null {
  const wants = new Uint8Array(operations.length);
  const isChange = new Uint8Array(operations.length);
  const exchange = createExchangeCursor(model, 'set', operations);
  for (let at = 0; at < operations.length; at++) {
    if (!exchange.goTo(at)) return null;
    isChange[at] = exchange.left === nothing ? 0 : 1;
    wants[at] = exchange.left === nothing ? exchange.found : exchange.left;
  }
  return { wants, isChange };
}

/** Returns the peak number of open additions and removals, excluding indeterminate ones. */
function countPeakOpenChanges(
  { length, calls, returns }: Operations,
  { isChange }: ElementUses,
  order: Int32Array,
): number {
  let open = 0;
  let peak = 0;
  let passed = 0;
  for (let at = 0; at < length; at++) {
    if (isChange[at] === 0 || returns[at] === Infinity) continue;
    for (; passed < order.length; passed++) {
      const first = order[passed] as number;
      if ((returns[first] as number) >= (calls[at] as number)) break;
      if (isChange[first] === 1) open--;
    }
    peak = Math.max(peak, ++open);
  }
  return peak;
}
