import type { Json } from '../../core/json.ts';
import type { ModelOperation, Model } from './model.ts';
import { toCanonicalJson, formatValue, partitionByKey } from './value.ts';

/**
 * Encodes an element of a queue or stack as a newline followed by its canonical JSON, which
 * contains no newline. The model state is the concatenation of these strings, because strings are
 * cheaper to share, compare and look up than arrays.
 */
export function encodeElement(value: Json): string {
  return `\n${toCanonicalJson(value)}`;
}

/**
 * Validates an element to insert. Throws for null, because a removal returns null for an empty
 * collection.
 */
export function validateElement(value: Json): Json {
  if (value !== null) return value;
  throw new Error(
    `expected an element other than null, which a removal returns for an empty collection`,
  );
}

/**
 * Encodes the initial elements of a queue or stack as one string, which is empty if `init` is null
 * or undefined. Throws if `init` is any other non-array value.
 */
export function encodeSequence(init: Json | undefined): string {
  if (init === undefined || init === null) return '';
  if (Array.isArray(init)) return (init as readonly Json[]).map(encodeElement).join('');
  throw new Error(
    `expected the initial value to be a list of elements, got ${JSON.stringify(init)}`,
  );
}

/** Parses the string that encodes a queue or stack back into its elements. */
export function decodeSequence(sequence: string): readonly Json[] {
  return sequence === ''
    ? []
    : sequence
        .slice(1)
        .split('\n')
        .map((element) => JSON.parse(element) as Json);
}

/** Formats the elements of a queue or stack, omitting the middle if there are more than 12. */
export function describeSequence(sequence: string): string {
  const elements = decodeSequence(sequence);
  if (elements.length <= 12) return JSON.stringify(elements);
  const ends = [...elements.slice(0, 5), ...elements.slice(-5)].map((each) => JSON.stringify(each));
  return `[${ends.slice(0, 5).join(',')}, … ${elements.length - 10} more …, ${ends.slice(5).join(',')}]`;
}

/** The hooks that all queues and stacks share, given the names of their two operations. */
export function createCollectionHooks(insertion: string, removal: string) {
  return {
    operations: [insertion, removal],
    partition: partitionByKey,
    readOnly: ({ op, phase, output }) => op === removal && phase === 'ok' && output === null,
    effect: ({ op, input, output, phase }) =>
      op === insertion ? encodeElement(input) : `${phase}${toCanonicalJson(output)}`,
    unobservable: (operations) => findUnobservedInsertions(operations, insertion),
    tokens: (operation) => elementTokens(operation, insertion),
    describeOperation: ({ op, input, output, phase }) => {
      if (op === insertion) return `${op} ${formatValue(input)}`;
      if (phase === 'info') return `${op} → unknown`;
      return `${op} → ${output === null ? 'empty' : formatValue(output)}`;
    },
  } satisfies Partial<Model>;
}

/**
 * Finds indeterminate insertions that can be omitted: those of an element that no completed removal
 * returned. In any linearization, the element can be omitted together with an indeterminate removal
 * that may have taken it. The other elements keep their order, and an empty result stays correct.
 */
function findUnobservedInsertions(
  operations: readonly ModelOperation[],
  insertion: string,
): readonly boolean[] {
  const taken = new Set<string>();
  for (const { op, phase, output } of operations) {
    if (op !== insertion && phase === 'ok') taken.add(toCanonicalJson(output));
  }
  return operations.map(
    ({ op, phase, input }) =>
      op === insertion && phase === 'info' && !taken.has(toCanonicalJson(input)),
  );
}

/**
 * Returns the element that an operation inserts or removes, as canonical JSON, so that shrinking
 * drops all operations on an element together. Returns null for an indeterminate removal, which
 * must stay, and for an empty result, which stays correct with fewer elements.
 */
function elementTokens(operation: ModelOperation, insertion: string): readonly string[] | null {
  if (operation.op === insertion) return [toCanonicalJson(operation.input)];
  if (operation.phase !== 'ok') return null;
  return operation.output === null ? null : [toCanonicalJson(operation.output)];
}
