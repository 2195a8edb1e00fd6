import type { Key } from '../../core/history/event.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { BadInput } from '../bad-input.ts';
import { ifSo } from './ambiguity.ts';
import { type OpNames, type OpNaming, createOpNames } from './op-names.ts';
import { type HistoryRecord, minRecordedOperations } from '../record.ts';
import {
  type EventType,
  isPlainNegative,
  operationsWithInput,
  parseEventType,
  queries,
  updates,
} from './conventions.ts';
import { FieldAudit } from './field-audit.ts';
import { InputReport, quote } from './input-report.ts';
import {
  type Field,
  type Getter,
  type Layout,
  compileGetter,
  hasSeparateOutput,
  isBlank,
  isZero,
  nameField,
  readPath,
  translateValue,
} from './layout.ts';
import { type Role, formatValue, roles } from './mapping.ts';
import { OutcomeFields } from './outcome-fields.ts';
import { type DecodedOutcome, OutcomeDecoder } from './outcome.ts';
import { expandField } from './shorthand.ts';
import { FileTotals, type RecordContext } from './file-totals.ts';
import { ValueAudit } from './value-audit.ts';

/** `whole` is a completed operation in one record, and `pending` one that never returned. */
type RecordKind = EventType | 'whole' | 'pending';

/** The parts of a client operation that one record contains. */
export interface DecodedRecord {
  readonly process: Json | undefined;
  /** As the file names it. Undefined if the record does not. */
  readonly op: string | undefined;
  /** As the checkers name it. */
  readonly standardOp: string;
  readonly key: Key | undefined;
  readonly input: Json;
  readonly output: Json;
  /** Undefined unless the record completes the operation. */
  readonly outcome: DecodedOutcome | undefined;
}

export interface DecodeOptions extends OpNaming {
  /** The value of an object before any write, if the user gave one. */
  readonly init?: Json | undefined;
  /** Whether a custom model interprets inputs and outputs. */
  readonly hasCustomModel?: boolean | undefined;
  /** Whether the model checks the `version` in a result, which is then read as a whole. */
  readonly checksVersions?: boolean | undefined;
  /** Whether the file has one of the formats that Jepsen writes. */
  readonly isFromJepsen?: boolean;
}

/** The invocation that a completion belongs to. */
export type Invocation = Pick<DecodedRecord, 'op' | 'standardOp' | 'key' | 'input'>;

/** Applies a layout to the records of one file, and audits whatever the layout does not cover. */
export class RecordDecoder {
  readonly inputReport = new InputReport();
  readonly outcomeFields: OutcomeFields;
  readonly outcomes: OutcomeDecoder;
  readonly get: Readonly<Record<Role, Getter>>;
  private readonly layout: Layout;
  private readonly init: Json | undefined;
  readonly names: OpNames;
  private readonly fieldAudit: FieldAudit;
  /** A custom model defines its own inputs and outputs. */
  private readonly valueAudit: ValueAudit | undefined;
  /** Reads the output of an update, if reads may also have theirs in the input field. */
  private readonly getOwnOutput: Getter | undefined;
  /** The operations whose output the user ignores. */
  private readonly ignoredOutputs: readonly string[];
  private readonly hasSeparateOutput: boolean;
  private readonly isFromJepsen: boolean;
  private readonly nodes = new Set<Json | undefined>();
  private readonly totals = new FileTotals();
  private completions = 0;
  private hasIndeterminate = false;
  private hasPlaceholder = false;
  /** Whether an operation failed for which, unlike for a cas, that is no ordinary result. */
  private hasError = false;

  constructor(layout: Layout, options: DecodeOptions) {
    this.layout = layout;
    this.init = options.init;
    this.isFromJepsen = options.isFromJepsen ?? false;
    this.hasSeparateOutput = hasSeparateOutput(layout);
    this.names = createOpNames(options);
    const getters = roles.map((role) => [role, compileGetter(layout.fields[role])]);
    this.get = Object.fromEntries(getters) as Record<Role, Getter>;
    const { input, output } = layout.fields;
    const isOwn = ({ path }: Field): boolean => input.every((field) => field.path !== path);
    const own = output.filter(isOwn);
    this.getOwnOutput =
      own.length > 0 && own.length < output.length ? compileGetter(own) : undefined;
    const suffix = `:${nameField(layout, 'output')}`;
    this.ignoredOutputs = (layout.mapping.ignore ?? [])
      .filter((name) => name.endsWith(suffix) && options.hasCustomModel !== true)
      .map((name) => name.slice(0, -suffix.length))
      .filter((op) => updates.has(op));
    this.outcomeFields = new OutcomeFields(layout, this.inputReport);
    this.outcomes = new OutcomeDecoder(layout, this.inputReport, this.outcomeFields);
    this.fieldAudit = new FieldAudit({
      dialect: layout.dialect,
      fields: Object.values(layout.fields).flat(),
      settled: [...listEventFields(layout), ...(layout.mapping.ignore ?? [])],
      adopt: (name, value) => this.outcomeFields.adopt(name, value),
    });
    this.valueAudit =
      options.hasCustomModel === true
        ? undefined
        : new ValueAudit(layout, this.inputReport, options.checksVersions);
  }

  decode(record: HistoryRecord, kind: RecordKind, invocation?: Invocation): DecodedRecord {
    const { get } = this;
    const { dialect } = this.layout;
    const isInvocation = kind === 'invoke' || kind === 'whole' || kind === 'pending';
    const isCompletion = kind !== 'invoke' && kind !== 'pending';
    const fields = this.expand(record.fields, isInvocation, isCompletion);
    // This may adopt a new outcome field, so it comes first.
    const needsInspection =
      dialect !== 'function' && (this.fieldAudit.needsInspection(fields) || dialect === 'etcd');
    const { line } = record.where;
    const written = this.readOperation(fields, line);
    const named = written ?? invocation?.op;
    const op =
      invocation !== undefined && named === invocation.op
        ? invocation.standardOp
        : this.names.of(named ?? 'txn');
    const input = isInvocation ? this.readInput(fields, op, line) : invocation?.input;
    const type = kind === 'whole' ? 'return' : kind;
    const outcome =
      type === 'invoke' || type === 'pending'
        ? undefined
        : this.outcomes.decode(fields, { type, op, line });
    const context: RecordContext = {
      line,
      isInvocation,
      isCompletion,
      isOk: outcome?.phase === 'ok',
      isOutcomeAssumed: outcome?.isAssumed ?? false,
      process: get.process(fields) ?? undefined,
      op: named === undefined ? undefined : op,
      key: get.key(fields) ?? undefined,
      input,
      output: outcome && this.readResult(fields, op, outcome, invocation),
      missingTime: this.findMissingTime(fields, kind),
    };
    const key = expectKey(context.key, record);
    if (key !== undefined && invocation !== undefined && key !== invocation.key) {
      this.reportKeyChange(key, invocation, line);
    }
    this.totals.count(context);
    if (isCompletion) this.completions++;
    this.hasIndeterminate ||= outcome?.phase === 'info';
    this.hasError ||= outcome?.phase === 'fail' && op !== 'cas';
    if (key === undefined && isInvocation && this.nodes.size < 2) this.nodes.add(get.node(fields));
    this.valueAudit?.check(context, fields);
    if (needsInspection) this.inspect(fields, context);
    return {
      process: context.process,
      // An invocation and its completion may spell the name differently.
      op: invocation?.standardOp === op ? (invocation.op ?? written) : written,
      standardOp: op,
      key,
      input: input === undefined || this.isPlaceholder(input, op, kind) ? null : input,
      output: context.output ?? null,
      outcome,
    };
  }

  /** Returns the type of an event, or undefined if it has no known one. */
  readType(fields: JsonObject, line: number): EventType | undefined {
    const written = this.get.type(fields);
    const type = parseEventType(written);
    const field = this.layout.fields.type[0];
    if (type !== 'fail' || field === undefined) return type;
    if (isPlainNegative(written)) this.inputReport.doubtFailure(field.path, written, line);
    else if (translateValue(field, readPath(fields, field.segments)) === undefined)
      this.inputReport.noteFailure(field.path, written, line);
    return type;
  }

  /** Completes the input report. */
  finish(): void {
    this.fieldAudit.finish(this.totals, this.inputReport);
    this.outcomes.finish(this.totals, this.isFromJepsen);
    this.valueAudit?.finish(this.totals);
    this.doubtStatedFailures();
    const [node] = this.layout.fields.node;
    if (node === undefined || node.source === 'given' || this.totals.hasKeys) return;
    if (this.layout.dialect !== 'custom' || this.nodes.size < 2) return;
    this.inputReport.proposeKey(node.path, { fields: { node: node.path } });
  }

  /** A recorder that never reports an indeterminate outcome may call a timeout a failure. */
  private doubtStatedFailures(): void {
    const isRecorded =
      this.layout.dialect === 'custom' && this.completions >= minRecordedOperations;
    if (!isRecorded || this.hasIndeterminate || !this.hasError) return;
    for (const [value, { path, line }] of this.inputReport.statedFailures)
      this.inputReport.doubtFailure(path, value, line);
  }

  /** Whether the input field of a read contains its output or a zero value, not an argument. */
  private isPlaceholder(input: Json, op: string, kind: RecordKind): boolean {
    if (input === null || this.layout.dialect !== 'custom') return false;
    const mayBeOutput = kind !== 'invoke' && !this.hasSeparateOutput;
    return (mayBeOutput || isZero(input)) && (queries.has(op) || this.isBuiltInDelete(op));
  }

  private findMissingTime(fields: JsonObject, kind: RecordKind): RecordContext['missingTime'] {
    if (kind === 'whole') return undefined;
    if (kind === 'pending') return this.layout.fields.duration.length > 0 ? 'duration' : 'end';
    return isBlank(this.get.time(fields)) ? 'time' : undefined;
  }

  private expand(fields: JsonObject, isInvocation: boolean, isCompletion: boolean): JsonObject {
    const { request, response } = this.layout;
    const expanded = isInvocation ? expandField(fields, request, 'request') : fields;
    return isCompletion ? expandField(expanded, response, 'response') : expanded;
  }

  private readOperation(fields: JsonObject, line: number): string | undefined {
    if (this.layout.dialect === 'etcd') return 'request';
    const op = this.get.operation(fields) ?? undefined;
    if (op === undefined || typeof op === 'string') return op;
    const field = nameField(this.layout, 'operation');
    this.inputReport.report(`operation ${formatValue(op)}`, {
      field,
      line,
      problem: `${quote(field)}: ${quote(op)} is not the name of an operation`,
    });
    return formatValue(op);
  }

  private readInput(fields: JsonObject, op: string, line: number): Json | undefined {
    const { get, layout } = this;
    const input = get.input(fields);
    if (layout.fields.expected.length + layout.fields.replacement.length === 0) return input;
    const expected = get.expected(fields);
    const replacement = get.replacement(fields);
    if (op === 'cas') {
      if (Array.isArray(input) && isZero(expected) && isZero(replacement)) return input as Json;
      return layout.fields.expected.length === 0
        ? input
        : [expected ?? null, replacement ?? input ?? null];
    }
    if (!isZero(expected)) {
      const field = nameField(layout, 'expected');
      this.inputReport.report('condition', {
        field,
        line,
        problem: `this ${op} has the expected value ${quote(expected)}, but only cas takes one`,
      });
    }
    return input ?? (isZero(replacement) ? input : replacement);
  }

  private isBuiltInDelete(op: string): boolean {
    return op === 'delete' && this.valueAudit !== undefined;
  }

  private readResult(
    fields: JsonObject,
    op: string,
    outcome: DecodedOutcome,
    invocation?: Invocation,
  ): Json | undefined {
    const isDelete = this.isBuiltInDelete(op);
    if (isDelete && outcome.isAbsent) return { existed: false };
    if (outcome.hasNoOutput) return this.readNothing(fields, op);
    const output = this.readOutput(fields, op, invocation);
    // The result false is a refusal, which is a part of the outcome.
    if (this.ignoredOutputs.length > 0 && this.ignoredOutputs.includes(op) && output !== false)
      return null;
    const flag = isDelete && isZero(output) ? this.outcomeFields.findPresenceFlag() : undefined;
    const isPresent = flag && readPath(fields, flag.segments);
    return typeof isPresent === 'boolean' ? Number(isPresent) : output;
  }

  private readOutput(fields: JsonObject, op: string, invocation?: Invocation): Json | undefined {
    // A client that chooses the value itself records it in the completion.
    if (invocation?.input === null && operationsWithInput.has(op))
      return this.get.output(fields) ?? this.get.input(fields);
    if (this.getOwnOutput !== undefined && updates.has(op)) return this.getOwnOutput(fields);
    return this.get.output(fields);
  }

  /** A read that found nothing returns null, unless its placeholder is the initial value. */
  private readNothing(fields: JsonObject, op: string): Json {
    const placeholder = queries.has(op) ? (this.get.output(fields) ?? null) : null;
    if (sameData(placeholder, this.init ?? null)) return placeholder;
    if (this.init === '' && queries.has(op)) return '';
    if (!this.hasPlaceholder && placeholder !== null && this.layout.dialect === 'function') {
      this.hasPlaceholder = true;
      this.reportPlaceholder(op, placeholder);
    }
    return null;
  }

  /** The mapping may come from a history in which no client wrote or expected this value. */
  private reportPlaceholder(op: string, init: Json): void {
    const problem = `the mapping takes a ${op} of ${quote(init)} for 'not-found', which is checked as null`;
    if (!isBlank(init)) this.inputReport.notes.add(problem);
    if (this.init !== undefined) return;
    this.inputReport.addAmbiguity({
      question: `is ${quote(init)} the value of an absent key?`,
      assumed: { options: { init: null } },
      alternatives: ifSo({ options: { init } }),
      threatens: 'invalid',
      kind: 'independent',
    });
  }

  private inspect(fields: JsonObject, context: RecordContext): void {
    const { fieldAudit, layout } = this;
    fieldAudit.inspect(fields, context);
    if (layout.dialect !== 'etcd') return;
    fieldAudit.inspectEtcd(nameField(layout, 'input'), context.input, context);
    fieldAudit.inspectEtcd(nameField(layout, 'output'), context.output, context);
  }

  private reportKeyChange(key: Key, invocation: Invocation, line: number): void {
    if (key === '') return;
    const field = nameField(this.layout, 'key');
    const invoked = invocation.key === undefined ? 'none' : quote(invocation.key);
    this.inputReport.report('key change', {
      field,
      line,
      problem: `this completion has the key ${quote(key)}, but its invocation has ${invoked}`,
    });
  }
}

/** The fields of Jepsen and of dtest's export that the event reader uses directly. */
function listEventFields({ shape, dialect }: Layout): readonly string[] {
  // Porcupine only displays it.
  if (dialect === 'etcd') return ['Metadata'];
  if (shape !== 'events') return [];
  return ['final?', 'final', 'keyed', 'due', ...(dialect === 'jepsen' ? ['reason'] : [])];
}

function expectKey(key: Json | undefined, { where }: HistoryRecord): Key | undefined {
  if (typeof key === 'string' || typeof key === 'number') return key;
  if (key === undefined) return undefined;
  throw new BadInput(
    where,
    'a key that is a number or a string (--write-mapping can convert it)',
    JSON.stringify(key),
  );
}
