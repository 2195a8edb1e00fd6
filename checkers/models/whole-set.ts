import type { Json } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import {
  type SortedElements,
  describeSorted,
  has,
  keyOf,
  withoutElement,
  withElement,
  toSortedElements,
} from './sorted.ts';
import { partitionByKey, toCanonicalJson, formatValue } from './value.ts';

/**
 * A set per key that can be read as a whole. `add` and `remove` always succeed, `read` returns all
 * elements in any order, and `contains` returns `[element, true or false]`. `init` lists the
 * initial elements. If the history has no `read`, the `set` model is faster, because it checks each
 * element separately.
 */
export function wholeSetModel(init: Json | undefined, name: string): Model<SortedElements> {
  const initial = [...new Set(toSortedElements(init, 'the initial value'))];
  return {
    name,
    summary: 'each key is a set with add, remove, contains and a read of all elements',
    operations: ['add', 'remove', 'contains', 'read'],
    usage: {
      exchanges:
        'add element; remove element; contains element → [element, true or false]; read → list of all elements, in any order',
      initial: 'a list, empty by default',
      advice: 'Use it if clients read the whole set. Otherwise `set` is faster.',
    },
    init: initial,
    step,
    stateKey: keyOf,
    partition: partitionByKey,
    readOnly,
    effect,
    unobservable,
    tokens,
    describeOperation,
    describeState: describeSorted,
  };
}

function readOnly({ op }: ModelOperation): boolean {
  return op === 'read' || op === 'contains';
}

function effect(operation: ModelOperation): string {
  if (operation.op === 'read') return `read ${keyOf(elementsOf(operation.output))}`;
  const { element, present } = parseElementOperation(operation);
  return `${operation.op} ${element} ${String(present)}`;
}

function step(state: SortedElements, operation: ModelOperation): readonly SortedElements[] {
  const { op, output, phase } = operation;
  if (op === 'read') {
    return phase !== 'ok' || keyOf(elementsOf(output)) === keyOf(state) ? [state] : [];
  }
  const { element, present } = parseElementOperation(operation);
  const isMember = has(state, element);
  if (op === 'contains') return phase !== 'ok' || present === isMember ? [state] : [];
  if (isMember === (op === 'add')) return [state];
  return [op === 'add' ? withElement(state, element) : withoutElement(state, element)];
}

/** Returns an operation's element, and the result of a `contains`. */
function parseElementOperation({ op, input, output, phase }: ModelOperation): {
  readonly element: string;
  readonly present: boolean;
} {
  const result = op === 'contains' && phase === 'ok' ? output : null;
  if (!Array.isArray(result)) return { element: toCanonicalJson(input), present: result === true };
  const [element = null, present = null] = result as readonly Json[];
  return { element: toCanonicalJson(element), present: present === true };
}

/** The result of a read is compared with many states, but sorted only once. */
const inOrder = new WeakMap<readonly Json[], SortedElements>();

/** A read that lists an element twice fits no state. */
function elementsOf(output: Json): SortedElements {
  if (!Array.isArray(output)) return toSortedElements(output, 'the result of a read');
  const list = output as readonly Json[];
  let sorted = inOrder.get(list);
  if (sorted === undefined)
    inOrder.set(list, (sorted = toSortedElements(list, 'the result of a read')));
  return sorted;
}

/**
 * Finds indeterminate adds that can be left out: those of an element that no operation found. While such
 * an element is in the set, no operation that returned can have observed the set.
 */
function unobservable(operations: readonly ModelOperation[]): readonly boolean[] {
  const seen = new Set<string>();
  for (const operation of operations) {
    if (operation.phase !== 'ok' || !readOnly(operation)) continue;
    if (operation.op === 'read') for (const each of elementsOf(operation.output)) seen.add(each);
    else if (parseElementOperation(operation).present)
      seen.add(parseElementOperation(operation).element);
  }
  return operations.map(
    ({ op, phase, input }) => op === 'add' && phase === 'info' && !seen.has(toCanonicalJson(input)),
  );
}

/**
 * A read has the tokens of all elements that it shows, so the reads that are left show no removed
 * element.
 */
function tokens(operation: ModelOperation): readonly string[] {
  if (operation.op === 'read') return operation.phase === 'ok' ? elementsOf(operation.output) : [];
  return [parseElementOperation(operation).element];
}

function describeOperation(operation: ModelOperation): string {
  const { op, phase, output, input } = operation;
  if (op === 'add' || op === 'remove') return `${op} ${formatValue(input)}`;
  const known = phase === 'ok';
  if (op === 'read') return `read → ${known ? describeSorted(elementsOf(output)) : 'unknown'}`;
  const { element, present } = parseElementOperation(operation);
  return `contains ${element} → ${known ? String(present) : 'unknown'}`;
}
