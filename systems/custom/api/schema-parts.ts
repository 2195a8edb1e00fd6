// Resolves the inheritance of schemas: `$ref`, `allOf` and discriminators.
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import type { Documents } from './documents.ts';
import { toList, toText } from './http-operation.ts';

export class SchemaParts {
  readonly #documents: Documents;
  /** Equal parts must give the same object, or a recursive schema would never meet itself again. */
  readonly #combinations = new Map<Json, Map<Json, JsonObject>>();

  constructor(documents: Documents) {
    this.#documents = documents;
  }

  /** Returns one schema with the keywords of all parts. `heirs` are the schemas that include this one. */
  merge(schema: JsonObject, heirs: readonly JsonObject[] = []): JsonObject {
    const { allOf, $ref, ...own } = schema;
    const target = typeof $ref === 'string' ? this.#documents.find($ref, schema) : null;
    const parts = [target, ...toList(allOf)]
      .filter(isObject)
      .filter((part) => !heirs.includes(part))
      .map((part) => this.merge(part, [...heirs, schema]));
    const heir = this.#findHeir(own, heirs);
    // A subtype is no choice among its siblings.
    const { oneOf: _, anyOf: __, discriminator: ___, ...inherited } = own;
    const rest = heir === undefined ? [own] : [inherited, this.#createTag(own, heir)];
    return [...parts, ...rest].reduce((all, part) => this.#add(all, part), {});
  }

  /** Lists the schemas among which a merged schema chooses, each with what they have in common. */
  listAlternatives(schema: JsonObject): readonly Json[] {
    const { properties, required = [], discriminator } = schema;
    const subtypes = this.#listSubtypes(schema);
    if (properties === undefined && discriminator === undefined) return subtypes;
    const common = { properties: properties ?? {}, required };
    return subtypes.map((each) =>
      this.isNull(each) ? each : { allOf: [common, each, this.#createTag(schema, each)] },
    );
  }

  isNull(schema: Json): boolean {
    const target = this.#documents.follow(schema);
    return isObject(target) && target.type === 'null';
  }

  #listSubtypes(schema: JsonObject): readonly Json[] {
    const listed = toList(schema.oneOf ?? schema.anyOf);
    return listed.length > 0 ? listed : [...new Set(this.#readMapping(schema).values())];
  }

  #findHeir(parent: JsonObject, heirs: readonly JsonObject[]): JsonObject | undefined {
    if (heirs.length === 0) return undefined;
    const subtypes = this.#listSubtypes(parent).map((each) => this.#documents.follow(each));
    if (subtypes.length > 0) return heirs.find((each) => subtypes.includes(each));
    if (parent.discriminator === undefined) return undefined;
    return heirs.find((each) => this.#documents.getName(each) !== undefined);
  }

  /** Returns the subtypes by the values of the discriminator. A mapping has references, or the names of schemas. */
  #readMapping({ discriminator }: JsonObject): Map<string, Json> {
    const mapping = isObject(discriminator) ? discriminator.mapping : undefined;
    if (!isObject(mapping)) return new Map();
    return new Map(
      Object.entries(mapping).map(([value, given]) => {
        const text = toText(given);
        const reference = /[#/]|\.(?:json|ya?ml)$/.test(text)
          ? text
          : `#/components/schemas/${text}`;
        return [value, this.#documents.find(reference, mapping)];
      }),
    );
  }

  /** Returns the schema that gives the discriminator of a parent the value for one subtype. */
  #createTag(parent: JsonObject, subtype: Json): JsonObject {
    const { discriminator } = parent;
    const name = isObject(discriminator) ? discriminator.propertyName : discriminator;
    if (typeof name !== 'string') return {};
    const target = this.#documents.follow(subtype) ?? null;
    const [mapped] =
      [...this.#readMapping(parent)].find(([, each]) => this.#documents.follow(each) === target) ??
      [];
    // Without a mapping, the value is the name of the schema, unless that schema has an `enum`.
    const tag =
      mapped === undefined
        ? { type: 'string', default: this.#documents.getName(target) ?? null }
        : { const: mapped };
    return { required: [name], properties: { [name]: tag } };
  }

  #add(all: JsonObject, part: JsonObject): JsonObject {
    const required = [...toList(all.required), ...toList(part.required)];
    if (!isObject(all.properties) || !isObject(part.properties))
      return { ...all, ...part, required };
    const properties = new Map(Object.entries(all.properties));
    for (const [name, schema = null] of Object.entries(part.properties))
      properties.set(name, this.#combine(properties.get(name) ?? schema, schema));
    return { ...all, ...part, required, properties: Object.fromEntries(properties) };
  }

  #combine(one: Json, other: Json): Json {
    if (one === other) return one;
    return this.#combinations
      .getOrInsertComputed(one, () => new Map())
      .getOrInsertComputed(other, () => ({ allOf: [one, other] }));
  }
}
