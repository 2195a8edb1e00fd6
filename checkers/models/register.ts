import type { Json } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import {
  parseCasInput,
  partitionByKey,
  sameValue,
  valueKey,
  toCanonicalJson,
  formatValue,
} from './value.ts';
import type { RegisterView } from './view.ts';

/** A register for each key: `read` and `write`. `init` is the initial value, which defaults to null. */
export function registerModel(init: Json | undefined, name: string): Model<Json> {
  return {
    ...casRegisterModel(init, name),
    summary: 'each key is a register with read and write',
    operations: ['read', 'write'],
    usage: {
      exchanges: 'read → value; write value',
      initial: 'any value, null by default',
      monitored: 'each value is written once',
    },
  };
}

/** A register for each key: `read`, `write`, and `cas` with `[from, to]`. */
export function casRegisterModel(init: Json | undefined, name: string): Model<Json> {
  return {
    name,
    summary: 'each key is a register with read, write and compare-and-set',
    operations: ['read', 'write', 'cas'],
    usage: {
      exchanges: 'read → value; write value; cas [from, to]',
      initial: 'any value, null by default',
      monitored: 'each value is written once, and no failed cas is asserted',
    },
    init: init ?? null,
    step,
    stateKey: valueKey,
    partition: partitionByKey,
    readOnly,
    blind: ({ op }) => op === 'write',
    onlyFrom,
    effect,
    unobservable,
    tokens,
    view,
    describeOperation,
    describeState: formatValue,
  };
}

const unchanged: readonly Json[] = [];

function step(state: Json, operation: ModelOperation): readonly Json[] {
  if (operation.op === 'read') {
    return operation.phase !== 'ok' || sameValue(state, operation.output) ? [state] : unchanged;
  }
  if (operation.op === 'write') return [operation.input];
  const [from, to] = parseCasInput(operation);
  const matches = sameValue(state, from);
  switch (operation.phase) {
    case 'ok':
      return matches ? [to] : unchanged;
    case 'fail':
      return matches ? unchanged : [state];
    case 'info':
      return [matches ? to : state];
  }
}

function readOnly(operation: ModelOperation): boolean {
  return operation.op === 'read' || operation.phase === 'fail';
}

function onlyFrom(operation: ModelOperation): { readonly state: Json } | null {
  if (operation.phase !== 'ok' || operation.op === 'write') return null;
  return { state: operation.op === 'read' ? operation.output : parseCasInput(operation)[0] };
}

function effect(operation: ModelOperation): string {
  if (operation.op === 'read') return `read ${valueKey(operation.output)}`;
  const failed = operation.phase === 'fail' ? 'failed ' : '';
  return `${failed}${operation.op} ${toCanonicalJson(operation.input)}`;
}

/**
 * Finds indeterminate writes and cas that can be left out: those whose new value no read returns and no
 * cas expects. In any linearization, only indeterminate operations without an effect can come between
 * such an operation and the next change of the register, so all of these can be left out. The value
 * that a removed cas expected may then be unobserved too, hence the loop. A failed cas that counts
 * as an assertion observes every value that differs from its own, so then nothing is left out.
 */
function unobservable(operations: readonly ModelOperation[]): readonly boolean[] {
  const gone = operations.map(() => false);
  if (operations.some(({ phase }) => phase === 'fail')) return gone;
  for (let changed = true; changed;) {
    changed = false;
    const observed = new Set<string | number>();
    operations.forEach((operation, at) => {
      if (gone[at] === true || operation.op === 'write') return;
      observed.add(
        valueKey(operation.op === 'read' ? operation.output : parseCasInput(operation)[0]),
      );
    });
    operations.forEach((operation, at) => {
      if (gone[at] === true || operation.phase !== 'info' || operation.op === 'read') return;
      const value = operation.op === 'write' ? operation.input : parseCasInput(operation)[1];
      if (observed.has(valueKey(value))) return;
      gone[at] = true;
      changed = true;
    });
  }
  return gone;
}

/**
 * If all operations that mention a value are removed, each remaining read and cas still follows the
 * same write. A failed cas observes all values, so it must be removed first, like a read.
 */
function tokens(operation: ModelOperation): readonly string[] | null {
  if (operation.op === 'read') return [String(valueKey(operation.output))];
  if (operation.op === 'write') return [String(valueKey(operation.input))];
  if (operation.phase === 'fail') return null;
  return parseCasInput(operation).map((value) => String(valueKey(value)));
}

function view(operation: ModelOperation): RegisterView | null {
  const object = 'register';
  if (operation.phase === 'fail') return null;
  if (operation.op === 'read') return { object, kind: 'read', value: operation.output };
  if (operation.op === 'write') return { object, kind: 'write', value: operation.input };
  const [from, to] = parseCasInput(operation);
  return { object, kind: 'cas', from, to };
}

function describeOperation(operation: ModelOperation): string {
  if (operation.op === 'read') {
    return operation.phase === 'ok' ? `read → ${formatValue(operation.output)}` : 'read → unknown';
  }
  if (operation.op === 'write') return `write ${formatValue(operation.input)}`;
  const [from, to] = parseCasInput(operation);
  const failed = operation.phase === 'fail' ? ' (failed)' : '';
  return `cas ${formatValue(from)} → ${formatValue(to)}${failed}`;
}
