// Validates stored files against the published schemas, which are generated from the types that their
// readers return. It interprets the few keywords that the generator uses. A validator that compiles a
// schema would fail under `node --disallow-code-generation-from-strings`, and slow every command.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../core/failure.ts';
import { installation } from '../core/host/package-root.ts';
import { isObject } from '../core/json.ts';
import { formatGiven } from '../core/options/definitions.ts';

type JsonType = 'object' | 'array' | 'string' | 'number' | 'boolean' | 'null';

export interface Schema {
  readonly $ref?: string;
  readonly definitions?: Readonly<Record<string, Schema>>;
  readonly anyOf?: readonly Schema[];
  /** Always empty. It stands for `undefined`, which JSON does not have. */
  readonly not?: object;
  readonly type?: JsonType | readonly JsonType[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  /** A list describes a tuple. */
  readonly items?: Schema | readonly Schema[];
}

const published = new Map<string, Schema>();

/** Reads a file of `docs/schema/`. */
export function loadSchema(name: 'results.json' | 'run.json'): Schema {
  const path = join(installation, 'docs/schema', name);
  return published.getOrInsertComputed(
    name,
    () => JSON.parse(readFileSync(path, 'utf8')) as Schema,
  );
}

/** Throws a `UsageError` that names the first field of a file's content that does not match the schema. */
export function assertSchema(content: unknown, schema: Schema, file: string): void {
  const mismatch = findMismatch(content, schema, schema.definitions ?? {});
  if (mismatch === undefined) return;
  const { path, expected, value } = mismatch;
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`));
  const field = steps.length === 0 ? 'the content' : `\`${steps.join('').slice(1)}\``;
  const choices = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(expected);
  const got = value === undefined ? 'nothing' : formatGiven(value);
  throw new UsageError(
    `expected ${field} in ${file} to be ${choices}, got ${got}; the file is damaged, so restore it or repeat the run`,
  );
}

interface Mismatch {
  readonly path: readonly (string | number)[];
  readonly expected: readonly string[];
  readonly value: unknown;
  /** Whether the value should be one of a few constants, as the tag of a union is. */
  readonly isTag?: true;
}

type Definitions = NonNullable<Schema['definitions']>;

const typeNames: Readonly<Record<JsonType, string>> = {
  object: 'an object',
  array: 'an array',
  string: 'a string',
  number: 'a number',
  boolean: 'true or false',
  null: 'null',
};

function findMismatch(value: unknown, schema: Schema, all: Definitions): Mismatch | undefined {
  if (schema.$ref !== undefined) {
    const name = decodeURIComponent(schema.$ref.replace('#/definitions/', ''));
    return findMismatch(value, all[name] as Schema, all);
  }
  if (schema.anyOf !== undefined) return findUnionMismatch(value, schema.anyOf, all);
  if (schema.not !== undefined) return { path: [], expected: [], value };
  const constants = 'const' in schema ? [schema.const] : schema.enum;
  if (constants?.includes(value) === false)
    return { path: [], expected: constants.map(formatGiven), value, isTag: true };
  const types = [schema.type ?? []].flat();
  if (types.length > 0 && !types.some((type) => hasType(value, type)))
    return { path: [], expected: types.map((type) => typeNames[type]), value };

  let first: Mismatch | undefined;
  for (const [step, member, memberSchema] of listMembers(value, schema)) {
    const found = findMismatch(member, memberSchema, all);
    if (found === undefined) continue;
    const mismatch = { ...found, path: [step, ...found.path] };
    // With a wrong tag, the other fields are those of another variant.
    if (found.isTag && found.path.length === 0) return mismatch;
    first ??= mismatch;
  }
  return first;
}

function hasType(value: unknown, type: JsonType): boolean {
  // JSON has null in place of a number that is not finite, such as the mean of no latencies.
  if (value === null) return type === 'null' || type === 'number';
  return (Array.isArray(value) ? 'array' : typeof value) === type;
}

type Member = readonly [step: string | number, value: unknown, schema: Schema];

/** Lists the items or the fields of a value, with the required ones that it lacks. */
function listMembers(value: unknown, schema: Schema): Member[] {
  const { items = {}, properties = {}, required = [], additionalProperties: others } = schema;
  if (Array.isArray(value)) {
    return Array.isArray(items)
      ? items.map((item: Schema, at) => [at, value[at], item])
      : value.map((item, at) => [at, item, items as Schema]);
  }
  if (!isObject(value)) return [];
  const present = Object.keys(value).filter((name) => value[name] !== undefined);
  return [...new Set([...required, ...present])].flatMap((name): Member[] => {
    const own = Object.hasOwn(properties, name) ? properties[name] : others;
    return typeof own === 'object' ? [[name, value[name], own]] : [];
  });
}

/** Blames the variant that the value was meant to be: one whose tag it has, and that it follows furthest. */
function findUnionMismatch(
  value: unknown,
  variants: readonly Schema[],
  all: Definitions,
): Mismatch | undefined {
  const mismatches: Mismatch[] = [];
  for (const variant of variants) {
    const mismatch = findMismatch(value, variant, all);
    if (mismatch === undefined) return undefined;
    mismatches.push(mismatch);
  }
  const rank = ({ path, isTag }: Mismatch): number =>
    isTag && path.length === 1 ? 0.5 : path.length;
  const [best] = mismatches.toSorted((one, other) => rank(other) - rank(one)) as [Mismatch];
  const alike = mismatches.filter(({ path }) => path.join() === best.path.join());
  return { ...best, expected: [...new Set(alike.flatMap(({ expected }) => expected))] };
}
