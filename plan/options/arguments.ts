import { parseArgs } from 'node:util';
import { UsageError, messageOf } from '../../core/failure.ts';
import { validateOptions, toFlagName, toPropertyName } from './accept.ts';
import type { Completed, Given, Option, Options } from '../../core/options/option.ts';

/**
 * Parses and validates command-line arguments, such as those that a campaign saves: `--rate 17
 * --reads index`.
 */
export function parseArguments<Table extends Options>(
  table: Table,
  argv: readonly string[],
): Completed<Table> {
  return validateOptions(table, readArguments(table, argv));
}

/** Parses command-line arguments into the options that they give, without validation and defaults. */
export function readArguments<Table extends Options>(
  table: Table,
  argv: readonly string[],
): Given<Table> {
  const byFlag = new Map(Object.entries(table).map(([name, option]) => [toFlagName(name), option]));
  const given = Object.entries(parseFlags(byFlag, argv)).map(([flag, text]) => {
    const option = byFlag.get(flag);
    const isNumber = option?.kind === 'number' && text !== '' && !Number.isNaN(Number(text));
    return [toPropertyName(flag), isNumber ? Number(text) : text] as const;
  });
  return Object.fromEntries(given) as Given<Table>;
}

/** Formats option values as command-line arguments, such as `--rate 17,50 --fail-fast`. */
export function formatArguments(
  table: Options,
  values: Readonly<Record<string, unknown>>,
): readonly string[] {
  return Object.entries(table).flatMap(([name, option]) => {
    const value = values[name];
    const flag = `--${toFlagName(name)}`;
    if (value === undefined || value === false) return [];
    if (value === true) return [flag];
    const texts = [value as string | number | readonly string[]].flat().map(String);
    const words = option.kind === 'several' ? [texts.join(option.separator ?? ',')] : texts;
    // A separate word that begins with a dash would be taken for a flag.
    return words.flatMap((word) => (word.startsWith('-') ? `${flag}=${word}` : [flag, word]));
  });
}

function parseFlags(
  byFlag: ReadonlyMap<string, Option>,
  argv: readonly string[],
): Readonly<Record<string, unknown>> {
  const options = Object.fromEntries(
    [...byFlag].map(([flag, { kind, char }]) => [
      flag,
      {
        type: kind === 'switch' ? ('boolean' as const) : ('string' as const),
        multiple: kind === 'list',
        ...(char === undefined ? {} : { short: char }),
      },
    ]),
  );
  try {
    return parseArgs({ args: [...argv], options, strict: true }).values;
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}
