import { parseArgs } from 'node:util';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { messageOf } from '../../core/failure.ts';

/** The default of each flag. A flag with a numeric default requires an integer. */
type Defaults = Readonly<Record<string, string | number>>;

/** The parsed flags, typed like their defaults. */
type Flags<Given extends Defaults> = {
  readonly [Name in keyof Given]: Given[Name] extends number ? number : string;
};

/**
 * Parses a script's `--name value` flags. On an error or `--help`, prints the usage and exits.
 * Flags listed in `positive` must be at least 1.
 */
export function readScriptFlags<Given extends Defaults>(
  usage: string,
  defaults: Given,
  positive: readonly (keyof Given)[] = [],
): Flags<Given> {
  const args = process.argv.slice(2);
  if (args.includes('--help')) {
    process.stdout.write(usage);
    process.exit(exitCodes.valid);
  }
  try {
    return parseFlags(args, defaults, positive);
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n\n${usage}`);
    process.exit(exitCodes.badInput);
  }
}

/**
 * Parses flags. Throws on an unknown flag, or on a numeric value that is not an integer or is too
 * small.
 */
export function parseFlags<Given extends Defaults>(
  args: readonly string[],
  defaults: Given,
  positive: readonly (keyof Given)[] = [],
): Flags<Given> {
  const names = Object.keys(defaults);
  const options = Object.fromEntries(names.map((name) => [name, { type: 'string' } as const]));
  const { values } = parseArgs({ args: [...args], options });
  const flags = names.map((name) => {
    const given = values[name];
    const defaultValue = defaults[name];
    if (given === undefined) return [name, defaultValue];
    if (typeof defaultValue !== 'number') return [name, given];
    return [name, parseInteger(name, given, positive.includes(name) ? 1 : 0)];
  });
  return Object.fromEntries(flags) as Flags<Given>;
}

function parseInteger(name: string, text: string, min: number): number {
  const value = Number(text);
  if (/^\d+$/u.test(text) && Number.isSafeInteger(value) && value >= min) return value;
  throw new Error(
    `expected --${name} as an integer of at least ${min}, got ${JSON.stringify(text)}`,
  );
}
