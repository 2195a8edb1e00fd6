// Converts the JSON schemas of OpenAPI 2, 3.0 and 3.1 to shapes. The service, and not its schema, decides
// which requests are valid, so constraints such as `pattern` and `not` are left to learning.
import type { Field, Leaf, Shape } from '../../../core/api/description.ts';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';

/** Values that no pool has. Times lie far ahead, so that nothing expires. */
const formatted: Readonly<Record<string, readonly Json[]>> = {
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

/** The converter of one description, whose references have been replaced with their targets. */
export class SchemaShapes {
  readonly #shapes = new Map<JsonObject, Shape>();
  /** The shapes that consist of addresses for which the description has no example. */
  readonly #invented = new Set<Shape>();

  toField(name: string, schema: Json | undefined, isRequired: boolean): Field {
    const shape = this.toShape(schema);
    if (isRequired) return { name, shape, presence: 'required' };
    return { name, shape, presence: this.#invented.has(shape) ? 'never' : 'optional' };
  }

  toShape(schema: Json | undefined): Shape {
    if (!isObject(schema)) return anyValue;
    const known = this.#shapes.get(schema);
    if (known !== undefined) return known;
    // A schema may contain itself, and then finds this choice, which gets its option later.
    const options: Shape[] = [];
    this.#shapes.set(schema, { kind: 'choice', options });
    const shape = this.#convert(mergeParts(schema));
    options.push(shape);
    this.#shapes.set(schema, shape);
    return shape;
  }

  /** Records that a shape is invented if all of its parts are. */
  #inherit(shape: Shape, parts: readonly Shape[]): Shape {
    if (parts.every((part) => this.#invented.has(part))) this.#invented.add(shape);
    return shape;
  }

  #convert(schema: JsonObject): Shape {
    const values = schema.const === undefined ? toList(schema.enum) : [schema.const];
    if (values.length > 0) return { kind: 'constant', values };
    const alternatives = toList(schema.oneOf ?? schema.anyOf);
    if (alternatives.length > 0) return this.#convertChoice(schema, alternatives);
    const type = toList(schema.type).find((each) => each !== 'null') ?? schema.type;
    if (type === 'null') return { kind: 'constant', values: [null] };
    if (type === 'array' || schema.items !== undefined) {
      const minItems = Math.min(toNumber(schema.minItems) ?? 0, 8);
      const item = this.toShape(schema.items);
      return this.#inherit({ kind: 'list', item, minItems }, [item]);
    }
    if (type === 'object' || (schema.properties ?? schema.additionalProperties) !== undefined)
      return this.#convertRecord(schema);
    const addresses = reservedAddresses.get(toFormat(schema));
    if (addresses !== undefined && listExamples(schema).length === 0) {
      const shape = { ...text, examples: addresses };
      this.#invented.add(shape);
      return shape;
    }
    return type === undefined ? anyValue : toLeaf(schema, type);
  }

  #convertChoice(schema: JsonObject, alternatives: readonly Json[]): Shape {
    const { oneOf: _, anyOf: __, ...common } = schema;
    const options = alternatives
      .filter((each) => !isObject(each) || each.type !== 'null')
      .map((each) => (common.properties === undefined ? each : { allOf: [common, each] }))
      .map((each) => this.toShape(each));
    if (options.length === 0) return { kind: 'constant', values: [null] };
    return this.#inherit({ kind: 'choice', options }, options);
  }

  #convertRecord({ properties, required, additionalProperties }: JsonObject): Shape {
    const declared = Object.entries(isObject(properties) ? properties : {});
    if (declared.length === 0 && properties === undefined && additionalProperties !== false) {
      // Most stores of free-form documents need an ID.
      const names = isObject(additionalProperties) ? ['a', 'b'] : ['id', 'a', 'b'];
      const fields = names.map((each) => this.toField(each, additionalProperties, false));
      return { kind: 'record', fields };
    }
    const fields = declared
      .filter(([, part]) => !isObject(part) || part.readOnly !== true)
      .map(([each, part]) => this.toField(each, part, toList(required).includes(each)));
    return { kind: 'record', fields };
  }
}

/** Replaces `allOf` with one schema that has the properties of all parts. */
function mergeParts(schema: JsonObject, outer: readonly JsonObject[] = []): JsonObject {
  const { allOf, ...own } = schema;
  const parts = toList(allOf)
    .filter(isObject)
    .filter((part) => !outer.includes(part))
    .map((part) => mergeParts(part, [...outer, schema]));
  return [...parts, own].reduce((all: JsonObject, part) => {
    const properties = [all.properties, part.properties].filter(isObject);
    return {
      ...all,
      ...part,
      required: [...toList(all.required), ...toList(part.required)],
      ...(properties.length === 2 && { properties: { ...properties[0], ...properties[1] } }),
    };
  }, {});
}

function toLeaf(schema: JsonObject, type: Json): Leaf {
  const format = toFormat(schema);
  const examples = [...(formatted[format] ?? []), ...listExamples(schema)];
  if (type === 'boolean') return { kind: 'leaf', type };
  const limits = { min: toNumber(schema.minimum), max: toNumber(schema.maximum) };
  if (type === 'integer' || type === 'number') return { kind: 'leaf', type, examples, ...limits };
  // Protocol Buffers write a 64-bit integer as a string.
  if (/^u?int\d+$/.test(format)) return { kind: 'leaf', type: 'integer', encoding: 'decimal' };
  if (format === 'byte' || schema.contentEncoding === 'base64')
    return { ...text, encoding: 'base64' };
  return { ...text, examples, min: toNumber(schema.minLength), max: toNumber(schema.maxLength) };
}

function listExamples({ example, examples }: JsonObject): Json[] {
  return [example, ...toList(examples)].filter(
    (each) => typeof each === 'string' || typeof each === 'number',
  );
}

function toFormat({ format }: JsonObject): string {
  return typeof format === 'string' ? format : '';
}

function toNumber(value: Json | undefined): number | undefined {
  return typeof value === 'number' ? value : undefined;
}

export function toList(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? (value as readonly Json[]) : [];
}
