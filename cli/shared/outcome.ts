import { maskData } from '../../core/secrets/mask.ts';
import { escapeJson } from '../../reports/markup/terminal.ts';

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

/** Formats the result that `--json` prints. */
export function formatJson(json: unknown): string {
  return escapeJson(JSON.stringify(maskData(json), null, 2));
}
