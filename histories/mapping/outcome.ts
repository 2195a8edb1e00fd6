import type { Json, JsonObject } from '../../core/json.ts';
import {
  type OutcomeSignal,
  decidePhase,
  definiteRefusals,
  lookUpValue,
  outcomes,
  queries,
} from './conventions.ts';
import { type InputReport, quote } from './input-report.ts';
import { type Layout, isBlank, translateValue } from './layout.ts';
import { formatValue } from './mapping.ts';
import {
  type Completion,
  type Observation,
  type OutcomeFields,
  type Statement,
} from './outcome-fields.ts';
import { OutcomeQuestions } from './outcome-questions.ts';
import type { FileTotals } from './file-totals.ts';

export interface DecodedOutcome {
  readonly phase: 'ok' | 'fail' | 'info';
  /** The output field contains no result, but at most a placeholder or the outcome. */
  readonly hasNoOutput: boolean;
  /** No field states the outcome, so success is assumed. */
  readonly isAssumed: boolean;
  readonly error: string | undefined;
  /** Whether the outcome is `not-found`. */
  readonly isAbsent: boolean;
  /** The path of the field that decided, unless the type did. */
  readonly decidedBy: string | undefined;
}

/** The outcome of a completion without an error, by the value of the only outcome field. */
interface KnownOutcome extends Omit<Completion, 'line'> {
  readonly value: Json | undefined;
  readonly outcome: DecodedOutcome;
}

const maxKnownOutcomes = 16;

const plain = {
  hasNoOutput: false,
  isAssumed: false,
  error: undefined,
  isAbsent: false,
  decidedBy: undefined,
};
const unqualified: Readonly<Record<Completion['type'], DecodedOutcome>> = {
  ok: { ...plain, phase: 'ok' },
  fail: { ...plain, phase: 'fail' },
  info: { ...plain, phase: 'info' },
  return: { ...plain, phase: 'ok', isAssumed: true },
};

/** Combines the type, the outcome fields and the error of a completion. */
export class OutcomeDecoder {
  private readonly layout: Layout;
  private readonly inputReport: InputReport;
  private readonly fields: OutcomeFields;
  private readonly questions: OutcomeQuestions;
  private readonly known: KnownOutcome[] = [];

  constructor(layout: Layout, inputReport: InputReport, fields: OutcomeFields) {
    this.layout = layout;
    this.inputReport = inputReport;
    this.fields = fields;
    this.questions = new OutcomeQuestions(layout, inputReport, fields);
  }

  /** Reports what only the whole file shows. */
  finish(totals: FileTotals, isFromJepsen: boolean): void {
    this.questions.finish(totals, isFromJepsen);
  }

  decode(record: JsonObject, completion: Completion): DecodedOutcome {
    for (const source of this.fields.scopedSources) {
      if (source.field.op !== completion.op) continue;
      const given = this.readGiven({ source, value: source.get(record), completion });
      if (given === undefined) continue;
      // A flag is also false after an error, so the other fields still count.
      const isFlag = given.value === false && !definiteRefusals.has(completion.op);
      if (isFlag && this.fields.sources.some(({ field }) => field.path === source.field.path))
        return this.combine(record, completion, this.readError(record, completion), given);
      // A read that timed out may have the same placeholder as one that found nothing.
      const isPlaceholder =
        given.signal === 'not-found' &&
        !isBlank(given.value) &&
        this.fields.sources.every(({ field }) => field.path !== source.field.path);
      const stated = isPlaceholder ? this.decodeUnscoped(record, completion) : undefined;
      return stated === undefined || stated.phase === 'ok'
        ? this.resolve(given, undefined)
        : stated;
    }
    return this.decodeUnscoped(record, completion);
  }

  private decodeUnscoped(record: JsonObject, completion: Completion): DecodedOutcome {
    const error = this.readError(record, completion);
    if (error === undefined && this.fields.sources.length === 0)
      return unqualified[completion.type];
    const only = this.fields.sources[0];
    if (error !== undefined || only === undefined || this.fields.sources.length > 1) {
      return this.combine(record, completion, error);
    }
    // With one outcome field, most completions repeat an earlier one.
    const value = only.get(record);
    const { type, op } = completion;
    for (const known of this.known) {
      if (known.value === value && known.op === op && known.type === type) return known.outcome;
    }
    const outcome = this.combine(record, completion, error);
    if (this.known.length < maxKnownOutcomes) this.known.push({ value, op, type, outcome });
    return outcome;
  }

  private combine(
    record: JsonObject,
    completion: Completion,
    error: Statement | undefined,
    scoped?: Statement,
  ): DecodedOutcome {
    const statements: Statement[] = [];
    for (const source of this.fields.sources) {
      const statement =
        scoped?.source.field.path === source.field.path
          ? { ...scoped, source }
          : this.readStatement({ source, value: source.get(record), completion });
      if (statement?.signal === 'ok') source.confirmed.add(completion.op);
      if (statement !== undefined) statements.push(statement);
      else if (error === undefined && completion.type === 'return') {
        if (!source.omitted.has(completion.op)) source.omitted.set(completion.op, completion.line);
      }
    }
    const text = error === undefined ? undefined : formatValue(error.value);
    const decisive = chooseStatement(statements, error, completion.op);
    const isDeclared = completion.type !== 'return' && decisive?.isGiven !== true;
    if (decisive === undefined || (isDeclared && !this.overridesType(decisive))) {
      if (completion.type !== 'ok') this.questions.reviewError(record, error, statements);
      return { ...unqualified[completion.type], error: text };
    }
    this.questions.compareSignals(
      record,
      decisive,
      error === undefined ? statements : [...statements, error],
    );
    for (const statement of statements) this.questions.reviewFailure(statement, decisive);
    if (!decisive.isGiven && decisive.signal !== 'not-found') {
      this.questions.reviewError(record, error, statements);
      if (error === undefined) this.questions.reviewNegative(record, decisive, statements);
    }
    return this.resolve(decisive, text);
  }

  private readError(record: JsonObject, completion: Completion): Statement | undefined {
    for (const source of this.fields.errorSources) {
      const value = source.get(record);
      if (isBlank(value)) continue;
      const observed = { source, value, completion };
      const signal = lookUpValue(source.signals, value) ?? 'info';
      const statement = this.readGiven(observed) ?? { ...observed, signal, isGiven: false };
      if (statement.signal === 'none' || statement.signal === 'ok') continue;
      return statement;
    }
    return undefined;
  }

  private readStatement(observed: Observation): Statement | undefined {
    const { source, value, completion } = observed;
    // The meaning of a missing value concerns only the operations that can have the field.
    if (isBlank(value) && source.field.owners?.has(completion.op) === false) return undefined;
    const given = this.readGiven(observed);
    if (given !== undefined || isBlank(value)) return given;
    const signal = lookUpValue(source.signals, value);
    if (signal !== undefined) return { source, value, completion, signal, isGiven: false };
    if (completion.type === 'fail' || completion.type === 'info') return undefined;
    // Jepsen's type is the outcome; only an HTTP error status casts doubt on it.
    if (this.layout.dialect === 'jepsen' && !/^[45]\d\d$/.test(formatValue(value)))
      return undefined;
    this.questions.reportValue(observed, 'is not a known outcome', true);
    return { ...observed, signal: 'info', isGiven: true };
  }

  /** Applies the user's translation, if there is one. */
  private readGiven(observed: Observation): Statement | undefined {
    const { source, value, completion } = observed;
    if (source.field.values === undefined) return undefined;
    // A pattern such as `*` is not meant for the words for success.
    const isKnown = lookUpValue(source.signals, value) !== undefined;
    const translated = translateValue(source.field, value, !isKnown);
    if (translated === undefined) return undefined;
    const signal = outcomes.find((outcome) => outcome === translated);
    if (signal === undefined)
      this.questions.reportValue(
        observed,
        `is mapped to ${quote(translated)}, which is not an outcome`,
      );
    return { source, value, completion, signal: signal ?? 'info', isGiven: true };
  }

  /** An explicit type takes precedence. A field that contradicts `ok` is reported. */
  private overridesType(statement: Statement): boolean {
    const { source, signal, completion } = statement;
    if (completion.type !== 'ok' || signal === 'ok') return false;
    if (this.layout.dialect === 'jepsen' && this.fields.errorSources.includes(source)) return false;
    if (signal === 'not-found' || signal === 'refused') return true;
    this.questions.reportValue(statement, 'contradicts the type ok');
    return false;
  }

  private resolve(statement: Statement, error: string | undefined): DecodedOutcome {
    const { source, value, signal, isGiven, completion } = statement;
    const { op } = completion;
    const isAmbiguous = signal === 'refused' && op === 'contains';
    if (isAmbiguous) {
      this.questions.reportValue(
        statement,
        `may mean that the ${op} failed or found nothing`,
        true,
      );
    }
    const phase = decidePhase(signal, op);
    const meaning = signal === 'not-found' ? signal : phase;
    if (!isGiven && !isAmbiguous && value !== meaning)
      this.inputReport.guessValue(source.field.path, value, meaning);
    const explanation = phase === 'ok' ? undefined : `${source.field.path}: ${formatValue(value)}`;
    const hasNoOutput = queries.has(op) ? signal === 'not-found' : source.field.op !== undefined;
    return {
      phase,
      hasNoOutput,
      isAssumed: false,
      error: error ?? explanation,
      isAbsent: signal === 'not-found',
      decidedBy: source.field.path,
    };
  }
}

/** Picks the statement that decides the outcome. */
function chooseStatement(
  statements: readonly Statement[],
  error: Statement | undefined,
  op: string,
): Statement | undefined {
  const find = (wanted: OutcomeSignal): Statement | undefined =>
    statements.find(({ signal }) => signal === wanted);
  // The error is more specific than a general "failed".
  if (error !== undefined && (error.isGiven || (error.signal === 'not-found' && queries.has(op)))) {
    return error;
  }
  // `"found": false` on an update is only the zero value of a field that is meant for reads.
  const notFound = statements.find(
    ({ signal, value, isGiven }) =>
      signal === 'not-found' &&
      (queries.has(op) || value !== false || (isGiven && op === 'delete')),
  );
  return find('info') ?? find('fail') ?? error ?? notFound ?? find('refused') ?? find('ok');
}
