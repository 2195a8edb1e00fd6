import type { Model, ModelOperation } from '../../models/model.ts';

/** The states of a model as small integers, which are fast to compare. */
export interface StateSpace {
  /** The number of the initial state. */
  readonly initial: number;
  /** The state after an operation; -1 if it is not possible. */
  next(from: number, operation: ModelOperation): number;
  describe(state: number): string;
  /** The memory used by states so far, converted to steps. */
  cost(): number;
}

/** A state counts as this many steps, and one more for this many characters of its key. */
const stepsPerState = 10;
const charactersPerStep = 16;

/**
 * Wraps a model as a deterministic state machine over integer IDs, which are assigned on demand. An
 * ID stands for a set of possible states, and -1 for an illegal step.
 */
export function createStateSpace<State>(model: Model<State>): StateSpace {
  const members: (readonly State[])[] = [];
  const single = new Map<string | number, number>();
  const several = new Map<string, number>();
  let cost = 0;
  const numbered = (states: readonly State[], key: string | number | null): number => {
    const number = members.push(states) - 1;
    cost += stepsPerState;
    if (typeof key === 'string') cost += Math.floor(key.length / charactersPerStep);
    if (key !== null) single.set(key, number);
    return number;
  };
  const numberOfOne = (state: State): number => {
    const key = model.stateKey(state);
    return single.get(key) ?? numbered([state], key);
  };
  const numberOfSet = (states: readonly State[]): number => {
    const [only] = states;
    if (only === undefined) return -1;
    const byNumber = new Map(states.map((state) => [numberOfOne(state), state]));
    if (byNumber.size === 1) return numberOfOne(only);
    const key = [...byNumber.keys()].sort((one, other) => one - other).join();
    let number = several.get(key);
    if (number === undefined) several.set(key, (number = numbered([...byNumber.values()], null)));
    return number;
  };
  return {
    cost: () => cost,
    initial: numberOfOne(model.init),
    next: (from, operation) => {
      const states = members[from] ?? [];
      if (states.length > 1) {
        return numberOfSet(states.flatMap((state) => model.step(state, operation)));
      }
      const results = model.step(states[0] as State, operation);
      if (results.length > 1) return numberOfSet(results);
      return results.length === 0 ? -1 : numberOfOne(results[0] as State);
    },
    describe: (state) => {
      const words = (members[state] ?? []).map((each) => model.describeState(each));
      return words.length === 1 ? (words[0] ?? '') : `one of ${words.join(' | ')}`;
    },
  };
}
