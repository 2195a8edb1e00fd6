import { takeFirst } from '../collections/first-of.ts';

/** A readable summary of a node's state, such as `{ vote: 'n2', committed: '7' }`. */
export type StateSummary = Readonly<Record<string, string>>;

/**
 * Summarizes a node's state. `keys` are the keys, and log positions such as `#7`, that a violation
 * involves.
 */
export type SummarizeState<State = never> = (state: State, keys: readonly string[]) => StateSummary;

/** What one node holds of a key, as byte strings. */
export interface KeyContent {
  readonly stored: string | undefined;
}

/** Reads a key from a node's state. */
export type ReadKey<State = never> = (state: State, key: string) => KeyContent;

const maxItems = 8;
const maxFields = 12;
const maxDepth = 8;
const maxLength = 48;

/** Formats any value on one line, in time that does not grow with its size. */
export function formatBriefly(value: unknown, depth = 0): string {
  if (typeof value === 'string') return shortText(value);
  if (typeof value === 'number')
    return String(Number.isInteger(value) ? value : Math.round(value * 1000) / 1000);
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return 'none';
  if (depth > maxDepth || ArrayBuffer.isView(value)) return '…';
  const inner = (each: unknown): string => formatBriefly(each, depth + 1);
  if (value instanceof Map) {
    return `{${some(value.entries(), value.size, ([key, each]) => `${inner(key)}: ${inner(each)}`)}}`;
  }
  if (value instanceof Set) return `[${some(value.values(), value.size, inner)}]`;
  if (Array.isArray(value)) return `[${some(value.values(), value.length, inner)}]`;
  const fields = value as Readonly<Record<string, unknown>>;
  return formatKnownValue(fields, inner) ?? `{${formatFields(fields, depth)}}`;
}

/** Message fields that mean nothing to a reader. */
const bookkeeping = new Set(['boot', 'life', 'oldest']);

/** Formats the fields of an object, such as `term 3, granted true`. */
export function formatFields(fields: object, depth = 0): string {
  const all = Object.entries(fields).filter(
    ([name, each]) => each !== undefined && !bookkeeping.has(name),
  );
  const parts = all.slice(0, maxFields).map(([name, each]) => {
    const text = formatBriefly(each, depth + 1);
    return name === 'kind' || name === 'op'
      ? text
      : `${name}${/^\d/u.test(name) ? ':' : ''} ${text}`;
  });
  return [...parts, ...(all.length > maxFields ? ['…'] : [])].join(', ');
}

/**
 * Summarizes a node's state by formatting its top-level fields briefly, omitting uninteresting
 * ones. It is the default for protocols that define no summary.
 */
export function summarizeFields(state: unknown): StateSummary {
  const fields = Object.entries(state ?? {}).filter(([name]) => !uninteresting.test(name));
  return Object.fromEntries(fields.map(([name, each]) => [name, formatBriefly(each, 3)]));
}

/** Matches constant fields, and timers, which always change. */
const uninteresting = /^(?:self|nodes|peers|others|settings|seed|counters)$|Ms$/u;

/** Returns the short form of a request, command or ballot, which most messages contain. */
function formatKnownValue(
  fields: Readonly<Record<string, unknown>>,
  inner: (value: unknown) => string,
): string | null {
  const { op, key, value, from, to, amount, ...rest } = fields;
  if ('by' in fields && 'request' in fields) return inner(fields.request);
  if (Object.keys(fields).join() === 'round,node')
    return rest.round === 0 ? 'none' : `${inner(rest.round)}.${String(rest.node)}`;
  if (typeof op !== 'string' || key === undefined) return null;
  const what = op === 'cas' ? [key, from, to] : [key, value ?? amount];
  const parts = [
    ...what.filter((each) => each !== undefined).map(inner),
    formatFields(rest, maxDepth),
  ];
  return `${op}(${parts.filter((each) => each !== '').join(', ')})`;
}

/**
 * Truncates a string. A few characters identify the random id of an incarnation, as in
 * `n2/1ik6e5c3cs9xq`.
 */
function shortText(whole: string): string {
  const text = whole.replace(/^(n\d+\/\w{3})\w{7,}/u, '$1');
  if (text.length <= maxLength) return text === '' ? '""' : text;
  return `${text.slice(0, maxLength / 2)}…${text.slice(-maxLength / 2)}`;
}

function some<Item>(items: Iterable<Item>, size: number, format: (item: Item) => string): string {
  const rest = size > maxItems ? [`${size - maxItems} more`] : [];
  return [...takeFirst(items, maxItems).map(format), ...rest].join(', ');
}
