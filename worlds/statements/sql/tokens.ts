// The lexical structure of SQL: https://www.postgresql.org/docs/current/sql-syntax-lexical.html and
// https://dev.mysql.com/doc/refman/8.4/en/language-structure.html.

export type Dialect = 'postgres' | 'mysql';

export interface Token {
  readonly kind: (typeof kinds)[number];
  readonly text: string;
  /** The text in upper case. It is empty after a dot, where even a reserved word is a name. */
  readonly keyword: string;
  /** Whether it follows white space or a comment. */
  readonly isSpaced: boolean;
  /** The index of a parameter's value. */
  readonly index: number;
  /** What an opening parenthesis or bracket encloses, once `nest` has run. */
  readonly children: Token[];
}

const kinds = ['space', 'literal', 'parameter', 'name', 'symbol'] as const;
const number = String.raw`\.?\d(?:[eE][+-]|[\w.])*`;
const word = String.raw`[\p{L}_][\p{L}\w$]*`;

/** A string may be truncated, so every token also ends with it. */
const patterns: Readonly<Record<Dialect, RegExp>> = {
  postgres: combine(
    String.raw`(?<space>\s+|--[^\n]*|(?<nesting>/\*))`,
    String.raw`(?<literal>[eE]'(?:[^'\\]|\\[^]|'')*'?|[bBxXnN]?'(?:[^']|'')*'?`,
    String.raw`(?<tag>\$(?:[\p{L}_][\p{L}\w]*)?\$)[^]*?(?:\k<tag>|$)|${number})`,
    String.raw`(?<parameter>\$\d+)`,
    `(?<name>"(?:[^"]|"")*"?|${word})`,
  ),
  mysql: combine(
    // The server executes the content of a comment that begins with an exclamation mark.
    String.raw`(?<space>\s+|(?:--(?=\s)|#)[^\n]*|/\*M?!\d*|\*/(?!\*)|/\*[^]*?(?:\*/|$))`,
    String.raw`(?<literal>(?:[bBxXnN]|_\w+ ?)?'(?:[^'\\]|\\[^]|'')*'?|"(?:[^"\\]|\\[^]|"")*"?|${number})`,
    String.raw`(?<parameter>\?)`,
    `(?<name>\`(?:[^\`]|\`\`)*\`?|${word})`,
  ),
};

function combine(...alternatives: readonly string[]): RegExp {
  return new RegExp([...alternatives, '[^]'].join('|'), 'gu');
}

export function tokenize(source: string, dialect: Dialect): readonly Token[] {
  const tokens: Token[] = [];
  let index = -1;
  const pattern = patterns[dialect];
  pattern.lastIndex = 0;
  for (let match = pattern.exec(source); match !== null; match = pattern.exec(source)) {
    const { groups = {} } = match;
    if (groups.nesting !== undefined) pattern.lastIndex = findCommentEnd(source, match.index);
    const text = source.slice(match.index, pattern.lastIndex);
    const kind = kinds.find((each) => groups[each] !== undefined) ?? 'symbol';
    const previous = tokens.at(-1);
    if (kind === 'parameter') index = text === '?' ? index + 1 : Number(text.slice(1)) - 1;
    const keyword = previous?.text === '.' ? '' : text.toUpperCase();
    tokens.push({ kind, text, keyword, isSpaced: previous?.kind === 'space', index, children: [] });
  }
  return tokens;
}

/** The comments of PostgreSQL nest. */
function findCommentEnd(source: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of source.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  return source.length;
}

const maxDepth = 500;

/** Moves tokens into the parentheses that enclose them. Returns nothing if those are too deep. */
export function nest(tokens: readonly Token[]): readonly Token[] {
  const root: Token[] = [];
  const open: Token[] = [];
  for (const token of tokens) {
    if (token.text === ')' || token.text === ']') open.pop();
    else (open.at(-1)?.children ?? root).push(token);
    if ((token.text === '(' || token.text === '[') && open.push(token) > maxDepth) return [];
  }
  return root;
}

export function splitAt(separator: string, tokens: readonly Token[]): readonly Token[][] {
  const parts: Token[][] = [[]];
  for (const token of tokens) {
    if (token.text === separator) parts.push([]);
    else parts.at(-1)?.push(token);
  }
  return parts;
}

export function unquote({ kind, text }: Token): string {
  return kind === 'name' ? text.replace(/^(["`])(.*)\1$/s, '$2') : text;
}
