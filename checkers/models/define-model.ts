import type { Json } from '../../core/json.ts';
import type { Model, ModelEntry, ModelOperation } from './model.ts';
import { partitionByKey, formatValue } from './value.ts';

/** The definition of a custom model. Only `name`, `operations`, `init` and `step` are required. */
export type ModelDefinition<State> = Pick<Model<State>, 'name' | 'operations' | 'init' | 'step'> &
  Partial<Omit<Model<State>, 'name' | 'operations' | 'init' | 'step' | 'origin'>> & {
    /**
     * Converts the value of `--init` to the initial state. Without this function, `--init` is
     * rejected.
     */
    readonly initFrom?: (value: Json) => State;
  };

/**
 * Defines a custom model. Use it as `export default defineModel({ … })` in the file passed to
 * `--model`. Without a `stateKey`, states must be plain data. They are then frozen, so a `step`
 * that mutates its state throws. Each key is an independent object unless `partition` is set.
 * Throws if a required field is missing.
 */
export function defineModel<State>(definition: ModelDefinition<State>): ModelEntry {
  const { name, operations } = definition;
  assertField(typeof name === 'string' && name !== '', 'a name', name);
  assertField(
    Array.isArray(operations) &&
      operations.length > 0 &&
      operations.every((each) => typeof each === 'string'),
    'operations, a list of names',
    operations,
  );
  assertField(definition.init !== undefined, 'init, the initial state', undefined);
  assertField(typeof definition.step === 'function', 'step, a function', definition.step);
  const { summary = `the model ${name}` } = definition;
  return {
    name,
    summary,
    operations,
    create: ({ init } = {}): Model =>
      buildModel(
        { ...definition, summary },
        init === undefined ? definition.init : toInitialState(init),
      ),
  };

  function toInitialState(init: Json): State {
    if (definition.initFrom !== undefined) return definition.initFrom(init);
    throw new Error(
      `expected no initial value for the model ${name}, which has no initFrom, got ${formatValue(init)}`,
    );
  }
}

function buildModel<State>(
  definition: ModelDefinition<State> & { readonly summary: string },
  init: State,
): Model<State> {
  const { name, stateKey } = definition;
  const checkedStep = (state: State, operation: ModelOperation): readonly State[] => {
    const states: unknown = definition.step(state, operation);
    if (Array.isArray(states)) return states as readonly State[];
    throw new Error(
      `expected step of ${name} to return a list of states, got ${formatUnknown(states)}`,
    );
  };
  const { initFrom: _initFrom, ...rest } = definition;
  const model: Model<State> = {
    partition: partitionByKey,
    describeOperation: describeExchange,
    describeState: formatUnknown,
    stateKey: (state) => JSON.stringify(state),
    ...rest,
    init,
    step: checkedStep,
  };
  if (stateKey !== undefined) return model;
  return {
    ...model,
    init: freezeState(init, name),
    step: (state, operation) =>
      checkedStep(state, operation).map((each) => freezeState(each, name)),
  };
}

function assertField(isPresent: boolean, what: string, got: unknown): void {
  if (!isPresent) throw new Error(`expected a model to have ${what}, got ${formatUnknown(got)}`);
}

/**
 * Freezes plain data. Throws for anything else, because different states could have the same JSON:
 * that of every `Map` is `{}`.
 */
function freezeState<State>(state: State, name: string): State {
  if (typeof state === 'string' || typeof state === 'boolean' || state === null) return state;
  if (typeof state === 'number' && Number.isFinite(state)) return state;
  if (typeof state === 'object' && isPlain(state)) {
    if (Object.isFrozen(state)) return state;
    for (const each of Object.values(state)) if (each !== undefined) freezeState(each, name);
    return Object.freeze(state);
  }
  throw new Error(
    `expected the states of ${name} to be plain data, or the model to have a stateKey, ` +
      `got ${formatUnknown(state)}`,
  );
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === Array.prototype || prototype === null;
}

/** Formats a value of any type for a message. */
function formatUnknown(value: unknown): string {
  if (typeof value === 'object' && value !== null && !isPlain(value)) {
    return `a ${value.constructor.name}`;
  }
  const text = JSON.stringify(value) as string | undefined;
  if (text === undefined || typeof value === 'number') return String(value);
  return text.length <= 80 ? text : `${text.slice(0, 50)}… (${text.length} characters)`;
}

/**
 * Formats an operation's input, and its output if that differs: `read → 7`, `write 7`, `swap 7 →
 * 5`.
 */
function describeExchange({ op, input, output, phase }: ModelOperation): string {
  const call = input === null ? op : `${op} ${formatValue(input)}`;
  if (phase === 'fail') return `${call} (failed)`;
  if (phase === 'info') return `${call} → unknown`;
  const repeats = JSON.stringify(input) === JSON.stringify(output);
  return repeats ? call : `${call} → ${formatValue(output)}`;
}
