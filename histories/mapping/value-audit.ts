import { hasVersion } from '../../checkers/models/versioned-register.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import { sameData } from '../../core/collections/same-data.ts';
import {
  definiteRefusals,
  isAcknowledgement,
  operationsWithInput,
  porcupineOperations,
  queries,
  updates,
} from './conventions.ts';
import { type InputReport, type Unrecognized, quote } from './input-report.ts';
import {
  type Getter,
  type Layout,
  compileGetter,
  hasSeparateOutput,
  isBlank,
  isCustomLayout,
  isZero,
  nameField,
} from './layout.ts';
import type { Role } from './mapping.ts';
import type { FileTotals, RecordContext } from './file-totals.ts';
import { hasInterpretedResult } from './result-meanings.ts';

/** Finds inputs and outputs that the built-in checkers would drop or misread. */
export class ValueAudit {
  private readonly layout: Layout;
  private readonly inputReport: InputReport;
  private readonly isCustom: boolean;
  private readonly checksVersions: boolean;
  /** False if the "output" of a write is only its input field. */
  private readonly updatesHaveOutput: boolean;
  /** Reads the input field, unless it is also the output or the user chose that. */
  private readonly getOtherValue: Getter | undefined;
  /** By operation, the first line without an input. */
  private readonly missingInputs = new Map<string, number>();
  private writesScalars = false;
  private writesStructures = false;
  private structuredRead: RecordContext | undefined;
  private readsScalars = false;

  constructor(layout: Layout, inputReport: InputReport, checksVersions = false) {
    this.checksVersions = checksVersions;
    this.layout = layout;
    this.inputReport = inputReport;
    this.isCustom = isCustomLayout(layout);
    const isSeparate = hasSeparateOutput(layout);
    this.updatesHaveOutput = isSeparate || layout.shape === 'events';
    const isGuessed = isSeparate && layout.fields.output[0]?.source !== 'given';
    this.getOtherValue = isGuessed ? compileGetter(layout.fields.input) : undefined;
  }

  check(context: RecordContext, fields: JsonObject): void {
    const { isInvocation, isOk, op, input, line } = context;
    if (op === undefined) {
      // Only transactions go without a name.
      if (!isInvocation || Array.isArray(input)) return;
      const problem = 'no field contains the name of the operation';
      this.report('operation', 'missing', { line, problem });
      return;
    }
    if (isInvocation) this.checkInput(op, input, line);
    if (context.output === false && this.isCustom && definiteRefusals.has(op)) {
      const field = nameField(this.layout, 'output');
      if (!isOk) this.inputReport.trustFailure(field, false, op);
      else if (context.isOutcomeAssumed) this.inputReport.doubtFailure(field, false, line, op);
    }
    if (!isOk || (this.checksVersions && hasVersion(context.output))) return;
    if (queries.has(op)) this.checkQuery(op, context, this.getOtherValue?.(fields) ?? null);
    else if (this.updatesHaveOutput && context.output !== null && updates.has(op))
      this.checkUpdate(op, context);
  }

  /** Takes the input of an invocation. Undefined means that the record has no input field. */
  private checkInput(op: string, input: Json | undefined, line: number): void {
    if ((input ?? null) === null && operationsWithInput.has(op) && !this.missingInputs.has(op)) {
      this.missingInputs.set(op, line);
    }
    if (!this.isCustom || input === undefined) return;
    if (op === 'write' || op === 'put') {
      if (typeof input !== 'object') this.writesScalars = true;
      else if (input !== null) this.writesStructures = true;
    }
    // Porcupine's numbers are only a convention: 2 may be a get or a delete.
    const isMisnumbered = op === 'get' ? !isZero(input) : op === 'append' && isBlank(input);
    if (isMisnumbered && this.layout.fields.operation[0]?.values === porcupineOperations) {
      const field = quote(nameField(this.layout, 'operation'));
      const problem = `the numbers in ${field} may not mean 0=get, 1=put, 2=append: this ${op} has the input ${quote(input)}`;
      this.report('operation', 'numbering', { line, problem });
    }
  }

  /** `input` is the value of the input field in the completion, which may be the real output. */
  private checkQuery(op: string, context: RecordContext, input: Json): void {
    const { output = null, line } = context;
    // An array is a transaction or a [key value] pair if it has room for the result.
    const isTemplate =
      Array.isArray(input) && (Array.isArray(output) || input.flat().includes(null));
    if (!isZero(input) && !isTemplate && !sameData(input, output)) {
      const field = nameField(this.layout, 'input');
      const problem = `this ${op} has ${quote(input)} in ${quote(field)}, but its output is ${quote(output)}`;
      const candidates = [{ fields: { output: field } }];
      this.report('input', 'argument', { line, problem, candidates });
    }
    if (!this.isCustom || output === null) return;
    if (typeof output !== 'object') this.readsScalars ||= !isZero(output);
    else if (op === 'read' || op === 'get') this.structuredRead ??= context;
  }

  private checkUpdate(op: string, { input = null, output = null, line }: RecordContext): void {
    if (output === null || output === input || input === null) return;
    if (hasInterpretedResult(op, this.layout)) return;
    if (isAcknowledgement(output) || sameData(input, output)) return;
    // If the expected value has its own field, the completion of a cas repeats only the new one here.
    const isSplit = this.layout.fields.expected.length > 0 && !hasSeparateOutput(this.layout);
    if (op === 'cas' && isSplit && Array.isArray(input) && sameData(input[1], output)) return;
    const field = nameField(this.layout, 'output');
    const isSum = op === 'add' && typeof output === 'number';
    if (!this.isCustom && !isSum) {
      this.inputReport.notes.add(`the output of ${op} differs from its input and is not checked`);
      return;
    }
    const step =
      this.layout.dialect === 'function'
        ? ' (remove it from the mapping, or check it with your own --model)'
        : '';
    const problem = `${op} ${quote(input)} returned ${quote(output)} in ${quote(field)}, which dtest would not check${step}`;
    const flags = op === 'cas' && output === 1 ? casFlags : [];
    const candidates = flags.map((meanings) => ({ values: { [`${field}@cas`]: meanings } }));
    this.report('output', `of ${op}`, { line, problem, candidates });
  }

  finish({ byOperation }: FileTotals): void {
    const { layout, structuredRead } = this;
    for (const [op, line] of this.missingInputs) {
      // In an event log, a client that chooses the value itself records it in the completion.
      const { input, output } = byOperation.get(op) ?? {};
      if (input?.isFilled || (layout.shape === 'events' && output?.isFilled)) continue;
      this.report('input', 'missing', { line, problem: `no field contains the input of ${op}` });
    }
    if (
      structuredRead !== undefined &&
      this.writesScalars &&
      !this.writesStructures &&
      !this.readsScalars
    ) {
      const { op, output, line } = structuredRead;
      const problem = `this ${op} returns ${quote(output)}, but only single values are written`;
      this.report('output', 'structured', { line, problem });
    }
  }

  private report(role: Role, kind: string, problem: Omit<Unrecognized, 'field'>): void {
    this.inputReport.report(`${kind} ${role}`, { field: nameField(this.layout, role), ...problem });
  }
}

/** A cas may report with 0 and 1 whether it swapped. */
const casFlags = [
  { 0: 'fail', 1: 'ok' },
  { 0: 'ok', 1: 'fail' },
];
