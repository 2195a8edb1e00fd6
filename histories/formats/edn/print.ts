import type { Json } from '../../../core/json.ts';

/**
 * Formats JSON data as one line of EDN. Object keys become integers or keywords if possible.
 * Parsing the result gives the same data.
 */
export function formatEdn(value: Json): string {
  if (value === null) return 'nil';
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'number') return formatNumber(value);
  if (typeof value === 'string') return formatString(value);
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(formatEdn).join(' ')}]`;
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{${entries.map(([key, each]) => `${formatKey(key)} ${formatEdn(each ?? null)}`).join(', ')}}`;
}

/** Formats a name as a keyword, or as a string if it is not a valid keyword. */
export function formatKeyword(name: string): string {
  return keyword.test(name) ? `:${name}` : formatString(name);
}

/** The keyword names that every EDN reader accepts. */
const keyword = /^[A-Za-z][\w*+!?<>=-]*$/;

/**
 * Clojure reads integers beyond a long as another type, and JavaScript does not distinguish 2.0
 * from 2.
 */
function formatNumber(value: number): string {
  if (!Number.isInteger(value)) return String(value);
  return Number.isSafeInteger(value) ? value.toFixed(0) : value.toExponential();
}

function formatKey(key: string): string {
  return /^(?:0|-?[1-9]\d{0,14})$/.test(key) ? key : formatKeyword(key);
}

const escapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
};

/** The characters to escape, including control characters, line breaks and lone surrogates. */
const special =
  /["\\\u0000-\u001f\u007f-\u009f\u2028\u2029\ufeff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

function formatString(text: string): string {
  const escaped = text.replace(
    special,
    (character) =>
      escapes[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return `"${escaped}"`;
}
