import type { Json } from '../../core/json.ts';
import { findStandardOpName } from './op-names.ts';
import { isTimeLike } from './times.ts';
import {
  commentNames,
  conditionNames,
  findRedundantRole,
  lookUpValue,
  normalizeName,
  operationsWithInput,
  queries,
  scopeNames,
  statusValues,
} from './conventions.ts';
import { type Unrecognized, quote } from './findings.ts';
import { type Layout, isZero } from './layout.ts';
import { type Role, formatValue } from './mapping.ts';

/** The values of the recognized fields of a record. Undefined means that no field has that role. */
export interface RecordContext {
  readonly line: number;
  /** A whole operation is both an invocation and a completion. */
  readonly isInvocation: boolean;
  readonly isCompletion: boolean;
  readonly isOk: boolean;
  readonly isOutcomeAssumed: boolean;
  readonly process: Json | undefined;
  readonly op: string | undefined;
  readonly key: Json | undefined;
  readonly input: Json | undefined;
  readonly output: Json | undefined;
  /** The role of the time that the record lacks. */
  readonly missingTime: 'time' | 'end' | 'duration' | undefined;
}

/** Counts the records of one kind of operation, or those among them that have some field. */
class Tally {
  invocations = 0;
  completions = 0;
  /** Whether an input or an output was not null, and whether one was. */
  readonly input = { isFilled: false, isMissing: false };
  readonly output = { isFilled: false, isMissing: false };
}

/** Counts all records of a file, or those that have some field. */
class Counts {
  records = 0;
  invocations = 0;
  readonly byOperation = new Map<string, Tally>();

  /** Returns the tally of the record's operation. */
  add({ op = 'txn', isInvocation, isCompletion }: RecordContext): Tally {
    let tally = this.byOperation.get(op);
    if (tally === undefined) this.byOperation.set(op, (tally = new Tally()));
    this.records++;
    if (isInvocation) this.invocations++;
    if (isInvocation) tally.invocations++;
    if (isCompletion) tally.completions++;
    return tally;
  }
}

/** Totals over all records of a file. */
export class FileTotals extends Counts {
  hasTimes = false;
  hasResults = false;
  hasEmptyResults = false;
  hasNumberKeys = false;
  hasStringKeys = false;

  get hasKeys(): boolean {
    return this.hasNumberKeys || this.hasStringKeys;
  }

  count(context: RecordContext): void {
    const { op, key, input = null, output = null } = context;
    const tally = this.add(context);
    if (typeof key === 'number') this.hasNumberKeys = true;
    else if (key !== undefined) this.hasStringKeys = true;
    if (context.missingTime !== 'time') this.hasTimes = true;
    if (input !== null) tally.input.isFilled = true;
    if (output !== null) tally.output.isFilled = true;
    this.hasResults ||= queries.has(op ?? '') && !isZero(output);
    this.hasEmptyResults ||= context.isOk && isZero(output) && queries.has(op ?? '');
  }
}

/** With the right field in one of these roles, reads agree with writes. */
const testableRoles: ReadonlySet<Role> = new Set(['key', 'input', 'output', 'time']);

/** With this many records, distinct values or a dependency on another field are not chance. */
const minEvidence = 20;
const maxTrackedValues = 1_000;

/**
 * Summarizes the occurrences of a field that has no role, and decides whether it could change the
 * verdict. It could if it might supply something that the recognized fields leave open.
 */
export class UnknownField {
  private readonly path: string;
  private readonly name: string;
  private line = 0;
  private example: Json = null;
  private readonly counts = new Counts();
  private readonly texts = new Set<string>();
  /** The fields that determine its value so far, each with that value by its own. */
  private readonly determinants = new Map(
    (['op', 'key', 'process'] as const).map((by) => [by, new Map<Json | undefined, string>()]),
  );
  private readonly openRoles = new Set<Role>();
  private hasFailure = false;
  private isInRead = false;
  private repeatsInput = false;
  private untimed = 0;
  private isTime = true;
  private min = Infinity;
  private max = -Infinity;
  private isSorted = true;

  constructor(path: string) {
    this.path = path;
    this.name = normalizeName(path.split('.').at(-1) ?? '');
  }

  observe(value: Json, context: RecordContext): void {
    const { op, missingTime } = context;
    const tally = this.counts.add(context);
    if (this.counts.records === 1) {
      this.line = context.line;
      this.example = value;
    }
    const text = formatValue(value);
    if (this.counts.records <= maxTrackedValues || this.texts.size < minEvidence) {
      this.texts.add(text);
      const isFailure = (lookUpValue(statusValues, value) ?? 'ok') !== 'ok';
      this.hasFailure ||= isFailure || value === true || /^[45]\d\d$/.test(text);
    }
    for (const [by, known] of this.determinants) {
      const agrees = (known.get(context[by]) ?? text) === text;
      if (agrees && known.size < maxTrackedValues) known.set(context[by], text);
      else this.determinants.delete(by);
    }
    this.isTime &&= isTimeLike(value);
    if (missingTime === 'time') this.untimed++;
    else if (missingTime !== undefined && this.isTime) this.openRoles.add(missingTime);
    if (typeof value === 'number') {
      this.isSorted &&= value >= this.max;
      this.min = Math.min(this.min, value);
      this.max = Math.max(this.max, value);
    }
    const isCustom = op !== undefined && findStandardOpName(op) === null;
    const compare = (role: 'input' | 'output'): void => {
      const other = context[role];
      if ((other ?? null) !== null) tally[role].isFilled = true;
      // A flag beside a null is a remark about it.
      else if (other === undefined || typeof value !== 'boolean') tally[role].isMissing = true;
    };
    if (context.isInvocation) {
      this.findOpenRoles(value, context);
      if (isCustom || operationsWithInput.has(op ?? '')) compare('input');
    }
    if (context.isOutcomeAssumed) this.openRoles.add('outcome');
    const hasOutput = isCustom || queries.has(op ?? '') || op === 'contains' || op === 'txn';
    if (context.isOk && hasOutput) compare('output');
    this.isInRead ||= context.isOk && queries.has(op ?? '');
    this.repeatsInput ||= value === context.input;
  }

  /** Returns null if the field cannot change the verdict. */
  assess(totals: FileTotals, dialect: Layout['dialect']): Unrecognized | null {
    const { name, texts, example } = this;
    const { records: count, invocations, byOperation } = this.counts;
    if (count === 0) return null;
    // A field that only some operations of a kind have varies by its presence.
    const isRegular = [...byOperation].every(([op, own]) =>
      (['invocations', 'completions'] as const).every(
        (side) => own[side] === 0 || own[side] === totals.byOperation.get(op)?.[side],
      ),
    );
    const isInAll = isRegular && byOperation.size === totals.byOperation.size;
    const isConstant = isRegular && texts.size === 1;
    const mayBeRequest = dialect !== 'jepsen' || invocations > 0;
    if (mayBeRequest && conditionNames.test(name))
      return this.describe('may be a version or a condition, which dtest does not check');
    if (mayBeRequest && scopeNames.has(name) && !(isConstant && isInAll))
      return this.describe('may be a part of the key');
    const sampled = Math.min(count, maxTrackedValues);
    // An invocation and its completion may have the same value.
    const operations = (sampled * Math.min(count, totals.invocations)) / count;
    const isUnique = isInAll && invocations > 0 && texts.size >= 0.98 * operations;
    const isId = name === 'id' && isUnique && !this.isOutcomeWord();
    // An id or a measurement.
    const isDiverse = isInAll && operations >= minEvidence && texts.size > operations / 2;
    const isDerived =
      isRegular && [...this.determinants.values()].some(({ size }) => count >= size + minEvidence);
    const isPlain = typeof example === 'string' || texts.size > 2 || isConstant;
    const isNoOutcome =
      isId || isDiverse || ((isConstant || isDerived) && isPlain && !this.hasFailure);
    const isSerial = isUnique && (operations >= minEvidence || (isId && this.isTime));
    const identifies = !(isConstant && isInAll) && !isSerial;
    const isEverywhere = count === totals.records;
    const fillsTime =
      this.untimed === count &&
      (totals.hasTimes || isEverywhere || (count >= totals.invocations && !this.isSorted));
    // If every read seems to return a zero value, its result may be in this field instead.
    const replacesZeros = this.isInRead && !totals.hasResults && (!isInAll || this.repeatsInput);
    // A flag or a count that only deletes have may say what they found.
    const reportsDeletion =
      byOperation.size === 1 &&
      (byOperation.get('delete')?.completions ?? 0) > 0 &&
      typeof example !== 'string';
    const conditions: Partial<Record<Role, boolean>> = {
      operation: this.openRoles.has('operation'),
      input: this.fillsGap('input', totals),
      output: !isId && (this.fillsGap('output', totals) || replacesZeros || reportsDeletion),
      outcome: this.openRoles.has('outcome') && !isNoOutcome,
      time: this.isTime && !isConstant && fillsTime && !(isId && this.max - this.min < count),
      end: this.openRoles.has('end') && !isId,
      duration: this.openRoles.has('duration') && !isId,
      key: this.openRoles.has('key') && identifies,
      process: this.openRoles.has('process') && identifies,
      index: isEverywhere && !this.isSorted && this.max - this.min + 1 === count,
    };
    const namesake = findRedundantRole(name);
    const redundant = namesake === 'process' || this.isTime ? namesake : undefined;
    const roles = (Object.keys(conditions) as Role[])
      .filter((role) => conditions[role])
      .filter((role) => (redundant ?? role) === role || role === 'input' || role === 'output');
    const isOccasional = invocations < totals.invocations && !totals.hasKeys;
    if (commentNames.has(name) && roles.every((role) => role === 'key' && isOccasional))
      return null;
    if (roles.length > 0) return this.describe(`could be the ${roles.join(' or the ')}`, roles);
    if (redundant !== undefined || dialect === 'jepsen' || isId) return null;
    if (dialect !== 'etcd' && (isConstant || isDerived || (isDiverse && totals.hasResults)))
      return null;
    return this.describe('could change the meaning of an operation');
  }

  private describe(risk: string, roles: readonly Role[] = []): Unrecognized {
    const { path, line, example } = this;
    const candidates = roles
      .filter((role) => (role === 'outcome' ? this.isOutcomeWord() : testableRoles.has(role)))
      .map((role) => ({ fields: { [role]: path } }));
    const problem = `unrecognized field ${quote(path)} (${quote(example)}) ${risk}`;
    return { field: path, line, problem, candidates };
  }

  /** Whether its first value is a word for an outcome. */
  private isOutcomeWord(): boolean {
    return (
      typeof this.example === 'string' && lookUpValue(statusValues, this.example) !== undefined
    );
  }

  private findOpenRoles(value: Json, { process, op, key, input }: RecordContext): void {
    if (op === undefined && !Array.isArray(input)) this.openRoles.add('operation');
    if (typeof value !== 'string' && typeof value !== 'number') return;
    if (process === undefined) this.openRoles.add('process');
    // Arrays have their keys inside: [key value] pairs and transactions.
    if (key === undefined && (!Array.isArray(input) || op === 'cas')) this.openRoles.add('key');
  }

  /** Whether it appears only where a value is missing. A custom operation may have none at all. */
  private fillsGap(role: 'input' | 'output', totals: FileTotals): boolean {
    const isEverFilled = [...totals.byOperation.values()].some((tally) => tally[role].isFilled);
    return [...this.counts.byOperation].some(
      ([op, { [role]: gap }]) =>
        gap.isMissing && !gap.isFilled && (findStandardOpName(op) !== null || !isEverFilled),
    );
  }
}
