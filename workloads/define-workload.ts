import { type Shape, assertShape, shapes } from '../core/options/definitions.ts';
import { isObject } from '../core/json.ts';
import { assertKnown } from '../core/options/nearest.ts';
import { type WorkloadDefinition, valueKinds } from '../core/workload/workload.ts';

/** Whether a value is the result of `defineChecker`, or an object of the same form. */
export function isChecker(value: unknown): boolean {
  return isObject(value) && typeof value.name === 'string' && typeof value.check === 'function';
}

const isCheckerOrName = (value: unknown): boolean => shapes.name.matches(value) || isChecker(value);

const required = {
  name: shapes.name,
  operations: {
    expected: 'an object with the value of each operation, or an array of their names',
    matches: (value) =>
      (isObject(value) || shapes.names.matches(value)) && Object.keys(value).length > 0,
  },
} satisfies Record<string, Shape>;

/** The type makes the compiler check that the list is complete. */
const optional: Record<Exclude<keyof WorkloadDefinition, keyof typeof required>, Shape> = {
  summary: shapes.text,
  details: { ...shapes.names, expected: 'an array of paragraphs' },
  reads: shapes.names,
  setup: shapes.names,
  generator: { ...shapes.function, expected: 'a function that returns a generator' },
  finalGenerator: { ...shapes.function, expected: 'a function that returns a generator' },
  finalReads: shapes.function,
  model: {
    expected: 'the name of a model or the result of defineModel',
    matches: (value) =>
      shapes.name.matches(value) || (isObject(value) && typeof value.create === 'function'),
  },
  checker: {
    expected: 'the name of a checker, the result of defineChecker, or an array of these',
    matches: (value) =>
      Array.isArray(value)
        ? value.length > 0 && value.every(isCheckerOrName)
        : isCheckerOrName(value) || typeof value === 'function',
  },
  finalState: shapes.function,
  guarantee: shapes.function,
  defaultFaults: shapes.names,
  values: {
    expected: `one of ${valueKinds.join(', ')}`,
    matches: (value) => valueKinds.some((kind) => kind === value),
  },
  priority: { expected: 'a number', matches: Number.isFinite },
  isAlternative: shapes.boolean,
  asksEveryNode: shapes.boolean,
  probe: shapes.function,
  smokeTest: shapes.function,
  smokeCases: shapes.function,
  optional: shapes.object,
  isMisused: shapes.function,
  listUntried: shapes.function,
};

/** Defines a custom workload for `workloads` of `defineSystem`. Throws if the definition is invalid. */
export function defineWorkload(definition: WorkloadDefinition): WorkloadDefinition {
  assertShape(definition, 'workload', { required, optional });
  const { name, operations, reads = [], setup = [], model, checker, finalState } = definition;
  const names = listOperations(definition);
  assertKnown(reads, names, `\`reads\` to name operations of ${name}`);
  assertKnown(setup, names, `\`setup\` to name operations of ${name}`);
  if (Array.isArray(operations) !== (definition.generator !== undefined)) {
    throw new Error(
      `expected the workload ${name} to have either \`operations\` with their values, or an array of their names and a \`generator\``,
    );
  }
  if ((model ?? checker ?? finalState) === undefined) {
    throw new Error(
      `expected the workload ${name} to have a model or a checker or \`finalState\`, which say what must hold; got neither`,
    );
  }
  const hasFinalPhase = reads.length > 0 || (definition.finalGenerator ?? definition.finalReads);
  if (finalState !== undefined && hasFinalPhase === undefined) {
    throw new Error(
      `expected the workload ${name} to have \`reads\` or a \`finalGenerator\`, whose results \`finalState\` receives; got neither`,
    );
  }
  if (typeof model === 'object') {
    assertKnown(names, model.operations, `operations of the model ${model.name}`);
  }
  return definition;
}

/** Lists the names of a custom workload's operations. */
export function listOperations({ operations }: WorkloadDefinition): readonly string[] {
  return Array.isArray(operations) ? (operations as readonly string[]) : Object.keys(operations);
}
