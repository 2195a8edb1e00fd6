import type { Json, JsonObject } from '../../core/json.ts';
import {
  type EventType,
  type OutcomeSignal,
  type SignalTable,
  commentNames,
  conventionalNames,
  decidePhase,
  definiteRefusals,
  errorValues,
  findSignalTable,
  guessHttpOutcome,
  isOutcomeField,
  isPlainNegative,
  isVagueFailure,
  lookUpValue,
  normalizeName,
  outcomes,
  queries,
  statusValues,
  transportError,
} from './conventions.ts';
import { type InputReport, quote } from './input-report.ts';
import {
  type Field,
  type Getter,
  type Layout,
  compileGetter,
  compileRawGetter,
  isBlank,
  isCustomLayout,
  translateValue,
} from './layout.ts';
import { formatValue } from './mapping.ts';
import { type Ambiguity, type Reading, ifSo, translate } from './ambiguity.ts';
import { ReadErrors, maxPatterns, toErrorPattern } from './read-errors.ts';
import type { FileTotals } from './file-totals.ts';
import { parseReason } from '../../core/history/reason.ts';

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
  private readonly sources: Source[];
  private readonly errorSources: Source[];
  private readonly scopedSources: readonly Source[];
  private readonly known: KnownOutcome[] = [];
  private readonly getKey: Getter;
  private readonly readErrors = new ReadErrors();
  /** Questions about reads that failed without an error text. */
  private readonly unexplainedFailures = new Map<Json | undefined, Ambiguity>();

  constructor(layout: Layout, inputReport: InputReport) {
    this.layout = layout;
    this.inputReport = inputReport;
    this.getKey = compileGetter(layout.fields.key);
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
    this.inputReport.guessedFields.add(`${isError ? 'error' : 'outcome'}=${path}`);
    return true;
  }

  decode(record: JsonObject, completion: Completion): DecodedOutcome {
    for (const source of this.scopedSources) {
      if (source.field.op !== completion.op) continue;
      const given = this.readGiven({ source, value: source.get(record), completion });
      if (given === undefined) continue;
      // A flag is also false after an error, so the other fields still count.
      const isFlag = given.value === false && !definiteRefusals.has(completion.op);
      if (isFlag && this.sources.some(({ field }) => field.path === source.field.path))
        return this.combine(record, completion, this.readError(record, completion), given);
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
    scoped?: Statement,
  ): DecodedOutcome {
    const statements: Statement[] = [];
    for (const source of this.sources) {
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
      if (completion.type !== 'ok') this.reviewError(record, error, statements);
      return { ...unqualified[completion.type], error: text };
    }
    this.compareSignals(
      record,
      decisive,
      error === undefined ? statements : [...statements, error],
    );
    for (const statement of statements) this.reviewFailure(statement, decisive);
    if (!decisive.isGiven && decisive.signal !== 'not-found') {
      this.reviewError(record, error, statements);
      if (error === undefined) this.reviewNegative(record, decisive, statements);
    }
    return this.resolve(decisive, text);
  }

  private reviewError(
    record: JsonObject,
    error: Statement | undefined,
    others: readonly Statement[],
  ): void {
    const isTimeout = ({ signal, value }: Statement): boolean =>
      signal === 'info' && (value === true || transportError.test(formatValue(value)));
    if (error === undefined || error.signal === 'fail' || others.some(isTimeout)) return;
    // dtest's export says why an operation failed.
    if (parseReason(record.reason) !== undefined) return;
    const { source, value, completion } = error;
    const { op, line } = completion;
    this.readErrors.take({ op, line, path: source.field.path, value, key: this.getKey(record) });
  }

  /** A bare "no" is read in the weakest way, as indeterminate. It may say more. */
  private reviewNegative(record: JsonObject, decisive: Statement, all: readonly Statement[]): void {
    const { source, value, signal, completion } = decisive;
    const { op, line } = completion;
    if (signal === 'ok' || this.layout.dialect === 'function') return;
    const mean = (outcome: string): Reading =>
      translate(`${source.field.path}@${op}`, value, outcome);
    const ask = (...alternatives: Ambiguity['alternatives']): Ambiguity => ({
      question: `line ${line}: what does ${describe(decisive)} say about this ${op}?`,
      assumed: mean('info'),
      alternatives,
      threatens: 'valid',
      kind: alternatives.length === 1 ? 'dominant' : 'independent',
    });
    const absent = { condition: 'if it found nothing', reading: mean('not-found') };
    if (signal !== 'refused') {
      if (!queries.has(op) || this.unexplainedFailures.has(value)) return;
      if (isVagueFailure(value) || (signal === 'fail' && hasComment(record)))
        this.unexplainedFailures.set(value, ask(absent));
      return;
    }
    if (decidePhase(signal, op) !== 'info') return;
    const failed = { condition: 'if it certainly had no effect', reading: mean('fail') };
    const succeeded = { condition: 'if it succeeded anyway', reading: mean('ok') };
    const isConfirmed = completion.type === 'ok' || all.some((each) => each.signal === 'ok');
    const others = [...(op === 'delete' ? [absent] : []), ...(isConfirmed ? [succeeded] : [])];
    this.inputReport.addAmbiguity(ask(queries.has(op) ? absent : failed, ...others));
  }

  /** The flag such as `found`, if the records have one. */
  findPresenceFlag(): Field | undefined {
    return this.sources.find(({ signals }) => signals.get('false') === 'not-found')?.field;
  }

  /** The fields that report outcomes and errors, including those that were adopted. */
  listFields(): Record<'outcome' | 'error', readonly Field[]> {
    return {
      outcome: this.sources.map(({ field }) => field),
      error: this.errorSources.map(({ field }) => field),
    };
  }

  private reviewFailure(statement: Statement, decisive: Statement): void {
    const { source, value, signal, isGiven, completion } = statement;
    const { op, line } = completion;
    if (isGiven || (signal !== 'refused' && signal !== 'fail')) return;
    const { path } = source.field;
    if (!isPlainNegative(value)) {
      this.inputReport.noteFailure(path, value, line);
      return;
    }
    // The meaning of `false` depends on the operation.
    const scope = signal === 'refused' ? op : undefined;
    if (decisive.signal === 'info') this.inputReport.trustFailure(path, value, scope);
    else if (statement === decisive && decidePhase(signal, op) === 'fail')
      this.inputReport.doubtFailure(path, value, line, scope);
  }

  /** Reports a second field that contradicts the one that decides the outcome. */
  private compareSignals(record: JsonObject, decisive: Statement, all: readonly Statement[]): void {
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
    // A read has no effect either way.
    if (success === undefined && queries.has(completion.op)) return;
    const isOverflow =
      this.inputReport.ambiguities.size >= maxPatterns && this.errorSources.includes(source);
    const pattern = isOverflow ? '*' : toErrorPattern(changed, this.getKey(record));
    const doubt = success === undefined ? 'can it have taken effect?' : 'did it succeed?';
    this.inputReport.addAmbiguity({
      question: `line ${completion.line}: this operation has ${describe(decisive)}, but also ${describe(other)}; ${doubt}`,
      assumed: translate(decisive.source.field.path, value, signal),
      alternatives: ifSo(translate(source.field.path, pattern, other.signal)),
      threatens: success === undefined ? 'invalid' : 'valid',
      kind: 'dominant',
    });
  }

  /** Whether an outcome field reports a definite failure. */
  hasFailed(record: JsonObject): boolean {
    return this.sources.some(({ field, get, signals }) => {
      const value = get(record);
      return (translateValue(field, value) ?? lookUpValue(signals, value)) === 'fail';
    });
  }

  /** Reports the failed reads that may be answers, and outcome fields that only some successes have. */
  finish({ hasEmptyResults }: FileTotals, isFromJepsen: boolean): void {
    // Another recorder may borrow Jepsen's field names without its conventions.
    const isBorrowed = !isFromJepsen && !hasEmptyResults;
    this.readErrors.finish(this.inputReport, isCustomLayout(this.layout) || isBorrowed);
    // A recorder that reports an absent key as a success does not also report it as a failure.
    if (!hasEmptyResults)
      for (const each of this.unexplainedFailures.values()) this.inputReport.addAmbiguity(each);
    for (const { field, confirmed, omitted } of this.sources) {
      for (const [op, line] of omitted) {
        // Go omits `"ok": false`, possibly in every cas of a file.
        if (!confirmed.has(op) && !(op === 'cas' && confirmed.size > 0)) continue;
        this.inputReport.report(`omitted ${field.path}`, {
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
    this.reportValue(observed, 'is not a known outcome', true);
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
    const isAmbiguous = signal === 'refused' && op === 'contains';
    if (isAmbiguous) {
      this.reportValue(statement, `may mean that the ${op} failed or found nothing`, true);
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

  private reportValue(observed: Observation, problem: string, isContained = false): void {
    const { source, value, completion } = observed;
    const { path } = source.field;
    const meaning = guessHttpOutcome(value, completion.op);
    this.inputReport.report(`outcome ${path} ${formatValue(value)}`, {
      field: path,
      line: completion.line,
      problem: `${describe(observed)} ${problem}`,
      value,
      isContained,
      candidates: meaning ? [translate(path, value, meaning)] : [],
    });
  }
}

function createSource(field: Field, table?: SignalTable): Source {
  const signals = table ?? findSignalTable(normalizeName(field.segments.at(-1) ?? ''));
  return { field, get: compileRawGetter(field), signals, confirmed: new Set(), omitted: new Map() };
}

/** A field of free text may give the reason for a failure. */
function hasComment(record: JsonObject): boolean {
  return Object.entries(record).some(
    ([name, value]) => commentNames.has(normalizeName(name)) && !isBlank(value),
  );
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
    ({ signal, value, isGiven }) =>
      signal === 'not-found' &&
      (queries.has(op) || value !== false || (isGiven && op === 'delete')),
  );
  return find('info') ?? find('fail') ?? error ?? notFound ?? find('refused') ?? find('ok');
}
