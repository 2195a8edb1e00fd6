import { statSync } from 'node:fs';
import { LineCounter, isMap, isScalar, parseDocument, visit } from 'yaml';
import { ComposeError } from './compose-error.ts';
import { readText } from './env-file.ts';
import { type Variables, interpolate } from './interpolate.ts';
import { type Mapping, isMapping, mapValues, withLocation } from './model.ts';

/** One Compose file, parsed and interpolated. */
export interface ComposeDocument {
  readonly content: Mapping;
  /** The key paths tagged `!reset` or `!override`, whose inherited values are discarded. */
  readonly discarded: readonly (readonly string[])[];
  /** Returns `file:line` of the key at this path, or of its closest ancestor in the file. */
  readonly locate: (keys: readonly string[]) => string;
}

/** Reads one Compose file. Errors name the file and the line. */
export function readDocument(
  path: string,
  variables: Variables,
  onUnset: (name: string) => void,
): ComposeDocument {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
    throw new Error(`expected a Compose file, found none at ${path}`);
  }
  const lineCounter = new LineCounter();
  const document = parseDocument(readText(path), {
    merge: true,
    prettyErrors: false,
    logLevel: 'error',
    lineCounter,
  });
  const formatOffset = (offset: number): string => `${path}:${lineCounter.linePos(offset).line}`;
  const [error] = document.errors;
  if (error !== undefined) {
    const problem =
      error.code === 'MULTIPLE_DOCS'
        ? 'expected one YAML document, got several; split the file, or install Compose'
        : `expected valid YAML: ${error.message}`;
    throw new ComposeError(`${formatOffset(error.pos[0])}: ${problem}`);
  }

  const locate = (keys: readonly string[]): string => {
    if (keys.length === 0) return path;
    const parent = document.getIn(keys.slice(0, -1), true);
    const key = isMap(parent)
      ? parent.items.find((pair) => isScalar(pair.key) && pair.key.value === keys.at(-1))?.key
      : undefined;
    return isScalar(key) && key.range ? formatOffset(key.range[0]) : locate(keys.slice(0, -1));
  };
  const interpolateAt = (value: unknown, keys: readonly string[]): unknown => {
    if (typeof value === 'string' && value.includes('$')) {
      return withLocation(locate(keys), () => interpolate(value, variables, onUnset));
    }
    if (Array.isArray(value)) return value.map((each) => interpolateAt(each, keys));
    if (!isMapping(value)) return value;
    return mapValues(value, (each, key) => interpolateAt(each, [...keys, key]));
  };

  visit(document, {
    Scalar(_, scalar) {
      if (scalar.type === 'PLAIN') scalar.value = parseInteger(scalar.source ?? '') ?? scalar.value;
    },
  });
  const discarded = extractMergeTags(document.contents, []);
  const content: unknown = withLocation(path, (): unknown => document.toJS({ maxAliasCount }));
  if (!isMapping(content)) {
    const found = content === null ? 'an empty file' : 'a list or a single value';
    throw new ComposeError(`${path}: expected a mapping with \`services\`, got ${found}`);
  }
  return { content: interpolateAt(content, []) as Mapping, discarded, locate };
}

/** The parser's default of 100 is too low for large projects that share settings by anchors. */
const maxAliasCount = 10_000;

/**
 * Parses an integer as Compose does: 0755 is octal, underscores are separators, and large values keep
 * all their digits, which needs a string. Returns undefined for other text.
 */
function parseInteger(source: string): number | string | undefined {
  if (!/^-?\d[\d_]*$/.test(source)) return undefined;
  const digits = source.replaceAll('_', '');
  const value = Number.parseInt(digits, /^-?0[0-7]+$/.test(digits) ? 8 : 10);
  return Number.isSafeInteger(value) ? value : digits;
}

/** Returns the key paths that have a merge tag, and removes the entries tagged `!reset`. */
function extractMergeTags(node: unknown, keys: readonly string[]): (readonly string[])[] {
  if (!isMap(node)) return [];
  const readTag = (value: unknown): unknown => (isMapping(value) ? value.tag : undefined);
  const paths = node.items.flatMap(({ key, value }) => {
    const path = [...keys, String(key)];
    const isTagged = readTag(value) === '!reset' || readTag(value) === '!override';
    return isTagged ? [path] : extractMergeTags(value, path);
  });
  node.items = node.items.filter(({ value }) => readTag(value) !== '!reset');
  return paths;
}
