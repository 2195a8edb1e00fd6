import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { normalizeName, parseEventType, standardNames } from './conventions.ts';
import { type Field, compileGetter, readPath } from './layout.ts';
import { type Mapping, type Role, roles } from './mapping.ts';
import { type Side, expandField } from './shorthand.ts';

interface NamedField {
  readonly field: Field;
  /** The last segment, normalized. */
  readonly name: string;
}

interface SampleFields {
  readonly sample: readonly JsonObject[];
  readonly fields: readonly NamedField[];
}

/** Assigns the fields of some sample records to roles, starting with the user's mapping. */
export class FieldFinder {
  readonly fields: Record<Role, readonly Field[]>;
  /** Replaced when shorthand in the records is expanded. */
  sample: readonly JsonObject[];
  private readonly mapping: Mapping;
  private readonly taken: Set<string>;
  private readonly fieldCache = new Map<string | undefined, SampleFields>();
  /** Whether each record of the sample is an invocation. */
  private invocations: readonly boolean[] | undefined;

  constructor(sample: readonly JsonObject[], mapping: Mapping) {
    this.sample = sample;
    this.mapping = mapping;
    const entries = roles.map((role) => {
      const paths = [mapping.fields?.[role] ?? []].flat();
      const fields = paths.map((path) => this.createField(this.splitPath(path), 'given'));
      return [role, fields.map((field) => markData(role, field))] as const;
    });
    this.fields = Object.fromEntries(entries) as Record<Role, Field[]>;
    const given = entries.flatMap(([, fields]) => fields.map(({ path }) => path));
    this.taken = new Set([...given, ...(mapping.ignore ?? [])]);
  }

  has(role: Role): boolean {
    return this.fields[role].length > 0;
  }

  isGiven(role: Role): boolean {
    return this.fields[role][0]?.source === 'given';
  }

  /** The unassigned fields at the top level, or in the object `parent`. */
  list(parent?: string): readonly Field[] {
    return this.listFields(parent)
      .map(({ field }) => field)
      .filter(({ path }) => !this.taken.has(path));
  }

  /** The unassigned fields that have one of the names, in the order of the names. */
  find(names: readonly string[], parent?: string): readonly Field[] {
    return this.listFields(parent)
      .filter(({ field, name }) => !this.taken.has(field.path) && names.includes(name))
      .sort((one, other) => names.indexOf(one.name) - names.indexOf(other.name))
      .map(({ field }) => field);
  }

  /** The distinct translated values of some fields in the sample, without missing ones and nulls. */
  collect(fields: Field | readonly Field[], records = this.sample): readonly Json[] {
    const values = new Set(records.map(compileGetter('path' in fields ? [fields] : fields)));
    return [...values].filter((value) => value !== undefined && value !== null);
  }

  /** The invocations or the completions of the sample. */
  select(side: Side): readonly JsonObject[] {
    return this.sample.filter(this.createSideTest(side));
  }

  /** Expands the shorthand in one field of the invocations or the completions. */
  expand(name: string, side: Side): void {
    const isOnSide = this.createSideTest(side);
    this.sample = this.sample.map((each, index) =>
      isOnSide(each, index) ? expandField(each, name, side) : each,
    );
  }

  /** Adds a field to a role, unless the user has mapped that role. */
  assign(role: Role, field: Field | undefined): void {
    if (field === undefined || this.isGiven(role)) return;
    const isStandard = field.path === standardNames[role];
    this.add(role, isStandard ? { ...field, source: 'standard' } : field);
  }

  add(role: Role, field: Field): void {
    this.fields[role] = [...this.fields[role], markData(role, field)];
    this.taken.add(field.path);
  }

  /** Gives an empty role its standard field, which may first appear after the sample. */
  assignStandard(role: Role): void {
    const name = standardNames[role];
    if (name === undefined || this.has(role) || this.taken.has(name)) return;
    this.assign(role, this.createField([name], 'standard'));
  }

  createField(segments: readonly string[], source: Field['source']): Field {
    const path = segments.join('.');
    const { values = {} } = this.mapping;
    return {
      path,
      segments,
      source,
      values: Object.hasOwn(values, path) ? values[path] : undefined,
    };
  }

  private createSideTest(side: Side): (record: JsonObject, index: number) => boolean {
    if (!this.has('type')) return () => true;
    const getType = compileGetter(this.fields.type);
    this.invocations ??= this.sample.map((record) => parseEventType(getType(record)) === 'invoke');
    return (_, index) => this.invocations?.[index] === (side === 'request');
  }

  /** Inference asks for the same fields dozens of times. */
  private listFields(parent: string | undefined): readonly NamedField[] {
    const cached = this.fieldCache.get(parent);
    if (cached?.sample === this.sample) return cached.fields;
    const found = new Set<string>();
    for (const record of this.sample) {
      const object = parent === undefined ? record : record[parent];
      if (isObject(object)) for (const name in object) found.add(name);
    }
    const fields = [...found].map((name) => ({
      field: this.createField(parent === undefined ? [name] : [parent, name], 'guessed'),
      name: normalizeName(name),
    }));
    this.fieldCache.set(parent, { sample: this.sample, fields });
    return fields;
  }

  /** A name that contains dots, as a column title may, takes precedence over a nested field. */
  private splitPath(path: string): readonly string[] {
    const isName = this.sample.some((record) => readPath(record, [path]) !== undefined);
    return isName ? [path] : path.split('.');
  }
}

/** The values of these roles are words, whose letter case has no meaning. */
const wordRoles: ReadonlySet<Role> = new Set(['type', 'operation', 'outcome', 'error']);

function markData(role: Role, field: Field): Field {
  return field.values === undefined || wordRoles.has(role) ? field : { ...field, isData: true };
}
