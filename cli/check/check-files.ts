import {
  type CheckResult,
  type UnreadableFile,
  check,
  checkBriefly,
} from '../../commands/check/check.ts';
import { type DrawnCheck, checkAndDraw } from '../../commands/check/check-and-draw.ts';
import type { CheckedFile } from '../../commands/check/check-source.ts';
import type { CheckStep } from '../../histories/check/check-request.ts';
import type { checkOptions } from '../../commands/check/options.ts';
import { UsageError } from '../../core/failure.ts';
import type { Given } from '../../core/options/option.ts';
import { escapeLine } from '../../reports/markup/terminal.ts';
import { exitCodeOf, exitCodes } from '../../core/verdict/exit-codes.ts';
import { checkJunit, checkMarkdown } from '../shared/ci/check-report.ts';
import { isGitHubActions } from '../shared/ci/github.ts';
import { checkNotices } from '../shared/ci/notices.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { withProgress } from '../shared/with-progress.ts';
import { parseCheckerFlags } from '../../plan/options/option-values.ts';
import { formatJoinAdvice, replaceFiles } from './join-advice.ts';
import { describeChecking } from './progress.ts';
import { formatFileResult, formatTotals } from './verdict-text.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';

/** The command-line flags of `dtest check`. */
export interface CheckFlags extends Given<typeof checkOptions> {
  readonly checkers: readonly string[];
  /** A model name or a model file. */
  readonly model: string | undefined;
  /** The command line as typed. */
  readonly command: string;
  /** The string value of each checker flag that was given, by flag name. */
  readonly options: Readonly<Record<string, string>>;
  readonly html?: string | undefined;
  readonly junit?: string | undefined;
  readonly markdown?: string | undefined;
  readonly quiet: boolean;
  /** Whether results are printed as JSON, which disables progress output. */
  readonly json: boolean;
}

/** The `--json` output (docs/schema/check.json). */
export interface CheckJson extends Pick<CheckResult, 'valid'> {
  readonly schema: 2;
  readonly files: readonly CheckedFile[];
  readonly unreadable: readonly UnreadableFile[];
}

/** Checks history files, and returns the outcome of `dtest check`. */
export async function checkFiles(
  paths: readonly string[],
  flags: CheckFlags,
): Promise<TestOutcome> {
  const { checkers, model, options, command, html, junit, markdown, quiet, json, ...reading } =
    flags;
  if (html !== undefined && paths.length > 1) {
    throw new UsageError(`expected one history to draw with --html, got ${paths.length}`);
  }
  const startedAt = new Date().toISOString();
  const call = {
    ...reading,
    ...parseCheckerFlags(options),
    files: paths,
    checker: checkers,
    model,
  };
  const progressOptions = {
    quiet: quiet || json || !process.stderr.isTTY,
    describe: describeChecking(),
    callsUserFunctions: false,
    ending: 'ending with what is known so far; press Ctrl-C again to stop at once',
  };
  // Reports need the evidence of every file, and so does the one line per file of --quiet.
  const isTextOnly =
    !json && !quiet && junit === undefined && markdown === undefined && !isGitHubActions();
  const checkAll = isTextOnly ? checkBriefly : check;
  const checked = await withProgress<CheckStep, CheckResult & Partial<DrawnCheck>>(
    progressOptions,
    (progress) =>
      html === undefined
        ? checkAll({ ...call, ...progress })
        : checkAndDraw({ ...call, ...progress }, command),
  );
  return createOutcome(paths, checked, { ...flags, startedAt });
}

function createOutcome(
  paths: readonly string[],
  { valid, files, page }: CheckResult & Partial<DrawnCheck>,
  flags: CheckFlags & { readonly startedAt: string },
): TestOutcome {
  const { startedAt, command, html } = flags;
  const checkedFiles = files.filter((file) => 'verdict' in file);
  const unreadable = files.filter((file) => 'error' in file);
  const outcomes = [
    ...files.map((file) => ('verdict' in file ? file.verdict.valid : 'unreadable')),
    ...paths.slice(files.length).map(() => 'not checked' as const),
  ];
  // No argument can contain this placeholder.
  const template = replaceFiles(flags.command, paths, '\0');
  const getCommand = (file: string): string | undefined => {
    if (paths.length === 1) return flags.command;
    return template.includes('\0') ? template.replace('\0', () => shellQuote(file)) : undefined;
  };
  const report = { startedAt, command, files: checkedFiles, unreadable };
  const only = paths.length === 1 ? checkedFiles[0] : undefined;
  const exitCode = unreadable.length > 0 ? exitCodes.badInput : exitCodeOf(valid, true);
  return {
    exitCode,
    reason: only?.verdict.summary ?? formatTotals(outcomes),
    hasOwnHeadline: true,
    get text() {
      const results = files.map((file) =>
        'verdict' in file
          ? formatFileResult(file, { ...flags, command: getCommand(file.file) })
          : formatUnreadable(file),
      );
      const mayBeParts = checkedFiles.some(({ verdict }) => verdict.details?.mayBePart === true);
      const advice = mayBeParts ? formatJoinAdvice(paths, flags.command) : [];
      const total = paths.length > 1 ? [[formatTotals(outcomes), ...advice].join('\n')] : [];
      return [...results, ...total].join(flags.quiet ? '\n' : '\n\n');
    },
    json: { schema: 2, valid, files: checkedFiles, unreadable } satisfies CheckJson,
    renderJunit: (outcome) => checkJunit(report, outcome),
    renderMarkdown: (outcome) => checkMarkdown(report, outcome),
    listNotices: () => checkNotices(checkedFiles, unreadable),
    ...(page !== undefined &&
      ('result' in page
        ? // The process of the check has drawn the page, before the outcome was final.
          { renderHtml: (outcome) => (outcome.exitCode === exitCode ? page.result : undefined) }
        : { unwritten: [`${html} was not written: ${page.stopped}`] })),
  };
}

/** Most messages already include the file name and line number. */
function formatUnreadable({ file, error }: UnreadableFile): string {
  return escapeLine(`UNREADABLE ${error.startsWith(file) ? '' : `${file}: `}${error}`);
}
