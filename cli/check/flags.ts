import { Flags } from '@oclif/core';
import { checkerOptions, describeCheckerFlag } from '../../histories/check/checker-options.ts';
import { pickCheckerFlags, parseCheckerFlags } from '../../plan/options/option-values.ts';
import { checkOptions, readingOptions } from '../../commands/check/options.ts';
import type { HistoryFileOptions } from '../../commands/check/settings.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { flagsFor, junitFlag, markdownFlag, optionsAmong } from '../shared/flags.ts';

/** The flags that select and configure checkers, for every command that checks history files. */
const checkerFlags = {
  checker: Flags.string({
    char: 'c',
    multiple: true,
    multipleNonGreedy: true,
    delimiter: ',',
    helpGroup: 'Checker',
    helpValue: 'NAME',
    description:
      'Checkers to run, comma-separated; see `dtest list checkers`. Default: inferred from the operations.',
  }),
  model: Flags.string({
    char: 'm',
    helpGroup: 'Checker',
    helpValue: 'NAME',
    description:
      'Model for the linearizable and sequential checkers: a name from `dtest list models`, or the file of a custom model, such as ./my-model.ts.',
  }),
  ...optionFlags(),
};

/** The flags with which another command reads and checks a history file as `dtest check` does. */
export const historyFileFlags = { ...checkerFlags, ...flagsFor(readingOptions) };

/**
 * Extracts and validates the options for reading and checking a history file from parsed
 * command-line flags.
 */
export function pickHistoryFileOptions(
  flags: Readonly<Record<string, unknown>>,
): HistoryFileOptions {
  return {
    ...validateOptions(readingOptions, optionsAmong(readingOptions, flags)),
    ...parseCheckerFlags(pickCheckerFlags(flags)),
    checker: flags.checker as readonly string[] | undefined,
    model: flags.model as string | undefined,
  };
}

/** These reports need a verdict, so the flags that skip the check exclude them. */
const reportFlags = ['html', 'junit', 'markdown'];

export const checkFlags = {
  ...checkerFlags,
  ...flagsFor(checkOptions),
  'explain-input': Flags.boolean({
    exclusive: ['export', 'output', ...reportFlags],
    helpGroup: 'Input',
    description:
      'Print the role of each field and how the first records are parsed, without checking the history.',
  }),
  'write-mapping': Flags.boolean({
    exclusive: ['export', 'explain-input'],
    helpGroup: 'Input',
    description:
      'Generate a mapping function for the history, with a marked gap for each doubt. It is written to NAME.mapping.ts or --output, and never replaces a file.',
  }),
  export: Flags.string({
    options: ['edn', 'jsonl'],
    exclusive: reportFlags,
    helpGroup: 'Output',
    helpValue: 'edn|jsonl',
    description:
      "Convert the history to Jepsen's history.edn or to JSON Lines, without checking it.",
  }),
  output: Flags.string({
    char: 'o',
    helpGroup: 'Output',
    helpValue: 'FILE',
    description: 'Destination of --export (default: standard output) or --write-mapping.',
  }),
  html: Flags.string({
    helpGroup: 'Output',
    helpValue: 'FILE',
    description: 'Write an HTML report with the history and its violations.',
  }),
  junit: junitFlag,
  markdown: markdownFlag,
  quiet: Flags.boolean({
    char: 'q',
    default: false,
    helpGroup: 'Output',
    description: 'Print one line per file, without evidence, notes or progress.',
  }),
};

function optionFlags() {
  const options = Object.keys(checkerOptions).map(
    (flag) => [flag, describeCheckerFlag(flag)] as const,
  );
  return flagsFor(Object.fromEntries(options));
}
