// Chooses the reads that may list the objects which a request names.
import type { ApiOperation, Shape } from '../../core/api/description.ts';
import { splitWords } from './known-values.ts';

const maxLookups = 4;

/** Whether a read lists a collection in the URL of an operation, as `/boards` for `/boards/{}/cards`. */
export function listsParentOf(read: ApiOperation, { path }: ApiOperation): boolean {
  return (
    path[read.path.length]?.includes('{}') === true &&
    read.path.every((segment, at) => segment === path[at])
  );
}

/** Returns the collections in an operation's URL, the outermost first, and then reads that are named like its fields. */
export function selectLookups(
  operation: ApiOperation,
  reads: readonly ApiOperation[],
): ApiOperation[] {
  const parents = reads
    .filter((read) => listsParentOf(read, operation))
    .sort((one, other) => one.path.length - other.path.length);
  const nouns = new Set(listFieldNames(operation.shape, 2).flatMap(splitWords));
  const others = reads.filter(
    ({ path, group }) =>
      path.length > 0 &&
      !path.some((segment) => segment.includes('{}')) &&
      (group === operation.group || splitWords(path.at(-1) ?? '').some((word) => nouns.has(word))),
  );
  return [...new Set([...parents, ...others])].slice(0, maxLookups);
}

function listFieldNames(shape: Shape, depth: number): string[] {
  if (depth === 0) return [];
  if (shape.kind === 'choice')
    return shape.options
      .filter(({ kind }) => kind === 'record')
      .flatMap((each) => listFieldNames(each, depth));
  if (shape.kind !== 'record') return [];
  return shape.fields.flatMap((field) =>
    depth === 1 ? field.name : listFieldNames(field.shape, depth - 1),
  );
}
