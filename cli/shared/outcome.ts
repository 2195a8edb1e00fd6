import { maskData } from '../../core/secrets/mask.ts';
import { escapeJson } from '../../reports/markup/terminal.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';
import type { Notice } from './ci/github.ts';
import type { FileContent } from '../../core/host/files.ts';

/** A command's text output, JSON output and exit code. */
export interface CommandOutcome {
  readonly text: string;
  readonly json: unknown;
  readonly exitCode: number;
  /**
   * Errors from writing the requested files. They are printed last, and turn exit code 0 into an
   * error.
   */
  readonly unwritten?: readonly string[];
}

/**
 * How a test ended, for a command that a CI job can gate on. `Publisher` may still amend the exit
 * code and the reason, and so passes the final ones to each renderer.
 */
export interface TestOutcome extends CommandOutcome, Outcome {
  /** What follows the headline. */
  readonly text: string;
  readonly json: object;
  /** Whether the text has its own form of the headline, such as a verdict for each file. */
  readonly hasOwnHeadline?: boolean;
  readonly renderJunit: (outcome: Outcome) => string;
  /** Also renders the job summary. */
  readonly renderMarkdown: (outcome: Outcome) => string;
  /** Present if the command has a page for `--html`. It returns undefined if that page cannot show the outcome. */
  readonly renderHtml?: (outcome: Outcome) => FileContent | Promise<FileContent> | undefined;
  /**
   * Records in a saved pass and in its pages that the command has failed after all. Resolves with
   * the write errors.
   */
  readonly revokePass?: (outcome: Outcome) => Promise<readonly string[]>;
  readonly listNotices: () => readonly Notice[];
}

/** Formats the result that `--json` prints. */
export function formatJson(json: unknown): string {
  return escapeJson(JSON.stringify(maskData(json), null, 2));
}
