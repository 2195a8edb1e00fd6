// Adds to a JSON Schema whatever a TypeScript type has and the schema lacks.
//
// A schema is not generated from its type alone, because it must also accept what every earlier release
// wrote, which today's type no longer describes. It only ever grows: a new field is optional, and a list
// of values gains the new ones. What is already there, such as a description or a range, stays.
import ts from 'typescript';

/** The keywords that dtest's schemas use for structure. */
export interface Schema {
  $ref?: string;
  $defs?: Record<string, Schema>;
  description?: string;
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  items?: Schema;
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
}

type JsonType = 'null' | 'boolean' | 'number' | 'string' | 'array' | 'object';

/** These types hold any JSON value, so a schema can say nothing about their contents. */
const openTypes = new Set(['Json', 'JsonObject']);

/** Changes `root` in place. Throws if the type has a value that the schema rejects and that no addition can fix. */
export function completeSchema(root: Schema, type: ts.Type, checker: ts.TypeChecker): void {
  new Completion(root, checker).complete(root, type, '');
}

class Completion {
  readonly #root: Schema;
  readonly #checker: ts.TypeChecker;
  /** A recursive type meets a definition again. */
  readonly #completed = new Map<Schema, Set<ts.Type>>();

  constructor(root: Schema, checker: ts.TypeChecker) {
    this.#root = root;
    this.#checker = checker;
  }

  complete(reference: Schema, type: ts.Type, path: string): void {
    const schema = this.#resolve(reference);
    const completed = this.#completed.get(schema) ?? new Set<ts.Type>();
    if (completed.has(type) || this.#isOpen(type)) return;
    this.#completed.set(schema, completed.add(type));
    for (const member of listMembers(type)) {
      const branch = this.#chooseBranch(schema, member);
      if (branch === undefined) {
        throw new Error(
          `expected the schema to allow ${this.#checker.typeToString(member)} at ${path}; add that to it by hand`,
        );
      }
      this.#completeBranch(branch, member, path);
    }
  }

  #completeBranch(schema: Schema, type: ts.Type, path: string): void {
    const value = this.#getLiteral(type);
    if (value !== undefined && schema.enum?.includes(value) === false) schema.enum.push(value);
    // A schema without a type allows anything, and so does an object that says so and names no field.
    const isOpen = schema.additionalProperties === true && schema.properties === undefined;
    if (schema.type === undefined || isOpen) return;
    const jsonType = this.#getJsonType(type);
    if (jsonType === 'object') this.#completeObject(schema, type, path);
    if (jsonType !== 'array') return;
    const item = type.getNumberIndexType() as ts.Type;
    this.complete((schema.items ??= this.#create(item)), item, `${path}[]`);
  }

  #completeObject(schema: Schema, type: ts.Type, path: string): void {
    const entry = type.getStringIndexType();
    if (entry !== undefined) schema.additionalProperties ??= this.#create(entry);
    const others = typeof schema.additionalProperties === 'object' && schema.additionalProperties;
    if (entry !== undefined && others !== false) this.complete(others, entry, `${path}.*`);
    for (const field of type.getProperties()) {
      const fieldType = this.#checker.getTypeOfSymbol(field);
      if (listMembers(fieldType).length === 0) continue;
      const known = schema.properties?.[field.name] ?? others;
      const own = known === false ? this.#addField(schema, field) : known;
      this.complete(own, fieldType, `${path}.${field.name}`);
    }
  }

  #addField(schema: Schema, field: ts.Symbol): Schema {
    const comment = ts.displayPartsToString(field.getDocumentationComment(this.#checker));
    const added = {
      ...this.#create(this.#checker.getTypeOfSymbol(field)),
      ...(comment !== '' && { description: comment.replaceAll(/\s+/gu, ' ') }),
    };
    schema.properties = { ...schema.properties, [field.name]: added };
    return added;
  }

  /** Creates a schema without fields. It lists no values, because a later release may add some. */
  #create(type: ts.Type): Schema {
    if (this.#isOpen(type)) return {};
    const types = [...new Set(listMembers(type).map((member) => this.#getJsonType(member)))];
    const [first] = types;
    if (types.length === 1 && first !== undefined) return { type: first };
    return { anyOf: types.map((each) => ({ type: each })) };
  }

  /** Among the branches for objects, the one with the most fields of the type is meant. */
  #chooseBranch(schema: Schema, type: ts.Type): Schema | undefined {
    const branches = (schema.anyOf ?? schema.oneOf ?? [schema]).map((each) => this.#resolve(each));
    const countShared = ({ properties = {} }: Schema): number =>
      type.getProperties().filter(({ name }) => name in properties).length;
    return branches
      .filter((branch) => this.#allows(branch, type))
      .sort((one, other) => countShared(other) - countShared(one))[0];
  }

  #allows(schema: Schema, type: ts.Type): boolean {
    const value = this.#getLiteral(type);
    if ('const' in schema) return value === schema.const;
    // The type of an exit code is wider than its values.
    if (schema.enum !== undefined)
      return value !== undefined || this.#getJsonType(type) === 'number';
    const types = [schema.type ?? []].flat().map((each) => (each === 'integer' ? 'number' : each));
    return types.length === 0 || types.includes(this.#getJsonType(type));
  }

  #resolve(schema: Schema): Schema {
    if (schema.$ref === undefined) return schema;
    let target: unknown = this.#root;
    for (const name of schema.$ref.split('/').slice(1))
      target = (target as Record<string, unknown>)[name];
    return this.#resolve(target as Schema);
  }

  #isOpen(type: ts.Type): boolean {
    if ((type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0) return true;
    const [first, ...others] = this.#checker.typeToString(type).split(' | ');
    return openTypes.has(first ?? '') && others.every((name) => name === 'undefined');
  }

  #getLiteral(type: ts.Type): unknown {
    if (type.isStringLiteral() || type.isNumberLiteral()) return type.value;
    if ((type.flags & ts.TypeFlags.Null) !== 0) return null;
    return (type.flags & ts.TypeFlags.BooleanLiteral) === 0
      ? undefined
      : this.#checker.typeToString(type) === 'true';
  }

  #getJsonType(type: ts.Type): JsonType {
    const has = (flags: ts.TypeFlags): boolean => (type.flags & flags) !== 0;
    if (has(ts.TypeFlags.Null)) return 'null';
    if (has(ts.TypeFlags.BooleanLike)) return 'boolean';
    if (has(ts.TypeFlags.NumberLike | ts.TypeFlags.BigIntLike)) return 'number';
    if (has(ts.TypeFlags.StringLike)) return 'string';
    return this.#checker.isArrayLikeType(type) ? 'array' : 'object';
  }
}

/** JSON has no `undefined`: such a field is absent. */
function listMembers(type: ts.Type): readonly ts.Type[] {
  const members = type.isUnion() ? type.types : [type];
  return members.filter(
    ({ flags }) => (flags & (ts.TypeFlags.Undefined | ts.TypeFlags.Never)) === 0,
  );
}
