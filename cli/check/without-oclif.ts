// `dtest check FILE…` has nothing to parse, and loading oclif takes longer than checking a small history.
import { delayJitOptimization, smallCheckFlags } from '../../api/compile-late.ts';
import { checkOptions } from '../../api/check/options.ts';
import { validateOptions } from '../../api/options/accept.ts';
import { shellQuote } from '../../core/shell-quote.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import { wantsColor } from '../shared/color.ts';
import { formatJson } from '../shared/outcome.ts';

/** Whether a command line is `check` and file names, with no flag but `--json`. */
export function isPlainCheck([command, ...args]: readonly string[]): boolean {
  const files = args.filter((word) => word !== '--json');
  return command === 'check' && files.length > 0 && files.every((word) => /^[^-]/.test(word));
}

/** Runs `dtest check` with the default of every other flag, and sets `process.exitCode`. */
export async function checkWithoutOclif(args: readonly string[]): Promise<void> {
  const files = args.filter((word) => word !== '--json');
  const json = files.length < args.length;
  const { checkFiles } = await import('./check-files.ts');
  delayJitOptimization(smallCheckFlags);
  const outcome = await checkFiles(files, {
    ...validateOptions(checkOptions, {}),
    checkers: [],
    model: undefined,
    options: {},
    quiet: false,
    json,
    command: ['dtest', 'check', ...args.map(shellQuote)].join(' '),
  });
  const output = json
    ? formatJson(outcome.json)
    : escapeOutput(outcome.text, { keepColors: wantsColor() });
  process.stdout.write(`${output}\n`);
  process.exitCode = outcome.exitCode;
}
