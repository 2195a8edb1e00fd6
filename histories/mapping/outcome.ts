import type { Json, JsonObject } from '../../core/json.ts';
import {
  type EventType,
  type OutcomeSignal,
  type SignalTable,
  conventionalNames,
  decidePhase,
  errorValues,
  findSignalTable,
  guessHttpOutcome,
  isOutcomeField,
  isPlainNegative,
  lookUpValue,
  mayMeanNotFound,
  normalizeName,
  outcomes,
  queries,
  statusValues,
} from './conventions.ts';
import { type Findings, quote, translate } from './findings.ts';
import {
  type Field,
  type Getter,
  type Layout,
  compileRawGetter,
  isBlank,
  translateValue,
} from './layout.ts';
import { formatValue } from './mapping.ts';

export interface DecodedOutcome {
  readonly phase: 'ok' | 'fail' | 'info';
  /** The output field contains no result, but at most a placeholder or the outcome. */
  readonly hasNoOutput: boolean;
  /** No field states the outcome, so success is assumed. */
  readonly isAssumed: boolean;
  readonly error: string | undefined;
}

interface Completion {
  readonly type: Exclude<EventType, 'invoke'>;
  readonly op: string;
  readonly line: number;
}

interface Source {
  readonly field: Field;
  readonly get: Getter;
  readonly signals: SignalTable;
  /**
   * The operations for which the field has reported `ok`, and the first line without it, by
   * operation.
   */
  readonly confirmed: Set<string>;
  readonly omitted: Map<string, number>;
}

/** The value of one field in a completion. */
interface Observation {
  readonly source: Source;
  readonly value: Json | undefined;
  readonly completion: Completion;
}

/** The outcome that an observation reports. */
interface Statement extends Observation {
  readonly signal: OutcomeSignal;
  readonly isGiven: boolean;
}

/** The outcome of a completion without an error, by the value of the only outcome field. */
interface KnownOutcome extends Omit<Completion, 'line'> {
  readonly value: Json | undefined;
  readonly outcome: DecodedOutcome;
}

const maxKnownOutcomes = 16;

const uncheckedAbsence =
  'a delete that found nothing counts as a successful delete; whether its key was absent is not checked';

const plain = { hasNoOutput: false, isAssumed: false, error: undefined };
const unqualified: Readonly<Record<Completion['type'], DecodedOutcome>> = {
  ok: { ...plain, phase: 'ok' },
  fail: { ...plain, phase: 'fail' },
  info: { ...plain, phase: 'info' },
  return: { ...plain, phase: 'ok', isAssumed: true },
};

/** Combines the type, the outcome fields and the error of a completion. */
export class OutcomeDecoder {
  private readonly layout: Layout;
  private readonly findings: Findings;
  private readonly sources: Source[];
  private readonly errorSources: Source[];
  private readonly scopedSources: readonly Source[];
  private readonly known: KnownOutcome[] = [];

  constructor(layout: Layout, findings: Findings) {
    this.layout = layout;
    this.findings = findings;
    this.sources = layout.fields.outcome.map((field) => createSource(field));
    this.errorSources = layout.fields.error.map((field) => createSource(field, errorValues));
    this.scopedSources = (layout.scoped ?? []).map((field) => createSource(field));
  }

  /** Errors are rare, so their field often first appears late in a file. Returns whether this is one. */
  adopt(path: string, value: Json | undefined): boolean {
    const { fields, mapping } = this.layout;
    const name = normalizeName(path);
    const isError = conventionalNames.error.includes(name);
    if (isError ? fields.error[0]?.source === 'given' : !isOutcomeField(name, [value]))
      return false;
    const values = mapping.values?.[path];
    const field: Field = { path, segments: [path], source: 'guessed', values };
    if (isError) this.errorSources.push(createSource(field, errorValues));
    else this.sources.push(createSource(field));
    this.findings.guessedFields.add(`${isError ? 'error' : 'outcome'}=${path}`);
    return true;
  }

  decode(record: JsonObject, completion: Completion): DecodedOutcome {
    for (const source of this.scopedSources) {
      if (source.field.op !== completion.op) continue;
      const given = this.readGiven({ source, value: source.get(record), completion });
      if (given === undefined) continue;
      // A read that timed out may have the same placeholder as one that found nothing.
      const isPlaceholder =
        given.signal === 'not-found' &&
        !isBlank(given.value) &&
        this.sources.every(({ field }) => field.path !== source.field.path);
      const stated = isPlaceholder ? this.decodeUnscoped(record, completion) : undefined;
      return stated === undefined || stated.phase === 'ok'
        ? this.resolve(given, undefined)
        : stated;
    }
    return this.decodeUnscoped(record, completion);
  }

  private decodeUnscoped(record: JsonObject, completion: Completion): DecodedOutcome {
    const error = this.readError(record, completion);
    if (error === undefined && this.sources.length === 0) return unqualified[completion.type];
    const only = this.sources[0];
    if (error !== undefined || only === undefined || this.sources.length > 1) {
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
  ): DecodedOutcome {
    const statements: Statement[] = [];
    for (const source of this.sources) {
      const statement = this.readStatement({ source, value: source.get(record), completion });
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
      return { ...unqualified[completion.type], error: text };
    }
    this.compareSignals(decisive, error === undefined ? statements : [...statements, error]);
    for (const statement of statements) this.reviewFailure(statement, decisive);
    return this.resolve(decisive, text);
  }

  private reviewFailure(statement: Statement, decisive: Statement): void {
    const { source, value, signal, isGiven, completion } = statement;
    const { op, line } = completion;
    if (isGiven || (signal !== 'refused' && signal !== 'fail')) return;
    const { path } = source.field;
    if (!isPlainNegative(value)) {
      this.findings.noteFailure(path, value, line);
      return;
    }
    // The meaning of `false` depends on the operation.
    const scope = signal === 'refused' ? op : undefined;
    if (decisive.signal === 'info') this.findings.trustFailure(path, value, scope);
    else if (statement === decisive && decidePhase(signal, op) === 'fail')
      this.findings.doubtFailure(path, value, line, scope);
  }

  /** Reports a second field that contradicts the one that decides the outcome. */
  private compareSignals(decisive: Statement, all: readonly Statement[]): void {
    const { signal, value, isGiven, completion } = decisive;
    if (isGiven || (signal !== 'fail' && signal !== 'info')) return;
    const success = all.find((each) => each.signal === 'ok');
    if (success !== undefined && typeof value !== 'boolean') {
      this.reportValue(decisive, `contradicts ${describe(success)}`);
      return;
    }
    // A flag may only qualify a success, and "failed" may only mean that the client stopped waiting.
    const other = success ?? all.find((each) => each.signal === 'info' && signal === 'fail');
    if (other === undefined || lookUpValue(statusValues, other.value) === signal) return;
    const { source, value: changed } = success === undefined ? other : decisive;
    const problem =
      success === undefined
        ? `${describe(decisive)} may not be definite, given ${describe(other)}`
        : `${describe(decisive)} and ${describe(other)} disagree`;
    this.findings.addRival({
      problem: `line ${completion.line}: ${problem}`,
      remedy: translate(source.field.path, changed, other.signal),
      threatens: success === undefined ? 'invalid' : 'valid',
    });
  }

  /** Whether an outcome field reports a definite failure. */
  hasFailed(record: JsonObject): boolean {
    return this.sources.some(({ field, get, signals }) => {
      const value = get(record);
      return (translateValue(field, value) ?? lookUpValue(signals, value)) === 'fail';
    });
  }

  /** Reports outcome fields that are `ok` in some records and missing in others. */
  finish(): void {
    for (const { field, confirmed, omitted } of this.sources) {
      for (const [op, line] of omitted) {
        // Go omits `"ok": false`, possibly in every cas of a file.
        if (!confirmed.has(op) && !(op === 'cas' && confirmed.size > 0)) continue;
        this.findings.report(`omitted ${field.path}`, {
          field: field.path,
          line,
          problem: `this ${op} has no ${quote(field.path)}, but successful operations have one`,
        });
      }
    }
  }

  private readError(record: JsonObject, completion: Completion): Statement | undefined {
    for (const source of this.errorSources) {
      const value = source.get(record);
      if (isBlank(value)) continue;
      const observed = { source, value, completion };
      const signal = lookUpValue(source.signals, value) ?? 'info';
      const statement = this.readGiven(observed) ?? { ...observed, signal, isGiven: false };
      if (statement.signal === 'none' || statement.signal === 'ok') continue;
      const isOpen = !statement.isGiven && signal === 'info' && completion.type === 'return';
      if (isOpen && queries.has(completion.op) && mayMeanNotFound.test(formatValue(value))) {
        this.reportValue(statement, 'may mean that the key has no value');
      }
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
    this.reportValue(observed, 'is not a known outcome');
    return { ...observed, signal: 'info', isGiven: true };
  }

  /** Applies the user's translation, if there is one. */
  private readGiven(observed: Observation): Statement | undefined {
    const { source, value, completion } = observed;
    const translated = translateValue(source.field, value);
    if (translated === undefined) return undefined;
    const signal = outcomes.find((outcome) => outcome === translated);
    if (signal === undefined)
      this.reportValue(observed, `is mapped to ${quote(translated)}, which is not an outcome`);
    return { source, value, completion, signal: signal ?? 'info', isGiven: true };
  }

  /** An explicit type takes precedence. A field that contradicts `ok` is reported. */
  private overridesType(statement: Statement): boolean {
    const { source, signal, completion } = statement;
    if (completion.type !== 'ok' || signal === 'ok') return false;
    if (this.layout.dialect === 'jepsen' && this.errorSources.includes(source)) return false;
    if (signal === 'not-found' || signal === 'refused') return true;
    this.reportValue(statement, 'contradicts the type ok');
    return false;
  }

  private resolve(statement: Statement, error: string | undefined): DecodedOutcome {
    const { source, value, signal, isGiven, completion } = statement;
    const { op } = completion;
    const isAmbiguous = signal === 'refused' && (queries.has(op) || op === 'contains');
    if (isAmbiguous) {
      this.reportValue(statement, `may mean that the ${op} failed or found nothing`);
    }
    const phase = decidePhase(signal, op);
    const meaning = signal === 'not-found' ? signal : phase;
    if (!isGiven && !isAmbiguous && value !== meaning)
      this.findings.guessValue(source.field.path, value, meaning);
    if (signal === 'not-found' && op === 'delete') this.findings.notes.add(uncheckedAbsence);
    const explanation = phase === 'ok' ? undefined : `${source.field.path}: ${formatValue(value)}`;
    const hasNoOutput = queries.has(op) ? signal === 'not-found' : source.field.op !== undefined;
    return { phase, hasNoOutput, isAssumed: false, error: error ?? explanation };
  }

  private reportValue(observed: Observation, problem: string): void {
    const { source, value, completion } = observed;
    const { path } = source.field;
    const meaning = guessHttpOutcome(value, completion.op);
    this.findings.report(`outcome ${path} ${formatValue(value)}`, {
      field: path,
      line: completion.line,
      problem: `${describe(observed)} ${problem}`,
      candidates: meaning ? [translate(path, value, meaning)] : [],
    });
  }
}

function createSource(field: Field, table?: SignalTable): Source {
  const signals = table ?? findSignalTable(normalizeName(field.segments.at(-1) ?? ''));
  return { field, get: compileRawGetter(field), signals, confirmed: new Set(), omitted: new Map() };
}

function describe({ source, value }: Observation): string {
  return `${quote(source.field.path)}: ${quote(value)}`;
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
    ({ signal, value }) => signal === 'not-found' && (queries.has(op) || value !== false),
  );
  return find('info') ?? find('fail') ?? error ?? notFound ?? find('refused') ?? find('ok');
}
