import type { Json, JsonObject } from '../../../core/json.ts';
import { sameData } from '../../../core/same-data.ts';
import {
  isNotFoundWord,
  lookUpValue,
  operationsWithInput,
  queries,
  statusValues,
  updates,
} from './conventions.ts';
import { type Findings, quote, suggestIgnore, suggestMap, suggestMapValue } from './findings.ts';
import {
  type Getter,
  type Layout,
  compileGetter,
  hasSeparateOutput,
  isBlank,
  nameField,
} from './layout.ts';
import type { FileTotals, RecordContext } from './unknown-field.ts';

/** The parts of an operation whose values must fit together. */
interface AuditedOperation {
  readonly op: string;
  readonly input: Json;
  readonly output: Json;
  readonly line: number;
}

/** Finds inputs and outputs that the built-in checkers would drop or misread. */
export class ValueAudit {
  private readonly layout: Layout;
  private readonly findings: Findings;
  private readonly isCustom: boolean;
  /** False if the "output" of a write is only its input field. */
  private readonly updatesHaveOutput: boolean;
  /** Reads the input field, if the output field was guessed to be another one. */
  private readonly getOtherValue: Getter | undefined;
  /** By operation, the first line without an input. */
  private readonly missingInputs = new Map<string, number>();
  private writesScalars = false;
  private writesStructures = false;
  private structuredRead: AuditedOperation | undefined;
  private readonly writtenWords = new Set<string>();
  private readonly readWords = new Set<string>();

  constructor(layout: Layout, findings: Findings) {
    this.layout = layout;
    this.findings = findings;
    this.isCustom = layout.dialect === 'custom' || layout.dialect === 'function';
    const isSeparate = hasSeparateOutput(layout);
    this.updatesHaveOutput = isSeparate || layout.shape === 'events';
    const isGuessed = isSeparate && layout.fields.output[0]?.source === 'guessed';
    this.getOtherValue = isGuessed ? compileGetter(layout.fields.input) : undefined;
  }

  check(
    { isInvocation, isOk, op, input, output = null, line }: RecordContext,
    fields: JsonObject,
  ): void {
    if (op === undefined) {
      // Only transactions go without a name.
      if (isInvocation && !Array.isArray(input))
        this.reportMissing('operation', 'the name of the operation', line);
      return;
    }
    if (isInvocation) this.checkInput(op, input, line);
    if (!isOk) return;
    if (queries.has(op))
      this.checkQuery({ op, input: this.getOtherValue?.(fields) ?? null, output, line });
    else if (output !== input && output !== null && this.updatesHaveOutput && updates.has(op)) {
      this.checkUpdate({ op, input: input ?? null, output, line });
    }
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
    if (!queries.has(op) && isNotFoundWord(input)) this.writtenWords.add(input);
    // Porcupine's numbers are only a convention: 2 may be a get or a delete.
    const isMisnumbered = op === 'get' ? !isZero(input) : op === 'append' && isBlank(input);
    if (this.layout.hasNumberedOperations && isMisnumbered) {
      this.reportNumbering(`this ${op} has the input ${quote(input)}`, line);
    }
  }

  private checkQuery(operation: AuditedOperation): void {
    const { op, input, output } = operation;
    if (!isZero(input) && !Array.isArray(input) && !sameData(input, output))
      this.reportArgument(operation);
    if (!this.isCustom || output === null) return;
    if (isNotFoundWord(output)) this.readWords.add(output);
    else if (typeof output === 'object' && (op === 'read' || op === 'get'))
      this.structuredRead ??= operation;
  }

  /** Reports a read whose input field has a value that differs from its output. */
  private reportArgument({ op, input, output, line }: AuditedOperation): void {
    const field = nameField(this.layout, 'input');
    this.findings.report('argument', () => ({
      field,
      line,
      problem: `this ${op} has ${quote(input)} in ${quote(field)}, but its output is ${quote(output)}`,
      options: [
        suggestMap('output', field),
        suggestMap('output', nameField(this.layout, 'output')),
        suggestMap('key', field),
      ],
    }));
  }

  finish({ withInput, withOutput }: FileTotals): void {
    const { findings, layout, structuredRead } = this;
    const field = nameField(layout, 'output');
    for (const [op, line] of this.missingInputs) {
      // In an event log, a client that chooses the value itself records it in the completion.
      if (withInput.has(op) || (layout.shape === 'events' && withOutput.has(op))) continue;
      this.reportMissing('input', `the input of ${op}`, line);
    }
    if (structuredRead !== undefined && this.writesScalars && !this.writesStructures) {
      const { op, output, line } = structuredRead;
      findings.report('structured read', () => ({
        field,
        line,
        problem: `this ${op} returns ${quote(output)}, but only single values are written`,
        options: [suggestMap('output', `${field}.FIELD`)],
      }));
    }
    for (const word of this.readWords.difference(this.writtenWords)) {
      const option = suggestMapValue(field, word, 'null');
      findings.doubts.add(`if ${quote(word)} means that nothing was found, use ${option}`);
    }
  }

  private checkUpdate({ op, input, output, line }: AuditedOperation): void {
    if (input === null && op !== 'delete') return;
    if (isAcknowledgement(output) || sameData(input, output)) return;
    const field = nameField(this.layout, 'output');
    if (this.layout.mapping.ignore?.includes(`${op}:${field}`) === true) return;
    const isSum = op === 'add' && typeof output === 'number';
    if (!this.isCustom && !isSum) {
      this.findings.notes.add(`the output of ${op} differs from its input and is not checked`);
      return;
    }
    this.findings.report(`output of ${op}`, () => ({
      field,
      line,
      problem: `${op} ${quote(input)} returned ${quote(output)} in ${quote(field)}, which dtest would not check`,
      options: [
        ...(isSum ? ['--rename add=add-and-get'] : []),
        ...(typeof output === 'string' ? [suggestMap('outcome', field)] : []),
        suggestIgnore(`${op}:${field}`),
      ],
    }));
  }

  private reportMissing(role: 'operation' | 'input', what: string, line: number): void {
    this.findings.report(`missing ${role}`, () => ({
      field: nameField(this.layout, role),
      line,
      problem: `no field contains ${what}`,
      options: [suggestMap(role, 'FIELD')],
    }));
  }

  private reportNumbering(evidence: string, line: number): void {
    const field = nameField(this.layout, 'operation');
    this.findings.report('numbering', () => ({
      field,
      line,
      problem: `the numbers in ${quote(field)} may not mean 0=get, 1=put, 2=append: ${evidence}`,
      options: [`${suggestMapValue(field, 0, 'NAME')},1=NAME,2=NAME`],
    }));
  }
}

/**
 * Whether a value is 0, false or blank, which Go writes for a field that an operation does not use.
 */
export function isZero(value: Json | undefined): boolean {
  return value === 0 || value === false || isBlank(value);
}

function isAcknowledgement(output: Json): boolean {
  return (
    isZero(output) || (lookUpValue(statusValues, output) === 'ok' && typeof output !== 'number')
  );
}
