// A fast path for the maps that make up most histories, such as `{:process 1, :type :ok, :value [1 2]}`.
// Regular expressions are compiled to machine code at once, whereas V8 optimizes the general parser only
// after thousands of lines.

/** A keyword, an integer or nil. */
const atom = String.raw`(?::[a-zA-Z][\w?-]*|-?\d+|nil)`;
const string = String.raw`"[^"\\\n]*"`;
const vector = String.raw`\[${atom}(?: ${atom}){0,7}\]`;
const entry = String.raw`:[a-zA-Z][\w?-]* (?:${atom}|${string}|${vector})`;

const flatMap = new RegExp(String.raw`\{${entry}(?:,? ${entry}){0,31}\}`, 'y');
const token = new RegExp(`${string}|${vector}|${atom}`, 'g');

/** Returns the position after the flat map that starts at a position, or -1 if none starts there. */
export function findEndOfFlatMap(text: string, start: number): number {
  flatMap.lastIndex = start;
  return flatMap.test(text) ? flatMap.lastIndex : -1;
}

/** Returns the text of each key and value, in alternation, or null unless the whole text is a flat map. */
export function splitFlatMap(text: string): readonly string[] | null {
  return findEndOfFlatMap(text, 0) === text.length ? text.match(token) : null;
}
