// `dtest check FILE…` has nothing to parse, and loading oclif takes longer than checking a small history.
import { delayJitOptimization, smallCheckFlags } from '../../api/compile-late.ts';
import { checkOptions } from '../../api/check/options.ts';
import { validateOptions } from '../../api/options/accept.ts';
import { shellQuote } from '../../core/shell-quote.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import { wantsColor } from '../shared/color.ts';

/** Whether a command line is `check` and file names. */
export function isCheckWithoutFlags([command, ...args]: readonly string[]): boolean {
  return command === 'check' && args.length > 0 && args.every((word) => /^[^-]/.test(word));
}

/** Runs `dtest check` with the default of every flag, and sets `process.exitCode`. */
export async function checkWithoutFlags(files: readonly string[]): Promise<void> {
  const { checkFiles } = await import('./check-files.ts');
  delayJitOptimization(smallCheckFlags);
  const { text, exitCode } = await checkFiles(files, {
    ...validateOptions(checkOptions, {}),
    checkers: [],
    model: undefined,
    options: {},
    quiet: false,
    json: false,
    command: ['dtest', 'check', ...files.map(shellQuote)].join(' '),
  });
  process.stdout.write(`${escapeOutput(text, { keepColors: wantsColor() })}\n`);
  process.exitCode = exitCode;
}
