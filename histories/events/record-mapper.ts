import type { JsonObject } from '../../core/json.ts';
import { BadInput } from '../bad-input.ts';
import type { ReadOptions } from './read-options.ts';
import type { MappingFunction } from '../mapping/mapping-function.ts';
import { outcomes } from '../mapping/conventions.ts';
import { quote } from '../mapping/input-report.ts';
import { type Field, type Layout, isBlank } from '../mapping/layout.ts';
import { type Mapping, type Role, roles, splitScope } from '../mapping/mapping.ts';
import { type MappedSample, describeOmittedResults } from '../mapping/omitted-results.ts';
import { type HistoryRecord, sampleRecords } from '../record.ts';
import { timeUnits } from '../mapping/times.ts';

const commonNames = ['process', 'op', 'key', 'input', 'output', 'node', 'final', 'timeUnit'];
const namesByShape = {
  operations: new Set([...commonNames, 'outcome', 'start', 'end', 'duration', 'durationUnit']),
  events: new Set([...commonNames, 'type', 'id', 'time', 'index']),
};

/** Applies a mapping function to the records of one file, and validates what it returns. */
export class RecordMapper {
  private readonly map: MappingFunction;
  private readonly options: ReadOptions;
  private shape: Layout['shape'] | undefined;
  private units: Mapping = {};
  private count = 0;
  private skipped = 0;
  /** The returned properties that had a value at least once, and the first line of all others. */
  private readonly defined = new Set<string>();
  private readonly undefinedSince = new Map<string, number>();
  private readonly presentFields = new Set<string>();
  private readonly usedFields = new Set<string | symbol>();
  private readonly successes: MappedSample[] = [];

  constructor(map: MappingFunction, options: ReadOptions) {
    this.map = map;
    this.options = options;
  }

  /** The layout of the mapped records. Call it after the first of them have been read. */
  createLayout(): Layout {
    const { shape = 'operations', defined, units } = this;
    const given = this.options.mapping?.values ?? {};
    const scoped = Object.entries(given).flatMap(([name, values]): Field[] => {
      const [path, op] = splitScope(name);
      if (op === undefined) return [];
      return [{ path, segments: [path], source: 'given', values, isData: true, op }];
    });
    const listFields = (role: Role): readonly Field[] => {
      const path = role === 'operation' ? 'op' : role;
      const isOptional = role === 'id' || role === 'duration';
      const isUsed = isOptional ? defined.has(path) : namesByShape[shape].has(path);
      if (!isUsed && role !== 'outcome') return [];
      const values = role === 'outcome' ? { ...identicalOutcomes, ...given.outcome } : undefined;
      return [{ path, segments: [path], source: 'given', values }];
    };
    const { timeUnit = units.timeUnit, durationUnit = units.durationUnit } =
      this.options.mapping ?? {};
    return {
      shape,
      dialect: 'function',
      fields: Object.fromEntries(roles.map((role) => [role, listFields(role)])) as Layout['fields'],
      scoped,
      mapping: { timeUnit, durationUnit },
    };
  }

  /** Reports what the function left out. */
  finish(): void {
    const { onNote, onUnrecognized } = this.options;
    const unused = [...this.presentFields.difference(this.usedFields)].map(quote);
    if (unused.length > 0) onNote?.(`fields that the mapping does not use: ${unused.join(', ')}`);
    for (const note of describeOmittedResults(this.successes)) onNote?.(note);
    if (this.skipped > 0) onNote?.(`the mapping skipped ${this.skipped} of ${this.count} records`);
    for (const [field, line] of this.undefinedSince) {
      if (this.defined.has(field) || field === 'node' || field === 'final') continue;
      const problem = `the mapping's ${field} is undefined for every record, so it may read a misspelled field`;
      onUnrecognized?.({ field, line, problem });
    }
  }

  mapBatch(batch: readonly HistoryRecord[]): readonly HistoryRecord[] {
    const mapped: HistoryRecord[] = [];
    for (const record of batch) {
      const result = this.call(record);
      for (const each of Array.isArray(result) ? (result as readonly unknown[]) : [result]) {
        if (each === null || (each as { readonly op?: unknown } | undefined)?.op === null)
          this.skipped++;
        else mapped.push(this.convert(each, record));
      }
    }
    return mapped;
  }

  private call({ fields, where, text }: HistoryRecord): unknown {
    const record = this.count++ < sampleRecords ? this.trackUse(fields) : fields;
    try {
      return this.map(record, { line: where.line, text });
    } catch (cause) {
      const expected = `a record that the mapping accepts (it threw ${String(cause)})`;
      throw new BadInput(where, expected, text, { cause });
    }
  }

  private trackUse(fields: JsonObject): JsonObject {
    for (const name in fields) if (!isBlank(fields[name])) this.presentFields.add(name);
    return new Proxy(fields, {
      get: (target, name) => {
        this.usedFields.add(name);
        return Reflect.get(target, name) as unknown;
      },
    });
  }

  /** Copies a result, so that all records have the same properties, which is faster to read. */
  private convert(result: unknown, record: HistoryRecord): HistoryRecord {
    const { where, text } = record;
    const problem = this.validate(result, where.line);
    if (problem !== null) {
      throw new BadInput(where, `the mapping to return ${problem[0]}`, describeResult(problem[1]));
    }
    const given = result as JsonObject;
    const { process, op, key, input, output, node, final, type } = given;
    if (this.count <= sampleRecords && (type ?? given.outcome) === 'ok')
      this.successes.push({ fields: record.fields, mapped: given });
    if (type === undefined) {
      const { outcome, start, end, duration } = given;
      const fields = {
        process,
        op,
        key,
        input,
        output,
        node,
        final,
        outcome,
        start,
        end,
        duration,
      };
      return { fields, where, text };
    }
    const isInvocation = type === 'invoke';
    const fields = {
      process,
      op,
      key,
      input,
      output,
      node,
      final,
      type: isInvocation ? type : 'return',
      outcome: isInvocation ? undefined : type,
      id: given.id,
      time: given.time,
      index: given.index,
    };
    return { fields, where, text };
  }

  /** Returns what was expected and what was received, or null if the result is valid. */
  private validate(result: unknown, line: number): readonly [string, unknown] | null {
    if (typeof result !== 'object' || result === null || result instanceof Promise) {
      return ['an operation, an event, or null to skip the record', result];
    }
    const given = result as Readonly<Record<string, unknown>>;
    const shape = 'type' in given ? 'events' : 'operations';
    if (this.shape === undefined) {
      const { timeUnit, durationUnit } = given;
      const wrong = [timeUnit, durationUnit].find(
        (unit) => unit !== undefined && !Object.hasOwn(timeUnits, unit as string),
      );
      if (wrong !== undefined) return ['a unit, one of s, ms, us and ns', wrong];
      this.units = { timeUnit, durationUnit } as Mapping;
      this.shape = shape;
    }
    if (shape !== this.shape) return [`only ${this.shape}, as for the first record`, result];
    for (const name in given) {
      const value = given[name];
      if (!this.defined.has(name)) {
        const names = namesByShape[shape];
        if (!names.has(name)) return [`only the properties ${[...names].join(', ')}`, name];
        if (value !== undefined) this.defined.add(name);
        else if (!this.undefinedSince.has(name)) this.undefinedSince.set(name, line);
      }
      if (!isJson(value)) return [`JSON data as the ${name}`, value];
    }
    if (given.timeUnit !== this.units.timeUnit || given.durationUnit !== this.units.durationUnit) {
      return ['the same units for all records', result];
    }
    const { type, outcome = type, op } = given;
    if (type !== 'invoke' && !mappedOutcomes.includes(outcome)) {
      const expected = shape === 'events' ? 'a type, one of invoke,' : 'an outcome, one of';
      return [`${expected} ${outcomes.join(', ')}`, outcome];
    }
    const isTransaction = op === 'txn' && outcome === 'ok' && this.options.hasCustomModel !== true;
    if (isTransaction && !Array.isArray(given.output))
      return ['the steps of a txn as its output, even if it only writes', given.output];
    const mayOmitName = op === undefined && shape === 'events' && type !== 'invoke';
    return typeof op === 'string' || mayOmitName ? null : ['the name of an operation as op', op];
  }
}

const mappedOutcomes: readonly unknown[] = [...outcomes, 'assumed-fail'];
const identicalOutcomes = Object.fromEntries(outcomes.map((outcome) => [outcome, outcome]));

/** `NaN`, a `Date` or a `Map` would be compared as something else. */
function isJson(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object') {
    return typeof value === 'string' || typeof value === 'boolean' || value === undefined;
  }
  if (value === null) return true;
  if (Array.isArray(value)) return value.every((each) => each !== undefined && isJson(each));
  const prototype: unknown = Object.getPrototypeOf(value);
  return (
    (prototype === Object.prototype || prototype === null) && Object.values(value).every(isJson)
  );
}

function describeResult(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const isPlain = Array.isArray(value) || isJson(value);
  if (!isPlain) return Object.prototype.toString.call(value);
  return JSON.stringify(value, (_, each: unknown) =>
    each === undefined || typeof each === 'bigint' ? String(each) : each,
  );
}
