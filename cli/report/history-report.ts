import { basename, dirname, join, parse, resolve } from 'node:path';
import { checkAndDraw } from '../../commands/check/check-and-draw.ts';
import type { HistoryFileOptions } from '../../commands/check/settings.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { tryWriteArtifacts } from '../../results/run-directory.ts';
import { formatFileResult } from '../check/verdict-text.ts';
import { interruptible } from '../shared/interrupt.ts';
import { openInBrowser } from '../shared/open-in-browser.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

export interface HistoryReportRequest {
  readonly open: boolean;
  /** The system that the user named, for the history of a saved run. */
  readonly system: string | undefined;
  readonly fileOptions: HistoryFileOptions;
  /** The command line as typed. */
  readonly command: string;
}

/** Checks a history file in any format, and writes an HTML report next to it. */
export async function reportHistory(
  file: string,
  { open, system, fileOptions, command }: HistoryReportRequest,
): Promise<CommandOutcome> {
  using interrupt = interruptible(() => undefined);
  const call = { ...fileOptions, system, files: file, signal: interrupt.signal };
  const { files, page } = await checkAndDraw(call, command);
  const path = toReportPath(file);
  // The user did not name this path, so a link that arrived with the history is not followed.
  const unwritten =
    'result' in page
      ? await tryWriteArtifacts({ path: dirname(path) }, [
          { path: basename(path), content: page.result },
        ])
      : [`${path} was not written: ${page.stopped}`];
  const isWritten = unwritten.length === 0;
  if (open && isWritten) await openInBrowser(resolve(path));
  const [checked] = files;
  const text =
    checked !== undefined && 'verdict' in checked
      ? formatFileResult(checked, { quiet: false })
      : '';
  // The exit code reflects the rendering of the report, not the verdict.
  return {
    text: isWritten ? `${text}\n\nreport  ${path}` : text,
    json: { schema: 2, path, ...checked },
    exitCode: exitCodes.valid,
    unwritten,
  };
}

/** Maps `logs/history.edn.gz` to `logs/history.report.html`. */
function toReportPath(file: string): string {
  const { dir, name } = parse(file.replace(/\.gz$/u, ''));
  return join(dir, `${name}.report.html`);
}
