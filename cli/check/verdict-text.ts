import { dirname } from 'node:path';
import type { Validity, Verdict } from '../../core/verdict/verdict.ts';
import { count, plural } from '../../reports/format.ts';
import type { CheckedFile } from '../../commands/check/check-source.ts';
import { describeCheck } from '../../commands/check/describe-check.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { escapeLine } from '../../reports/markup/terminal.ts';
import { formatEvidenceLines } from './evidence-lines.ts';
import type { Linearization } from '../../core/verdict/evidence.ts';
import { listLinearizations } from '../../reports/evidence/linearizations.ts';
import { shorten } from '../../core/visible-text.ts';
import { standardInput } from '../../histories/check/history-source.ts';

interface TextOptions {
  readonly quiet: boolean;
  readonly linearization?: boolean | undefined;
  /** The command as typed, if it checks only this file. */
  readonly command?: string | undefined;
}

/** Formats the result for one file: verdict, summary, checker, evidence and next steps. */
export function formatFileResult(
  checked: CheckedFile,
  { quiet, linearization, command }: TextOptions,
): string {
  const { file, verdict, notes } = checked;
  const title = `${verdict.valid.toUpperCase()} ${file}: ${verdict.summary}`;
  if (quiet) return escapeLine(title);
  const evidence = formatEvidenceLines(checked);
  return [
    title,
    `  ${describeCheck(checked)}, ${count(checked.tookMs)} ms`,
    ...(verdict.valid === 'invalid' ? [] : describeCoverage(checked)),
    ...notes.map((note) => `  note: ${note}`),
    ...(evidence.length === 0 ? [] : ['', ...evidence, '']),
    ...(linearization === true ? listLinearizations(verdict).flatMap(formatLinearization) : []),
    ...suggestNextSteps(checked, command).map((line) => `  next: ${line}`),
  ]
    .map(escapeLine)
    .join('\n');
}

/** Flags that are right under a condition which only the user can decide. */
type Choice = Readonly<Record<'condition' | 'flags', string>>;

function suggestNextSteps(checked: CheckedFile, typed = ''): string[] {
  const { file, verdict, operations, guessed, model, stoppedBy } = checked;
  if (stoppedBy !== undefined) return stoppedBy === 'timeout' ? ['raise --timeout'] : [];
  // The advice concerns all files, and follows the last one.
  if (verdict.details?.mayBePart === true) return [];
  if (verdict.checker === 'run')
    return [`dtest report ${shellQuote(dirname(file))} explains the run`];
  const other =
    model === null
      ? '--checker NAME chooses another checker (dtest list checkers)'
      : '--model NAME and --init JSON choose another model (dtest list models)';
  const name = file === standardInput ? '-' : shellQuote(file);
  const base = typed.startsWith('dtest check ') ? typed : `dtest check ${name}`;
  const all = `${file === standardInput ? '' : `${base} `}--json   # shows all of the evidence`;
  const choices = ((verdict.details?.choices ?? []) as readonly Choice[]).map(
    ({ condition, flags }) =>
      flags === '--write-mapping' && base.includes(' --mapping')
        ? `${condition}, change the mapping`
        : `${condition}: ${base} ${flags}`,
  );
  if (verdict.valid === 'invalid') {
    const sibling = verdict.details?.sibling as Record<'model' | 'flags', string> | undefined;
    return [
      ...choices,
      ...(sibling ? [`to check it as ${sibling.model}: ${base} ${sibling.flags}`] : []),
      ...(model === 'multi-register' ? [initialRegistersHint] : []),
      all,
      ...(guessed ? [other] : []),
    ];
  }
  if (choices.length > 0) return choices;
  if (verdict.checker === 'input') {
    const advice = (verdict.details?.advice ?? []) as readonly string[];
    if (advice.length > 0) return [[base, ...advice].join(' ')];
    return [`${base} --explain-input   # shows how the records were understood`];
  }
  if (verdict.valid === 'valid' || operations === 0) return [];
  return [
    ...(reachedSearchLimit(verdict)
      ? ['--max-steps, --max-memory and --timeout raise the limits of the search']
      : []),
    other,
  ];
}

function reachedSearchLimit({ details = {}, parts = [] }: Verdict): boolean {
  const { unknownKeys, reachedLimit } = details;
  const hasUnknownKeys = Array.isArray(unknownKeys) && unknownKeys.length > 0;
  return hasUnknownKeys || reachedLimit === true || parts.some(reachedSearchLimit);
}

const initialRegistersHint = `if the registers had initial values, use --init '{"x": 0, "y": 0}'`;

/** Formats the numbers of operations by outcome, and the assumed values. */
function describeCoverage(checked: CheckedFile): readonly string[] {
  const { counts = {}, assumed = {} } = checked;
  const operations = Object.entries(counts).map(([op, { ok, fail, info }]) => {
    const failed = fail > 0 ? `, ${count(fail)} failed` : '';
    const indeterminate = info > 0 ? `, ${count(info)} indeterminate` : '';
    return `${op} ${count(ok)} ok${failed}${indeterminate}`;
  });
  const values = Object.entries(assumed).map(([flag, value]) => `${flag} ${value}`);
  const flags = Object.keys(assumed).map((flag) => `--${flag}`);
  return [
    ...(operations.length > 0 ? [`  operations: ${operations.join('; ')}`] : []),
    ...describeOmitted(checked),
    ...(values.length > 0
      ? [`  assumed: ${values.join(', ')} (change with ${flags.join(', ')})`]
      : []),
  ];
}

/** Explains why the summary may count fewer operations than the file has. */
function describeOmitted({ verdict, operations }: CheckedFile): readonly string[] {
  if (verdict.valid !== 'valid' || verdict.checker !== 'linearizable') return [];
  const omitted = operations - Number(verdict.details?.operations ?? operations);
  if (omitted <= 0) return [];
  return [`  omitted: ${plural(omitted, 'operation')} that failed or had no visible effect`];
}

/** Formats the totals of several files: `3 files: 1 valid, 2 invalid`. */
export function formatTotals(
  outcomes: readonly (Validity | 'unreadable' | 'not checked')[],
): string {
  const parts = (['valid', 'invalid', 'unknown', 'unreadable', 'not checked'] as const)
    .map((kind) => ({ kind, number: outcomes.filter((end) => end === kind).length }))
    .filter(({ number }) => number > 0)
    .map(({ kind, number }) => `${count(number)} ${kind}`);
  return `${plural(outcomes.length, 'file')}: ${parts.join(', ')}`;
}

/** Formats the linearization of one key, one line per operation. */
function formatLinearization({ key, order }: Linearization): readonly string[] {
  const heading = key === null ? 'linearization' : `linearization of key ${shorten(key, 80)}`;
  if (order === null) {
    return ['', `  ${heading}: not found within --max-steps and --timeout`];
  }
  const width = String(order.length).length;
  const steps = order.map(({ label, process, index, state }, position) => {
    const number = String(position + 1).padStart(width);
    return `    ${number}  ${shorten(label, 120)} (process ${process}, event ${index}), state ${shorten(state, 120)}`;
  });
  return ['', `  ${heading}:`, ...steps];
}
