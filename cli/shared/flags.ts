import { Flags, type Interfaces } from '@oclif/core';
import { toFlagName } from '../../plan/options/accept.ts';
import { storeOption } from '../../plan/options/store.ts';
import type { Option, Options } from '../../core/options/option.ts';

export const quietFlag = Flags.boolean({
  char: 'q',
  default: false,
  helpGroup: 'Output',
  description: 'Print only the result, without progress.',
});

export const verboseFlag = Flags.boolean({
  default: false,
  helpGroup: 'Output',
  description: 'Print all details, instead of a summary that fits on one screen.',
});

export const allCellsFlag = Flags.boolean({
  default: false,
  helpGroup: 'Output',
  description: 'Print every cell of a benchmark.',
});

export const junitFlag = Flags.string({
  helpGroup: 'Output',
  helpValue: 'FILE',
  description: 'Write a JUnit XML report for CI.',
});

export const markdownFlag = Flags.string({
  helpGroup: 'Output',
  helpValue: 'FILE',
  description: 'Write the summary as Markdown.',
});

export const storeFlag = Flags.string({
  default: storeOption.default,
  helpGroup: storeOption.group,
  helpValue: storeOption.valueName,
  description: storeOption.description,
});

/** The output flags of the commands that show progress and write reports for CI. */
export const ciFlags = { junit: junitFlag, markdown: markdownFlag, quiet: quietFlag };

/** Creates the flags for a table of options: `ops-per-key` for `opsPerKey`. */
export function flagsFor(table: Options): Interfaces.FlagInput {
  return Object.fromEntries(
    Object.entries(table).map(([name, option]) => [toFlagName(name), flagFor(option)]),
  );
}

/** Selects the parsed flags that belong to a table of options. */
export function optionsAmong(
  table: Options,
  flags: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const names = new Set(Object.keys(table).map(toFlagName));
  return Object.fromEntries(Object.entries(flags).filter(([name]) => names.has(name)));
}

function flagFor(option: Option): Interfaces.FlagInput[string] {
  const { description, group, valueName, char, aliases, excludes } = option;
  const values = option.kind === 'text' ? option.values : undefined;
  const needsList = values !== undefined && valueName !== undefined;
  const common = {
    description: needsList ? `${description} Values: ${values.join(', ')}.` : description,
    helpValue: valueName ?? values?.join('|') ?? 'N',
    ...(group === undefined ? {} : { helpGroup: group }),
    ...(char === undefined ? {} : { char: char as 'a' }),
    ...(aliases === undefined ? {} : { aliases: [...aliases] }),
    ...(excludes === undefined ? {} : { exclusive: excludes.map(toFlagName) }),
  };
  switch (option.kind) {
    case 'text': {
      const { default: defaultValue } = option;
      return Flags.string({
        ...common,
        ...(values === undefined ? {} : { options: [...values] }),
        ...(defaultValue === undefined ? {} : { default: defaultValue }),
      });
    }
    case 'number': {
      const { default: defaultValue, min, max } = option;
      return Flags.integer({
        ...common,
        ...(defaultValue === undefined ? {} : { default: defaultValue }),
        ...(min === undefined ? {} : { min }),
        ...(max === undefined ? {} : { max }),
      });
    }
    case 'ratio':
    case 'percentage':
    case 'several':
      return Flags.string({
        ...common,
        ...(option.default === undefined ? {} : { default: String(option.default) }),
      });
    case 'switch':
      return Flags.boolean({ ...common, default: false });
    case 'list':
      return Flags.string({ ...common, multiple: true, multipleNonGreedy: true });
  }
}
