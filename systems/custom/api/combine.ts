// Adds example requests to a description, for the operations whose values dtest cannot guess.
import type { HttpDescription, HttpOperation } from './http-operation.ts';

/** An example takes the place and the group of the operation whose route it has. */
export function addExamples(
  described: HttpDescription,
  examples: HttpDescription,
): HttpDescription {
  const replaced = new Set<HttpOperation>();
  const added = examples.operations.map((example) => {
    const [original] = described.operations
      .filter((each) => hasRouteOf(example, each))
      .sort((one, other) => countLiterals(other) - countLiterals(one));
    if (original === undefined) return example;
    replaced.add(original);
    return { ...example, group: original.group };
  });
  return {
    operations: [...described.operations.filter((each) => !replaced.has(each)), ...added],
    omitted: [...described.omitted, ...examples.omitted],
  };
}

function hasRouteOf(
  example: HttpOperation,
  { method, basePath = [], path }: HttpOperation,
): boolean {
  const route = [...basePath, ...path];
  return (
    example.method === method &&
    example.path.length === route.length &&
    route.every((segment, at) => segment.includes('{}') || segment === example.path[at])
  );
}

function countLiterals({ path }: HttpOperation): number {
  return path.filter((segment) => !segment.includes('{}')).length;
}
