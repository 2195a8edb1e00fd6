/** Comments, strings and quoted names, in which nothing is a delimiter. */
const inert = [
  String.raw`(?:--(?=\s)|#).*`,
  String.raw`/\*(?!M?!)[^]*?\*/`,
  String.raw`'[^'\\]*(?:\\[^][^'\\]*)*'`,
  String.raw`"[^"\\]*(?:\\[^][^"\\]*)*"`,
  '`[^`]*`',
].join('|');

const directive = String.raw`^[ \t]*DELIMITER[ \t]+(?<next>\S+)[ \t]*$`;

/**
 * Splits a script into queries at the delimiters that `DELIMITER` sets. That is a command of the
 * `mysql` program, which may not be installed. The server itself splits a query at its semicolons.
 */
export function splitMysqlScript(script: string): readonly string[] {
  const queries: string[] = [];
  let pattern = createPattern(';');
  let start = 0;
  for (let match = pattern.exec(script); match !== null; match = pattern.exec(script)) {
    const { next, end } = match.groups ?? {};
    if (next === undefined && end === undefined) continue;
    const query = script.slice(start, match.index);
    // Within a statement, the word is the name of a column.
    if (next !== undefined && !isComplete(query)) continue;
    queries.push(query);
    start = pattern.lastIndex;
    if (next !== undefined) pattern = createPattern(next);
    pattern.lastIndex = start;
  }
  return [...queries, script.slice(start)].filter((query) => query.trim() !== '');
}

function createPattern(delimiter: string): RegExp {
  const end = delimiter === ';' ? '' : `(?<end>${RegExp.escape(delimiter)})|`;
  return new RegExp(`${end}${directive}|${inert}|\\*/`, 'gim');
}

function isComplete(query: string): boolean {
  const code = query.replaceAll(new RegExp(inert, 'g'), '').trim();
  return code === '' || code.endsWith(';');
}
