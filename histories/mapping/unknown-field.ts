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
import { Counts, type FileTotals, type RecordContext } from './file-totals.ts';
import { type Unrecognized, quote } from './input-report.ts';
import type { Layout } from './layout.ts';
import { type Role, formatValue } from './mapping.ts';

/** With the right field in one of these roles, reads agree with writes. */
const testableRoles: ReadonlySet<Role> = new Set(['key', 'input', 'output', 'time']);

/** With this many records, distinct values or a dependency on another field are not chance. */
const minEvidence = 20;
const maxTrackedValues = 1_000;

/** What a field's values show about it. A field can have several traits, and each counts by itself. */
type Trait =
  /** Every operation has the same value. */
  | 'constant'
  /** The value follows from the operation's name, key or process. */
  | 'derived'
  /** Most operations have their own value, as with a measurement. */
  | 'diverse'
  /** Every operation has its own value, and not by chance. */
  | 'serial'
  /** It is named `id`, and no value repeats. */
  | 'id';

const excludedRoles: Readonly<Record<Trait, readonly Role[]>> = {
  constant: ['key', 'process'],
  derived: [],
  diverse: ['outcome'],
  serial: ['key', 'process'],
  id: ['output', 'outcome', 'end', 'duration'],
};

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
  /** The first operation with each value, until an operation of another kind has that value too. */
  private readonly firstOperations = new Map<string, string | undefined>();
  private linksOperations = false;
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
      this.findLink(text, op);
      if (isCustom || operationsWithInput.has(op ?? '')) compare('input');
    }
    if (context.isOutcomeAssumed) this.openRoles.add('outcome');
    const hasOutput = isCustom || queries.has(op ?? '') || op === 'contains' || op === 'txn';
    if (context.isOk && hasOutput) compare('output');
    this.isInRead ||= context.isOk && queries.has(op ?? '');
    this.repeatsInput ||= value === context.input;
  }

  /** Returns null if the history can be checked without the field. */
  assess(totals: FileTotals, dialect: Layout['dialect']): Unrecognized | null {
    const { name, counts } = this;
    if (counts.records === 0) return null;
    const traits = this.listTraits(totals);
    if (dialect !== 'jepsen' || counts.invocations > 0) {
      if (conditionNames.test(name))
        return this.describe('may be a version or a condition, which dtest does not check');
      if (scopeNames.has(name) && !traits.includes('constant'))
        return this.describe('may be a part of the key');
    }
    const roles = this.listOpenRoles(totals, traits)
      .filter((role) => !traits.some((trait) => excludedRoles[trait].includes(role)))
      .filter((role) => this.nameAllows(role, totals));
    if (roles.length > 0) return this.describe(`could be the ${roles.join(' or the ')}`, roles);
    if (this.isHarmless(totals, traits, dialect)) return null;
    return this.describe('could change the meaning of an operation');
  }

  /** Whether its values, whatever its name, divide the operations into objects that can be checked. */
  canBeKey(totals: FileTotals): boolean {
    const isAlwaysPresent = this.counts.invocations === totals.invocations;
    return !totals.hasKeys && isAlwaysPresent && this.texts.size > 1 && this.linksOperations;
  }

  private listTraits(totals: FileTotals): readonly Trait[] {
    const { records, invocations } = this.counts;
    const distinct = this.texts.size;
    const traits: Trait[] = [];
    const presence = this.findPresence(totals);
    if (presence === 'irregular') return traits;
    const groups = Math.min(...Array.from(this.determinants.values(), ({ size }) => size));
    if (distinct === 1 || records >= groups + minEvidence) traits.push('derived');
    if (presence === 'some kinds') return traits;
    if (distinct === 1) traits.push('constant');
    // An invocation and its completion may have the same value.
    const sampled = Math.min(records, maxTrackedValues);
    const operations = (sampled * Math.min(records, totals.invocations)) / records;
    if (operations >= minEvidence && distinct > operations / 2) traits.push('diverse');
    if (invocations === 0 || distinct < 0.98 * operations) return traits;
    if (this.name === 'id' && !this.isOutcomeWord()) traits.push('id');
    if (operations >= minEvidence || (traits.includes('id') && this.isTime)) traits.push('serial');
    return traits;
  }

  /** Which kinds of operations have it. If only some operations of a kind do, its presence is information. */
  private findPresence(totals: FileTotals): 'all kinds' | 'some kinds' | 'irregular' {
    const { byOperation } = this.counts;
    for (const [op, own] of byOperation) {
      for (const side of ['invocations', 'completions'] as const) {
        if (own[side] !== 0 && own[side] !== totals.byOperation.get(op)?.[side]) return 'irregular';
      }
    }
    return byOperation.size === totals.byOperation.size ? 'all kinds' : 'some kinds';
  }

  /** Lists the roles that the recognized fields leave open, and that its values fit. */
  private listOpenRoles(totals: FileTotals, traits: readonly Trait[]): readonly Role[] {
    const { openRoles } = this;
    const fits: Partial<Record<Role, boolean>> = {
      operation: openRoles.has('operation'),
      input: this.fillsGap('input', totals),
      output:
        this.fillsGap('output', totals) || this.replacesZeros(totals) || this.reportsDeletion(),
      outcome: openRoles.has('outcome') && (!traits.includes('derived') || this.looksLikeOutcome()),
      time: this.fitsTime(totals, traits),
      end: openRoles.has('end'),
      duration: openRoles.has('duration'),
      key: openRoles.has('key'),
      process: openRoles.has('process'),
      index: this.fitsIndex(totals),
    };
    return (Object.keys(fits) as Role[]).filter((role) => fits[role]);
  }

  /** If every read seems to return a zero value, its result may be in this field instead. */
  private replacesZeros(totals: FileTotals): boolean {
    if (!this.isInRead || totals.hasResults) return false;
    return this.repeatsInput || this.findPresence(totals) !== 'all kinds';
  }

  /** A flag or a count that only deletes have may say what they found. */
  private reportsDeletion(): boolean {
    const { byOperation } = this.counts;
    const deletes = byOperation.get('delete')?.completions ?? 0;
    return byOperation.size === 1 && deletes > 0 && typeof this.example !== 'string';
  }

  private looksLikeOutcome(): boolean {
    return this.hasFailure || (typeof this.example !== 'string' && this.texts.size === 2);
  }

  private fitsTime(totals: FileTotals, traits: readonly Trait[]): boolean {
    const { records } = this.counts;
    if (!this.isTime || this.untimed < records) return false;
    if (traits.includes('derived') && this.texts.size === 1) return false;
    if (traits.includes('id') && this.max - this.min < records) return false;
    if (totals.hasTimes || records === totals.records) return true;
    return records >= totals.invocations && !this.isSorted;
  }

  private fitsIndex({ records }: FileTotals): boolean {
    return this.counts.records === records && !this.isSorted && this.max - this.min + 1 === records;
  }

  private nameAllows(role: Role, totals: FileTotals): boolean {
    if (role === 'key' && commentNames.has(this.name))
      return totals.hasKeys || this.counts.invocations === totals.invocations;
    return role === 'input' || role === 'output' || role === (this.findNamedRole() ?? role);
  }

  /** Returns the role that its name suggests, unless its values contradict that. */
  private findNamedRole(): Role | undefined {
    const role = findRedundantRole(this.name);
    return role === 'process' || this.isTime ? role : undefined;
  }

  /** Whether a field that fits no open role is known to add nothing to an operation. */
  private isHarmless(
    totals: FileTotals,
    traits: readonly Trait[],
    dialect: Layout['dialect'],
  ): boolean {
    if (commentNames.has(this.name) || this.findNamedRole() !== undefined) return true;
    if (dialect === 'jepsen' || traits.includes('id')) return true;
    if (dialect === 'etcd') return false;
    return traits.includes('derived') || (traits.includes('diverse') && totals.hasResults);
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

  private findOpenRoles(value: Json, context: RecordContext): void {
    const { process, op, input } = context;
    if (op === undefined && !Array.isArray(input)) this.openRoles.add('operation');
    if (typeof value !== 'string' && typeof value !== 'number') return;
    if (process === undefined) this.openRoles.add('process');
    if (lacksKey(context)) this.openRoles.add('key');
  }

  private findLink(text: string, op: string | undefined): void {
    const { firstOperations } = this;
    if (this.linksOperations || !this.openRoles.has('key')) return;
    if (firstOperations.has(text)) this.linksOperations = firstOperations.get(text) !== op;
    else if (firstOperations.size < maxTrackedValues) firstOperations.set(text, op);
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

/** Arrays have their keys inside: [key value] pairs and transactions. */
export function lacksKey({ key, op, input }: RecordContext): boolean {
  return key === undefined && (!Array.isArray(input) || op === 'cas');
}
