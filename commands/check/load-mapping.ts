import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { readJsonFile, readTextFile } from '../../core/host/text-file.ts';
import type { Completed } from '../../core/options/option.ts';
import { importFile } from '../../plan/registry/import-file.ts';
import { findGaps, gapMarker } from '../../histories/mapping/print/source-text.ts';
import {
  parseFields,
  parseValues,
  validateMapping,
} from '../../histories/mapping/parse-mapping.ts';
import type { MappingFunction } from '../../histories/mapping/mapping-function.ts';
import { type Mapping, mergeMappings } from '../../histories/mapping/mapping.ts';
import { parseExactJson } from '../../core/exact-json.ts';
import type { Json } from '../../core/json.ts';
import { UsageError, blameInput } from '../../core/failure.ts';
import type { readingOptions } from './options.ts';

/** The options that describe the fields of a history. */
export interface MappingFlags extends Partial<Omit<Completed<typeof readingOptions>, 'mapping'>> {
  /** A mapping, a mapping function, or the path of a file that contains either. */
  readonly mapping?: string | Mapping | MappingFunction | undefined;
}

/** A mapping function, or the path of the module that exports it. Only a path can be sent to a subprocess. */
export type MappingFunctionSource = string | MappingFunction | undefined;

/** Selects the value of `--mapping` if it is a function or a module. */
export function pickMappingFunction(mapping: MappingFlags['mapping']): MappingFunctionSource {
  if (typeof mapping === 'string') return /\.[cm]?[jt]s$/.test(mapping) ? mapping : undefined;
  return typeof mapping === 'function' ? mapping : undefined;
}

/** Imports a mapping function. Throws `UsageError` if its file has a gap or exports no function. */
export async function loadMappingFunction(
  source: MappingFunctionSource,
): Promise<MappingFunction | undefined> {
  if (typeof source !== 'string') return source;
  if (!existsSync(source)) throw new UsageError(`expected a mapping, found no file at ${source}`);
  const gaps = describeGaps(readTextFile(source));
  if (gaps.length > 0) {
    throw new UsageError(
      [`expected ${source} to have no gaps; replace each ${gapMarker}:`, ...gaps].join('\n  '),
    );
  }
  const exported = await importFile(resolve(source));
  if (typeof exported === 'function') return exported as MappingFunction;
  throw new UsageError(
    `${source}: expected a function as the default export; dtest check FILE --write-mapping generates one`,
  );
}

/** Quotes the lines of a mapping function that have a gap. */
export function describeGaps(source: string): readonly string[] {
  const lines = source.split('\n');
  return findGaps(source).map((line) => `line ${line}: ${lines[line - 1]?.trim() ?? ''}`);
}

/** Combines the mapping file and the flags, which take precedence. Throws `UsageError` if either is malformed. */
export function loadMapping(flags: MappingFlags): Mapping {
  const { mapping = {}, map = [], mapValue = [], ignoreField = [], timeUnit, durationUnit } = flags;
  if (typeof mapping === 'function' || pickMappingFunction(mapping) !== undefined) {
    const given = mapValue.map(parseValues).reduce(mergeMappings, { timeUnit, durationUnit });
    const setsOutcomes = Object.keys(given.values ?? {}).every((name) =>
      /^(?:outcome$|(?:in|out)put@)/.test(name),
    );
    if (map.length + ignoreField.length === 0 && setsOutcomes) return given;
    throw new UsageError(
      'expected no --map, --map-value or --ignore-field with a mapping function, except to give an outcome; edit the function instead',
    );
  }
  const base =
    typeof mapping === 'string'
      ? validateMapping(readMappingFile(mapping), mapping)
      : validateMapping(mapping as Json, 'the mapping');
  const ignore = ignoreField.flatMap((names) => names.split(','));
  const fromFlags = { fields: parseFields(map), ignore, timeUnit, durationUnit };
  return [fromFlags, ...mapValue.map(parseValues)].reduce(mergeMappings, base);
}

function readMappingFile(path: string): Json {
  return blameInput(`expected a JSON file with a mapping at ${path}`, () =>
    readJsonFile(path, parseExactJson),
  );
}
