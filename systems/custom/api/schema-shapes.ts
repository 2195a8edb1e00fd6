// Converts the JSON schemas of OpenAPI 2, 3.0 and 3.1 to shapes. The service, and not its schema, decides
// which requests are valid, so constraints such as `pattern` and `not` are left to learning.
import type { Field, Leaf, Shape } from '../../../core/api/description.ts';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { listQuoted } from '../../../core/api/quoted.ts';
import type { Documents } from './documents.ts';
import { toList } from './http-operation.ts';
import { SchemaParts } from './schema-parts.ts';

/** Values that no pool has. Times lie far ahead, so that nothing expires. */
export const formatted: Readonly<Record<string, readonly Json[]>> = {
  'date-time': ['2100-01-01T00:00:00Z', '2100-06-01T12:30:00Z'],
  date: ['2100-01-01', '2100-06-01'],
  uuid: ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002'],
};

const hosts = ['a', 'b', 'c', 'd'].map((label) => `${label}.example.invalid`);
const urls = hosts.map((host) => `https://${host}/`);
const emails = hosts.map((host) => `user@${host}`);
/** By format, addresses that are reserved, and so belong to nobody (RFC 2606, 5737 and 3849). */
const reservedAddresses = new Map<string, readonly Json[]>([
  ...['uri', 'iri', 'url', 'uri-reference', 'iri-reference'].map((each) => [each, urls] as const),
  ...['hostname', 'idn-hostname'].map((each) => [each, hosts] as const),
  ...['email', 'idn-email'].map((each) => [each, emails] as const),
  ['ipv4', ['192.0.2.1', '192.0.2.2']],
  ['ipv6', ['2001:db8::1', '2001:db8::2']],
]);

const text: Leaf = { kind: 'leaf', type: 'string' };
const anyValue: Shape = { kind: 'choice', options: [text, { kind: 'leaf', type: 'integer' }] };

/** A longer list would make every request huge. */
const maxRequiredItems = 100;

/** The converter of one description. */
export class SchemaShapes {
  readonly #documents: Documents;
  readonly #parts: SchemaParts;
  readonly #shapes = new Map<JsonObject, Shape>();
  /** The shapes that consist of addresses for which the description has no example. */
  readonly #invented = new Set<Shape>();

  constructor(documents: Documents) {
    this.#documents = documents;
    this.#parts = new SchemaParts(documents);
  }

  toField(name: string, shape: Shape, isRequired: boolean): Field {
    if (isRequired) return { name, shape, presence: 'required' };
    return { name, shape, presence: this.#invented.has(shape) ? 'never' : 'optional' };
  }

  /** `examples` are those of the parameter or the body that has the schema. Throws at a flaw. */
  toShape(schema: Json | undefined, examples: readonly Json[]): Shape {
    try {
      return this.#addExamples(this.#getShape(schema), examples);
    } catch (error) {
      // A finished shape may contain one that the flaw has left without its option.
      this.#shapes.clear();
      throw error;
    }
  }

  /** The same for a whole JSON body, which is nearly always an object if nothing describes it. */
  toDocumentShape(schema: Json | undefined, examples: readonly Json[]): Shape {
    const shape = this.toShape(schema, examples);
    return shape === anyValue ? this.toShape({ type: 'object' }, []) : shape;
  }

  #getShape(given: Json | undefined): Shape {
    const isAlias = isObject(given) && Object.keys(given).join() === '$ref';
    const schema = isAlias ? this.#documents.follow(given) : given;
    if (!isObject(schema)) return anyValue;
    const known = this.#shapes.get(schema);
    if (known !== undefined) return known;
    // A schema may contain itself, and then finds this choice, which gets its option later.
    const options: Shape[] = [];
    this.#shapes.set(schema, { kind: 'choice', options });
    const merged = this.#parts.merge(schema);
    const examples = [merged.example, ...toList(merged.examples), merged.default];
    const shape = this.#addExamples(this.#convert(merged), examples);
    options.push(shape);
    this.#shapes.set(schema, shape);
    return shape;
  }

  #addExamples(shape: Shape, given: readonly (Json | undefined)[]): Shape {
    const examples = given.filter((each) => each !== undefined && each !== null);
    if (examples.length === 0 || shape.kind === 'constant') return shape;
    const isInvented = this.#invented.has(shape);
    if (shape.kind !== 'leaf')
      return isInvented
        ? { kind: 'constant', values: examples }
        : { kind: 'choice', options: [shape], examples };
    if (shape.type === 'boolean') return shape;
    const own = isInvented ? [] : (shape.examples ?? []);
    const scalars = examples.filter((each) => typeof each !== 'object');
    return scalars.length === 0
      ? shape
      : { ...shape, examples: [...new Set([...scalars, ...own])] };
  }

  /** Records that a shape is invented if all of its parts are. */
  #inherit(shape: Shape, parts: readonly Shape[]): Shape {
    if (parts.every((part) => this.#invented.has(part))) this.#invented.add(shape);
    return shape;
  }

  #convert(schema: JsonObject): Shape {
    const values = schema.const === undefined ? toList(schema.enum) : [schema.const];
    if (values.length > 0) return { kind: 'constant', values };
    const isNullable = schema.nullable === true || toList(schema.type).includes('null');
    const alternatives = this.#parts.listAlternatives(schema);
    if (alternatives.length > 0) return this.#convertChoice(alternatives, isNullable);
    const type = toList(schema.type).find((each) => each !== 'null') ?? schema.type;
    if (type === 'null') return { kind: 'constant', values: [null] };
    if (type === 'array' || (schema.items ?? schema.prefixItems) !== undefined)
      return this.#convertList(schema);
    if (type === 'object' || (schema.properties ?? schema.additionalProperties) !== undefined) {
      const record = this.#convertRecord(schema);
      return isNullable ? { kind: 'choice', options: [record], isNullable } : record;
    }
    const addresses = reservedAddresses.get(toFormat(schema));
    if (addresses === undefined) return type === undefined ? anyValue : toLeaf(schema, type);
    const shape = { ...text, examples: addresses };
    this.#invented.add(shape);
    return shape;
  }

  #convertChoice(alternatives: readonly Json[], isDeclaredNullable: boolean): Shape {
    const options = alternatives
      .filter((each) => !this.#parts.isNull(each))
      .map((each) => this.#getShape(each));
    if (options.length === 0) return { kind: 'constant', values: [null] };
    const isNullable = isDeclaredNullable || options.length < alternatives.length;
    return this.#inherit({ kind: 'choice', options, isNullable }, options);
  }

  #convertList({ items, prefixItems = items, minItems, maxItems }: JsonObject): Shape {
    const leading = toList(prefixItems).map((each) => this.#getShape(each));
    const item = this.#getShape(items);
    const isTuple = leading.length > 0 && !isObject(items);
    const shape: Shape = {
      kind: 'list',
      item,
      leading,
      minItems: Math.min(Math.max(toNumber(minItems) ?? 0, leading.length), maxRequiredItems),
      maxItems: toNumber(maxItems) ?? (isTuple ? leading.length : undefined),
    };
    return this.#inherit(shape, [item]);
  }

  #convertRecord({ properties, required, additionalProperties }: JsonObject): Shape {
    const declared = this.#documents.follow(properties);
    if (declared === undefined && additionalProperties !== false) {
      // Most stores of free-form documents need an ID.
      const names = isObject(additionalProperties) ? ['a', 'b'] : ['id', 'a', 'b'];
      const shape = this.#getShape(additionalProperties);
      return { kind: 'record', fields: names.map((each) => this.toField(each, shape, false)) };
    }
    const fields = Object.entries(isObject(declared) ? declared : {})
      .filter(([, part]) => !isObject(part) || this.#parts.merge(part).readOnly !== true)
      .map(([each, part]) =>
        this.toField(each, this.#getShape(part), toList(required).includes(each)),
      );
    return { kind: 'record', fields };
  }
}

function toLeaf(schema: JsonObject, type: Json): Leaf {
  const format = toFormat(schema);
  if (type === 'boolean') return { kind: 'leaf', type };
  if (type === 'integer' || type === 'number')
    return { kind: 'leaf', type, ...findBounds(schema, type) };
  // Protocol Buffers write a 64-bit integer as a string.
  if (/^u?int\d+$/.test(format)) return { kind: 'leaf', type: 'integer', encoding: 'decimal' };
  if (format === 'byte' || schema.contentEncoding === 'base64')
    return { ...text, encoding: 'base64' };
  const examples = formatted[format] ?? listQuotedIn(schema);
  return { ...text, examples, min: toNumber(schema.minLength), max: toNumber(schema.maxLength) };
}

/** Many descriptions give their examples only in prose. */
export function listQuotedIn({ description }: JsonObject): string[] {
  return typeof description === 'string' ? listQuoted(description) : [];
}

/** An exclusive bound is a number from OpenAPI 3.1 on, and before that a switch of the inclusive one. */
function findBounds(
  { minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf }: JsonObject,
  type: 'integer' | 'number',
): Pick<Leaf, 'min' | 'max' | 'step'> {
  const above = toNumber(exclusiveMinimum === true ? minimum : exclusiveMinimum) ?? -Infinity;
  const below = toNumber(exclusiveMaximum === true ? maximum : exclusiveMaximum) ?? Infinity;
  const min = Math.max(toNumber(minimum) ?? -Infinity, above);
  const max = Math.min(toNumber(maximum) ?? Infinity, below);
  const step = toNumber(multipleOf) ?? (type === 'integer' ? 1 : undefined);
  const margin = Math.min(step ?? 1, max - min) / 8;
  return { min: Math.max(min, above + margin), max: Math.min(max, below - margin), step };
}

function toFormat({ format }: JsonObject): string {
  return typeof format === 'string' ? format : '';
}

function toNumber(value: Json | undefined): number | undefined {
  return typeof value === 'number' ? value : undefined;
}
