import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError, messageOf, throwUsageError } from '../../core/failure.ts';
import { importFile } from '../../plan/registry/import-file.ts';
import {
  normalizeValue,
  toFlagName,
  toPropertyName,
  validateOptions,
} from '../../plan/options/accept.ts';
import { readArguments } from '../../plan/options/arguments.ts';
import { readTextFile } from '../../core/host/text-file.ts';
import type { Given, Options } from '../../core/options/option.ts';
import { runOptions } from '../../plan/options.ts';
import { isObject } from '../../core/json.ts';
import { readJson } from '../../results/run-directory.ts';

const names = ['ts', 'mts', 'js', 'mjs', 'cjs', 'json'].map(
  (extension) => `dtest.config.${extension}`,
);

/** The keys of the file: the flags of `dtest run`. */
const configOptions = {
  ...runOptions,
  verify: { kind: 'switch', description: '' },
  junit: { kind: 'text', description: '' },
  markdown: { kind: 'text', description: '' },
  quiet: { kind: 'switch', description: '' },
  verbose: { kind: 'switch', description: '' },
} as const satisfies Options;

export type ConfigValues = Given<typeof configOptions>;

export interface ConfigFile {
  readonly path: string;
  readonly values: ConfigValues;
}

/** Reads and validates the configuration file of a directory. Resolves with null if it has none. */
export async function readConfigFile(directory: string): Promise<ConfigFile | null> {
  const name = names.find((each) => existsSync(join(directory, each)));
  if (name === undefined) return await rejectMisspelledName(directory);
  const path = join(directory, name);
  const config = await loadObject(path);
  try {
    // As flags, the values get the same conversions and the same validation as typed ones.
    const values = readArguments(configOptions, Object.entries(config).flatMap(toArguments));
    validateOptions(configOptions, values);
    return { path, values };
  } catch (error) {
    throw new UsageError(`${path}: ${messageOf(error)}`);
  }
}

/** The file accepts the same types as the options of `run`, such as `set: { electionMs: 300 }`. */
function toArguments([spelling, value]: readonly [string, unknown]): readonly string[] {
  const table: Options = configOptions;
  const name = toPropertyName(spelling);
  const option = Object.hasOwn(table, name) ? table[name] : undefined;
  if (option === undefined) {
    const allowed = Object.keys(table).map(toFlagName);
    throw new Error(`expected one of ${allowed.join(', ')}, got "${spelling}"`);
  }
  if (value === undefined) return [];
  const normalized = normalizeValue(option, value);
  const isJoined = option.kind === 'several' && Array.isArray(normalized);
  return formatValue(toFlagName(name), isJoined ? normalized.join(',') : normalized);
}

function formatValue(flag: string, value: unknown): readonly string[] {
  if (value === undefined || value === false) return [];
  if (value === true) return [`--${flag}`];
  if (Array.isArray(value)) return value.flatMap((each: unknown) => formatValue(flag, each));
  if (typeof value === 'string' || typeof value === 'number') return [`--${flag}=${value}`];
  throw new Error(
    `expected "${flag}" to be a string, a number or an array, got ${JSON.stringify(value)}`,
  );
}

async function loadObject(path: string): Promise<object> {
  if (readTextFile(path).trim() === '') {
    throw new UsageError(
      `${path}: expected a default export with an object of flags, got an empty file`,
    );
  }
  const config = path.endsWith('.json')
    ? await readJson(path).catch(throwUsageError)
    : await importFile(path);
  if (isObject(config)) return config;
  const wanted = path.endsWith('.json') ? 'an object' : 'a default export with an object';
  throw new UsageError(`${path}: expected ${wanted} of flags, such as { "nodes": 3 }`);
}

/** Ignoring `dtest.config.JSON` would start another test than the user means, and only on some file systems. */
async function rejectMisspelledName(directory: string): Promise<null> {
  const entries = await readdir(directory).catch(() => []);
  const misspelled = entries.find((entry) => names.includes(entry.toLowerCase()));
  if (misspelled === undefined) return null;
  throw new UsageError(
    `expected the name of the configuration file in lowercase, got ${misspelled}; rename it to ${misspelled.toLowerCase()}`,
  );
}
