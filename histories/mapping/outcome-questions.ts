import type { Json, JsonObject } from '../../core/json.ts';
import {
  commentNames,
  decidePhase,
  guessHttpOutcome,
  isPlainNegative,
  isVagueFailure,
  lookUpValue,
  normalizeName,
  queries,
  statusValues,
  transportError,
} from './conventions.ts';
import { type InputReport, quote } from './input-report.ts';
import { type Getter, type Layout, compileGetter, isBlank, isCustomLayout } from './layout.ts';
import { formatValue } from './mapping.ts';
import { type Ambiguity, type Reading, ifSo, translate } from './ambiguity.ts';
import { type Observation, type OutcomeFields, type Statement } from './outcome-fields.ts';
import { ReadErrors, maxPatterns, toErrorPattern } from './read-errors.ts';
import type { FileTotals } from './file-totals.ts';
import { parseReason } from '../../core/history/reason.ts';

/** Turns the outcomes that have another reading into questions and problems of the input report. */
export class OutcomeQuestions {
  private readonly layout: Layout;
  private readonly inputReport: InputReport;
  private readonly fields: OutcomeFields;
  private readonly getKey: Getter;
  private readonly readErrors = new ReadErrors();
  /** Questions about reads that failed without an error text. */
  private readonly unexplainedFailures = new Map<Json | undefined, Ambiguity>();

  constructor(layout: Layout, inputReport: InputReport, fields: OutcomeFields) {
    this.layout = layout;
    this.inputReport = inputReport;
    this.fields = fields;
    this.getKey = compileGetter(layout.fields.key);
  }

  reviewError(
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
  reviewNegative(record: JsonObject, decisive: Statement, all: readonly Statement[]): void {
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

  reviewFailure(statement: Statement, decisive: Statement): void {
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
  compareSignals(record: JsonObject, decisive: Statement, all: readonly Statement[]): void {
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
      this.inputReport.ambiguities.size >= maxPatterns && this.fields.errorSources.includes(source);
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

  reportValue(observed: Observation, problem: string, isContained = false): void {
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

  /** Reports the failed reads that may be answers, and outcome fields that only some successes have. */
  finish({ hasEmptyResults }: FileTotals, isFromJepsen: boolean): void {
    // Another recorder may borrow Jepsen's field names without its conventions.
    const isBorrowed = !isFromJepsen && !hasEmptyResults;
    this.readErrors.finish(this.inputReport, isCustomLayout(this.layout) || isBorrowed);
    // A recorder that reports an absent key as a success does not also report it as a failure.
    if (!hasEmptyResults)
      for (const each of this.unexplainedFailures.values()) this.inputReport.addAmbiguity(each);
    for (const { field, confirmed, omitted } of this.fields.sources) {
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
