import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { etcdNames, irrelevantNames, normalizeName } from './conventions.ts';
import type { FileTotals, RecordContext } from './file-totals.ts';
import { type InputReport, quote } from './input-report.ts';
import { type Field, type Layout, isBlank } from './layout.ts';
import { UnknownField, lacksKey } from './unknown-field.ts';

interface AuditOptions {
  readonly dialect: Layout['dialect'];
  /** The fields that have a role. */
  readonly fields: readonly Field[];
  /** The paths of other fields that are used or ignored. */
  readonly settled: readonly string[];
  /** Called with each new top-level name. Returns true if it has given the field a role. */
  readonly adopt?: (name: string, value: Json | undefined) => boolean;
}

/** Objects that are used as maps have unbounded names. */
const maxUnknownFields = 200;
const maxListedFields = 12;

/** Accounts for every field of every record: it is used, irrelevant, or reported. */
export class FieldAudit {
  private readonly options: AuditOptions;
  private readonly settled: Set<string>;
  /** The paths of objects and arrays that contain used fields. */
  private readonly containers = new Set<string>();
  /** The containers that are used as a whole unless they are objects. */
  private readonly envelopes = new Set<string>();
  private readonly irrelevant = new Set<string>();
  private readonly unknown = new Map<string, UnknownField>();
  /** The settled names of recent records by position, so that most names cost one comparison. */
  private readonly recentNames: string[] = [];

  constructor(options: AuditOptions) {
    this.options = options;
    this.settled = new Set(options.settled);
    for (const { path, segments, isEnvelope = false } of options.fields) {
      (isEnvelope ? this.envelopes : this.settled).add(path);
      const depth = isEnvelope ? segments.length : segments.length - 1;
      for (let end = 1; end <= depth; end++) this.containers.add(segments.slice(0, end).join('.'));
    }
  }

  /** Whether the record has a field that `inspect` must see. This is called for every record. */
  needsInspection(record: JsonObject): boolean {
    const { recentNames } = this;
    let position = 0;
    let isNeeded = false;
    for (const name in record) {
      if (recentNames[position] !== name) {
        if (this.settled.has(name) || this.settleNew(name, record[name]))
          recentNames[position] = name;
        else isNeeded = true;
      }
      position++;
    }
    return isNeeded;
  }

  inspect(record: JsonObject, context: RecordContext): void {
    for (const name in record) this.visit(name, name, record[name], context);
  }

  /** Checks the names inside an etcd request or response, which the etcd model reads itself. */
  inspectEtcd(path: string, value: Json | undefined, context: RecordContext): void {
    if (Array.isArray(value)) {
      for (const element of value as readonly Json[]) this.inspectEtcd(path, element, context);
    } else if (isObject(value)) {
      for (const name in value) {
        const inner = value[name];
        if (this.settled.has(`${path}.${name}`)) continue;
        if (etcdNames.has(name)) this.inspectEtcd(`${path}.${name}`, inner, context);
        // Go writes the zero values of the options that a request does not use.
        else
          this.observe(`${path}.${name}`, inner === 0 || inner === false ? null : inner, context);
      }
    }
  }

  finish(totals: FileTotals, inputReport: InputReport): void {
    if (totals.hasNumberKeys && totals.hasStringKeys) {
      inputReport.notes.add(
        'some keys are numbers and others strings; 1 and "1" are different keys',
      );
    }
    const harmless = [...this.irrelevant];
    const paths = [...this.unknown.keys()];
    for (const [path, field] of this.unknown) {
      if (this.options.dialect !== 'etcd' && field.canBeKey(totals))
        inputReport.proposeKey(path, { ignore: [path] });
      if (this.irrelevant.has(path)) continue;
      const problem = field.assess(totals, this.options.dialect);
      if (problem !== null) inputReport.report(`unknown ${path}`, problem);
      // An object that is sometimes null is listed by its fields.
      else if (!paths.some((other) => other.startsWith(`${path}.`))) harmless.push(path);
    }
    if (harmless.length === 0) return;
    const rest = harmless.length - maxListedFields;
    const listed = harmless.slice(0, maxListedFields).map(quote).join(', ');
    inputReport.notes.add(`fields not used: ${listed}${rest > 0 ? `, and ${rest} more` : ''}`);
  }

  private settleNew(name: string, value: Json | undefined): boolean {
    if (this.unknown.has(name) || this.containers.has(name)) return false;
    if (this.options.adopt?.(name, value) !== true) return false;
    this.settled.add(name);
    return true;
  }

  private visit(path: string, name: string, value: Json | undefined, context: RecordContext): void {
    if (this.settled.has(path)) return;
    if (!isObject(value) && this.envelopes.has(path)) return;
    const isContainer = this.containers.has(path);
    if (!isContainer && !this.unknown.has(path) && irrelevantNames.has(normalizeName(name))) {
      this.irrelevant.add(path);
      // Its name says that it is a diagnostic, but its values may still show that it is the key.
      if (context.isInvocation && lacksKey(context) && typeof value !== 'object')
        this.observe(path, value, context);
      else this.settled.add(path);
    } else if (this.irrelevant.has(path)) {
      this.observe(path, value, context);
    } else if (isContainer ? typeof value === 'object' && value !== null : this.hasFields(value)) {
      const object = value as JsonObject;
      for (const inner in object) this.visit(`${path}.${inner}`, inner, object[inner], context);
    } else {
      this.observe(path, value, context);
    }
  }

  private hasFields(value: Json | undefined): boolean {
    return isObject(value) && !isBlank(value) && this.unknown.size < maxUnknownFields;
  }

  private observe(path: string, value: Json | undefined, context: RecordContext): void {
    let field = this.unknown.get(path);
    if (field === undefined) this.unknown.set(path, (field = new UnknownField(path)));
    if (value !== undefined && !isBlank(value)) field.observe(value, context);
  }
}
