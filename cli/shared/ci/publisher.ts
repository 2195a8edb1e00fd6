import { Termination, findTermination } from '../../../core/concurrent/termination.ts';
import { messageOf } from '../../../core/failure.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import {
  type Outcome,
  exitCodeAfterFailedWrite,
  exitCodes,
  type Status,
  getStatus,
} from '../../../core/verdict/exit-codes.ts';
import { formatHeadline } from '../../../reports/headline.ts';
import { wantsColor } from '../color.ts';
import { getErrorExitCode } from '../errors.ts';
import { applyFatalError, getFatalError, watchTermination } from '../interrupt.ts';
import { onLateFailure } from '../late-failure.ts';
import type { TestOutcome } from '../outcome.ts';
import { createBareOutcome } from './bare-outcome.ts';
import { isGitHubActions, publishToGitHub } from './github.ts';
import {
  type ReportFiles,
  removeReports,
  selectReplaceable,
  validateOutputPaths,
  writeFiles,
} from './output-files.ts';

/** What every test command adds to its `--json` output (docs/schema/outcome.json). */
export interface OutcomeJson {
  readonly exitCode: Outcome['exitCode'];
  readonly outcome: { readonly status: Status; readonly reason: string };
}

/** A command line, and where it prints. */
export interface Invocation {
  /** Such as `run`. */
  readonly name: string;
  /** Finds the paths of the reports without parsing the command line, which may be wrong. */
  readonly guessFiles: () => Promise<ReportFiles>;
  /** Prints to standard output, except with `--json`. */
  readonly say: (text: string) => void;
  /** Prints to standard error. */
  readonly warn: (text: string) => void;
  /** Whether the command line has `--json`. */
  readonly isJson: boolean;
  readonly printJson: (json: unknown) => void;
}

const unfinished: Outcome = {
  exitCode: exitCodes.unknown,
  reason: 'dtest has not finished; if it is no longer running, it was killed',
};

/**
 * Ends a command in exactly one outcome, and derives from it the headline, the exit code, the JSON,
 * the JUnit and Markdown files, and the output for GitHub. An error and a termination are outcomes too.
 */
export class Publisher {
  readonly #invocation: Invocation;
  #files: ReportFiles | undefined;
  /** The outcome whose headline has been printed, and the exit code that this headline stood for. */
  #announced: { readonly tested: TestOutcome; readonly exitCode: number } | undefined;
  /** The outcome that the saved result has, if the command went on after saving it. */
  #saved: TestOutcome | undefined;
  #exitCode: Promise<number> | undefined;

  constructor(invocation: Invocation) {
    this.#invocation = invocation;
  }

  /**
   * Takes the paths of the reports, before the work starts. Until it ends, they say that it is
   * unfinished, so that not even SIGKILL leaves the pass of an earlier command there.
   */
  async reserveFiles({ junit, markdown, html }: ReportFiles): Promise<void> {
    const files = { junit, markdown, html };
    await validateOutputPaths(files);
    this.#files = files;
    const replaceable = await selectReplaceable(files);
    await removeReports({ html: replaceable.html });
    await writeReports(replaceable, this.#createBare(unfinished), unfinished);
  }

  /** Prints the headline of a verdict that is saved, while its reports are still being rendered. */
  announce(tested: TestOutcome): void {
    const outcome = this.#amend(tested, []);
    this.#announced = { tested, exitCode: outcome.exitCode };
    this.#invocation.say(formatHeadline(outcome, wantsColor()));
  }

  /** Takes the outcome of a saved result, whose pages must follow if further work fails or is cut short. */
  trackSaved(tested: TestOutcome): void {
    this.#saved = tested;
  }

  /** Runs a test and publishes its outcome. An error is rethrown afterwards, for `main` to print. */
  async publish(test: () => Promise<TestOutcome | null>): Promise<void> {
    const createCutShort = (cause = findTermination(termination.signal)): TestOutcome => {
      const reason = `${cause?.message} before there was a verdict`;
      return this.#announced?.tested ?? this.#createBare({ exitCode: exitCodes.unknown, reason });
    };
    using termination = watchTermination(() => this.#end(createCutShort()));
    try {
      const tested = await test();
      if (tested !== null) process.exitCode = await this.#end(tested);
    } catch (error) {
      if (error instanceof Termination) {
        process.exitCode = await this.#end(createCutShort(error));
        return;
      }
      const exitCode = getErrorExitCode(error);
      // Nodes and helpers may have received the signal too, so an error after it is only its echo.
      if (termination.signal.aborted && exitCode === exitCodes.error) {
        this.#invocation.warn(`dtest: ${messageOf(error).replaceAll('\n', '\n  ')}`);
        process.exitCode = await this.#end(createCutShort());
        return;
      }
      const reason = maskSecrets(messageOf(error));
      // The printed error is its headline, unless another one needs to be corrected.
      await this.#end({ ...this.#createBare({ exitCode, reason }), hasOwnHeadline: true });
      throw error;
    }
  }

  #createBare(outcome: Outcome): TestOutcome {
    return createBareOutcome(outcome, this.#invocation.name);
  }

  /** The deadline after SIGTERM and the command itself may both get here, and the first one counts. */
  #end(tested: TestOutcome): Promise<number> {
    this.#exitCode ??= this.#output(tested).catch((error: unknown) => {
      this.#exitCode = undefined;
      throw error;
    });
    return this.#exitCode;
  }

  async #output(tested: TestOutcome): Promise<number> {
    const files = this.#files ?? (await this.#recoverFiles());
    const unwritten = [
      ...(tested.unwritten ?? []),
      ...(await writeReports(files, tested, this.#amend(tested, []))),
    ];
    const shown = this.#amend(tested, unwritten);
    unwritten.push(...(await writePage(files, tested, shown)));
    const outcome = this.#amend(tested, unwritten);
    if (outcome.exitCode !== tested.exitCode) {
      await writeReports(await selectReplaceable(files), tested, outcome);
    }
    if (outcome.exitCode !== shown.exitCode) await rewritePage(files, tested, outcome);
    const { exitCode, revokePass } = this.#saved ?? tested;
    if (outcome.exitCode === exitCodes.valid) {
      onLateFailure(async (failure) => {
        await writeReports(await selectReplaceable(files), tested, failure);
        await rewritePage(files, tested, failure);
        await revokePass?.(failure);
      });
    } else if (exitCode === exitCodes.valid) {
      unwritten.push(...((await revokePass?.(outcome)) ?? []));
    }
    // An annotation may need a history to be read again.
    if (isGitHubActions()) {
      const summary = tested.renderMarkdown(outcome);
      await publishToGitHub({ notices: tested.listNotices(), summary });
    }
    this.#print(tested, outcome);
    for (const line of unwritten) this.#invocation.warn(line);
    return outcome.exitCode;
  }

  /** Finds the paths of the reports if the command ended before it could reserve them. */
  async #recoverFiles(): Promise<ReportFiles> {
    const files = await selectReplaceable(await this.#invocation.guessFiles());
    await removeReports({ html: files.html });
    return files;
  }

  #amend(tested: Outcome, unwritten: readonly string[]): Outcome {
    const { reason } = tested;
    const fatalError = getFatalError();
    if (fatalError !== undefined && applyFatalError(tested.exitCode) === exitCodes.error)
      return { exitCode: exitCodes.error, reason: fatalError };
    const exitCode =
      unwritten.length === 0 ? tested.exitCode : exitCodeAfterFailedWrite(tested.exitCode);
    if (exitCode === tested.exitCode) return { exitCode, reason };
    return { exitCode, reason: `the test passed, but ${unwritten.join('; ')}` };
  }

  #print(tested: TestOutcome, outcome: Outcome): void {
    const { say, printJson, isJson } = this.#invocation;
    const { exitCode, reason } = outcome;
    if (isJson) {
      const status = getStatus(outcome);
      const added: OutcomeJson = { exitCode, outcome: { status, reason } };
      printJson({ ...tested.json, ...added });
      return;
    }
    const isShown =
      this.#announced === undefined
        ? tested.hasOwnHeadline === true && reason === tested.reason
        : exitCode === this.#announced.exitCode;
    if (!isShown) say(formatHeadline(outcome, wantsColor()));
    const { text } = tested;
    if (text !== '') say(text);
  }
}

/** Resolves with the write errors. */
function writeReports(
  { junit, markdown }: ReportFiles,
  { renderJunit, renderMarkdown }: TestOutcome,
  outcome: Outcome,
): Promise<readonly string[]> {
  return writeFiles([
    [junit, () => renderJunit(outcome)],
    [markdown, () => renderMarkdown(outcome)],
  ]);
}

/** Replaces a page that shows an earlier outcome. If the new one cannot be written, no page remains. */
async function rewritePage(
  files: ReportFiles,
  tested: TestOutcome,
  outcome: Outcome,
): Promise<void> {
  const { html } = await selectReplaceable(files);
  await removeReports({ html });
  await writePage({ html }, tested, outcome);
}

/** Resolves with the write errors. The page comes last, so that it can show those of the other reports. */
async function writePage(
  { html }: ReportFiles,
  { renderHtml }: TestOutcome,
  outcome: Outcome,
): Promise<readonly string[]> {
  if (html === undefined || renderHtml === undefined) return [];
  const page = await renderHtml(outcome);
  if (page === undefined) return [`${html} was not written, because it would show a pass`];
  return writeFiles([[html, () => page]]);
}
