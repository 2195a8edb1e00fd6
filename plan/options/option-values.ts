import { checkerOptions } from '../../histories/check/checker-options.ts';
import { formatDuration, parseDuration } from './durations.ts';
import { UsageError } from '../../core/failure.ts';
import type { CheckerOptions } from '../../checkers/index.ts';
import { parseExactJson } from '../../core/exact-json.ts';
import type { Json, JsonObject } from '../../core/json.ts';

/** Returns the string value of each checker flag that was given, by flag name. */
export function pickCheckerFlags(flags: Readonly<Record<string, unknown>>): Record<string, string> {
  const given = Object.keys(checkerOptions).map((name) => [name, flags[name]] as const);
  return Object.fromEntries(
    given.filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

/** Parses the text of each flag into the option that checkers take. */
export function parseCheckerFlags(given: Readonly<Record<string, string>>): CheckerOptions {
  return Object.fromEntries(
    Object.entries(given).map(([flag, text]) => [
      checkerOptions[flag]?.option ?? flag,
      parseOptionValue(flag, text),
    ]),
  );
}

/** Formats checker options as pairs of flag name and text, the inverse of `parseCheckerFlags`. */
export function formatCheckerFlags(options: JsonObject): readonly (readonly [string, string])[] {
  return Object.entries(checkerOptions).flatMap(([flag, { option, means }]) => {
    const value = options[option];
    if (value === undefined) return [];
    if (means === 'duration' && typeof value === 'number') return [[flag, formatDuration(value)]];
    if (means === 'list') return [[flag, (value as readonly string[]).join(',')]];
    return [[flag, means !== 'json' && typeof value === 'string' ? value : JSON.stringify(value)]];
  });
}

/** Parses the value of one flag. Throws `UsageError` if it is invalid. */
function parseOptionValue(flag: string, text: string): Json {
  switch (checkerOptions[flag]?.means) {
    case undefined:
      return text;
    case 'json':
      return parseJson(flag, text);
    case 'integer':
      if (/^-?\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
      throw new UsageError(`expected --${flag} as an integer, got ${text}`);
    case 'duration':
      return text === 'none' || text === 'unknown' ? text : parseDuration(text, `--${flag}`);
    case 'true or false':
      return text === 'true';
    case 'list':
      return text.split(',');
  }
}

function parseJson(flag: string, text: string): Json {
  try {
    return parseExactJson(text);
  } catch {
    throw new UsageError(`expected --${flag} as JSON, such as 0, null or '"a"', got ${text}`);
  }
}
