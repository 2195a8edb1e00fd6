// A mapping function may use a field for the results of reads, and drop what updates return in it.
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { isAcknowledgement, queries, updates } from './conventions.ts';
import { quote } from './input-report.ts';
import { isBlank, readPath } from './layout.ts';
import { formatValue } from './mapping.ts';
import { findStandardOpName } from './op-names.ts';

/** The fields of a record, and the successful operation or completion that a mapping made of them. */
export interface MappedSample {
  readonly fields: JsonObject;
  readonly mapped: JsonObject;
}

/** Returns a note for each kind of update that has results in or beside the field of the reads' outputs. */
export function describeOmittedResults(samples: readonly MappedSample[]): readonly string[] {
  const nameOperation = ({ mapped }: MappedSample): string =>
    findStandardOpName(formatValue(mapped.op)) ?? '';
  const reads = samples.filter(
    (each) => queries.has(nameOperation(each)) && !isBlank(each.mapped.output),
  );
  const path = listPaths(reads[0]?.fields ?? {}).find((each) =>
    reads.every(({ fields, mapped }) => isEcho(readPath(fields, each), [mapped.output])),
  );
  if (path === undefined) return [];
  // The note about unused fields lists only the outermost ones.
  const parent = path.slice(0, -1);
  const listSiblings = ({ fields }: MappedSample): readonly string[] => {
    const response = parent.length === 0 ? null : readPath(fields, parent);
    return isObject(response) ? Object.keys(response) : [];
  };
  const ofReads = new Set(reads.flatMap(listSiblings));
  return [...Map.groupBy(samples, nameOperation)].flatMap(([op, own]) => {
    if (!updates.has(op)) return [];
    const names = new Set(own.flatMap(listSiblings)).difference(ofReads);
    return [path, ...[...names].map((name) => [...parent, name])]
      .filter((each) => hasOmittedResults(op, own, each))
      .map((each) => `the results of ${op} in ${quote(each.join('.'))} are not checked`);
  });
}

function hasOmittedResults(
  op: string,
  samples: readonly MappedSample[],
  path: readonly string[],
): boolean {
  const results = samples.flatMap(({ fields, mapped: { input, output } }) => {
    const result = readPath(fields, path) ?? null;
    // A completion without its input cannot tell a result from an echo.
    const mayBeEcho =
      input === undefined ? op !== 'delete' : isEcho(result, [input, ...[input].flat()]);
    return isBlank(result) || mayBeEcho || !isBlank(output) ? [] : [result];
  });
  return new Set(results).size > 1 || !results.every(isAcknowledgement);
}

function isEcho(value: Json | undefined, originals: readonly (Json | undefined)[]): boolean {
  return originals.some((each) => formatValue(each) === formatValue(value));
}

function listPaths(object: JsonObject): readonly (readonly string[])[] {
  return Object.entries(object).flatMap(([name, value]) => [
    [name],
    ...(isObject(value) ? listPaths(value).map((path) => [name, ...path]) : []),
  ]);
}
