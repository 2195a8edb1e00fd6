import { type LogPattern, commonPatterns, findLogPattern } from '../../checkers/log-patterns.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { isLogText, listExpectedExits } from '../findings/expected-exits.ts';
import type { Declarations } from '../findings/observation.ts';
import { parseAssertion, parseGoal } from './assertions.ts';
import { isProcessNote, removeTimeLabel } from './line-times.ts';
import { listDeclaredPatterns, maskedMatchNote, mayReportCrash } from './analyze.ts';
import { detectException, maxReportLines, normalizeLine } from './uncaught-exceptions.ts';
import { detectReport, endsReport, maxDetectorLines } from './detector-reports.ts';

/** A longer line continues on the next one, with an overlap so that no match is split. */
const maxLineLength = 16_384;
const overlapLength = 1024;

/**
 * Reduces a log of any length to its tail and the earlier lines that the analysis looks for, so that
 * both have the same verdict, and masks it. Each kind of line has its own limit, and cannot crowd out another.
 */
export class LogExcerpt {
  /** Whether so many crashes were logged that some were dropped, which may lack the others' excuse. */
  hasOverflowed = false;
  readonly #declared: readonly LogPattern[];
  readonly #expectedTexts: readonly string[];
  readonly #watchedLines: readonly string[];
  readonly #maxLength: number;
  readonly #kept: string[] = [];
  readonly #lengthByKind = new Map<string, number>();
  /** The lines that have not been kept or omitted yet. */
  readonly #window: { readonly text: string; isKept?: true }[] = [];
  #scannedLines = 0;
  #addedLength = 0;
  #omittedLines = 0;
  /** How many more lines may belong to a report that has not ended yet. */
  #openReportLines = 0;
  #partialLine = '';

  /** `maxLength` is the number of characters of the tail, and of each kind of line. */
  constructor(declarations: Declarations, maxLength = 1 << 20) {
    this.#declared = listDeclaredPatterns(declarations);
    this.#expectedTexts = listExpectedExits(declarations).filter(isLogText);
    this.#watchedLines = declarations.plan.watchedLines ?? [];
    this.#maxLength = maxLength;
  }

  add(chunk: string): void {
    const lines = (this.#partialLine + chunk).split('\n');
    const last = lines.pop() ?? '';
    for (const line of lines) this.#window.push({ text: this.#wrap(line) });
    this.#partialLine = this.#wrap(last);
    this.#addedLength += chunk.length;
    if (this.#addedLength > 2 * this.#maxLength) this.#trim();
  }

  finish(): string {
    this.#trim();
    this.#noteOmission();
    const lines = [...this.#kept, ...this.#window.map(({ text }) => text), this.#partialLine];
    if (this.#declared.length === 0) return maskSecrets(lines.join('\n'));
    return lines.map((line) => this.#mask(line)).join('\n');
  }

  /** Notes a match of a declared pattern that the mask would destroy. */
  #mask(line: string): string {
    const masked = maskSecrets(line);
    if (masked === line) return line;
    const [before, after] = [line, masked].map((each) =>
      findLogPattern(removeTimeLabel(each), this.#declared),
    );
    return before === undefined || after !== undefined ? masked : `${masked} ${maskedMatchNote}`;
  }

  /** Adds all parts of a long line but the last, which it returns. */
  #wrap(line: string): string {
    // Half of a secret could not be masked later.
    let rest = line.length > 2 * maxLineLength ? this.#mask(line) : line;
    while (rest.length > 2 * maxLineLength) {
      this.#window.push({ text: rest.slice(0, maxLineLength) });
      rest = `…${rest.slice(maxLineLength - overlapLength)}`;
    }
    return rest;
  }

  /** Scans the lines before the tail, and removes them from the window. */
  #trim(): void {
    this.#addedLength = 0;
    let length = 0;
    const tailAt = this.#window.findLastIndex(
      ({ text }) => (length += text.length + 1) > this.#maxLength,
    );
    // A detector looks this far back, and as far ahead.
    const count = Math.min(tailAt + 1, this.#window.length - 2 * maxReportLines);
    if (count <= 0) return;
    const normalized = this.#window
      .slice(0, count + 2 * maxReportLines)
      .map(({ text }) => normalizeLine(text));
    for (let at = this.#scannedLines; at < count + maxReportLines; at++) this.#scan(normalized, at);
    this.#scannedLines = maxReportLines;
    for (const { text, isKept } of this.#window.splice(0, count)) {
      if (isKept) {
        this.#noteOmission();
        // A substring would keep its whole chunk in memory.
        this.#kept.push(structuredClone(text));
      } else this.#omittedLines++;
    }
  }

  #scan(normalized: readonly string[], at: number): void {
    const labeled = this.#window[at]?.text ?? '';
    const line = removeTimeLabel(labeled);
    if (findLogPattern(line, this.#declared) !== undefined) this.#keep('declared', at);
    if (isProcessNote(labeled) || (parseAssertion(line) ?? 'passed') !== 'passed')
      this.#keep('crash', at);
    if (parseGoal(line) !== undefined) this.#keep('goal', at);
    for (const text of this.#watchedLines) if (line.includes(text)) this.#keep(`bug ${text}`, at);
    const name = findLogPattern(line, commonPatterns)?.name;
    if (name !== undefined && !this.#isExpected(line)) {
      this.#keep(mayReportCrash(line) ? 'crash' : name, at);
    }
    this.#scanForReport(normalized, at);
    const exception = detectException(normalized, at);
    if (exception === null) return;
    const { lines, message, isConclusive, span } = exception;
    if (lines.some((each) => this.#isExpected(each))) this.#keep('expected', ...span);
    else if (isConclusive) this.#keep('crash', ...span);
    else this.#keep(`trace ${findLogPattern(message, commonPatterns)?.name ?? ''}`, ...span);
  }

  /** A detector's report can be longer than the window, and is then kept line by line. */
  #scanForReport(normalized: readonly string[], at: number): void {
    const report = detectReport(normalized, at);
    if (report !== undefined) this.#openReportLines = report.isComplete ? 0 : maxDetectorLines;
    if (report?.isComplete === true) this.#keep('crash', at, report.end);
    if (this.#openReportLines === 0) return;
    this.#keep('crash', at);
    this.#openReportLines = endsReport(normalized[at] ?? '') ? 0 : this.#openReportLines - 1;
  }

  #isExpected(line: string): boolean {
    return this.#expectedTexts.some((text) => line.includes(text));
  }

  #keep(kind: string, from: number, to = from + 1): void {
    let length = this.#lengthByKind.get(kind) ?? 0;
    if (length > this.#maxLength) {
      this.hasOverflowed ||= kind === 'crash';
      return;
    }
    for (const line of this.#window.slice(Math.max(0, from), to)) {
      line.isKept = true;
      length += line.text.length + 1;
    }
    this.#lengthByKind.set(kind, length);
  }

  #noteOmission(): void {
    if (this.#omittedLines > 0) this.#kept.push(`[dtest] lines omitted: ${this.#omittedLines}`);
    this.#omittedLines = 0;
  }
}
