import { findNearest } from '../../core/options/nearest.ts';

/**
 * Rewrites an oclif parse error as one line in dtest's style, and suggests the nearest of `flags`
 * for an unknown flag.
 */
export function formatParseError(message: string, flags: readonly string[]): string {
  return message
    .replace('See more help with --help', '')
    .replace(/Note: (?:--\S+ )+allows? multiple values\.[^]*$/, '')
    .replaceAll(/\s*\n\s*/g, ' ')
    .trim()
    .replace(
      /Parsing (--\S+) Expected (an .*) but received: (.*)$/,
      'expected $1 to be $2, got "$3"',
    )
    .replace(
      /^Expected (--[^=\s]+)=(.*) to be one of: (.*)$/,
      'expected $1 to be one of $3, got "$2"',
    )
    .replace(
      /^Missing \d+ required args?: (\S+)\s+(.*?)\.?$/,
      'expected an argument, $1 ($2), got none',
    )
    .replace(/^Flag (--\S+) expects a value$/, 'expected a value for $1, got none')
    .replace(/^Nonexistent flags?: (.*)$/, (_, given: string) => unknownFlags(given, flags))
    .replace(/^Unexpected arguments?: (.*)$/, 'expected no more arguments, got $1');
}

function unknownFlags(given: string, flags: readonly string[]): string {
  const near = given.split(', ').flatMap((flag) => findNearest(flag, flags) ?? []);
  const hint = near.length === 0 ? '' : `; did you mean ${near.join(', ')}?`;
  return `expected known flags, got ${given}${hint}`;
}
