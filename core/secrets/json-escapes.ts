// JSON lets a writer escape any character. Go writes `&` as `\u0026`, PHP writes `/` as `\/`, and a
// JSON log of a JSON request escapes everything twice. No list of spellings can cover that, so a text
// is decoded, and what is found in the decoded text is located in the original.

/** The start and the end of a part of a text. */
export type Span = readonly [from: number, to: number];

// cspell:ignore bfnrt
const escapePattern = /\\(?:u[\da-fA-F]{4}|["\\/bfnrt])/g;
/** How often JSON may be nested in a JSON string. */
const maxDepth = 3;

/** Applies a search to a text and to each of its decoded forms. All spans refer to the text itself. */
export function findDespiteEscapes(
  text: string,
  find: (text: string) => readonly Span[],
  depth = maxDepth,
): Span[] {
  const spans = [...find(text)];
  if (depth === 0 || !text.includes('\\')) return spans;
  /** For each escape, its place in the decoded text, and by how much the text has shrunk after it. */
  const shifts: { readonly at: number; readonly removed: number }[] = [];
  let removed = 0;
  const decoded = text.replace(escapePattern, (escape, index: number) => {
    const at = index - removed;
    removed += escape.length - 1;
    shifts.push({ at, removed });
    return JSON.parse(`"${escape}"`) as string;
  });
  if (shifts.length === 0) return spans;
  const toOriginal = (offset: number): number =>
    offset + (shifts.findLast(({ at }) => at < offset)?.removed ?? 0);
  for (const [from, to] of findDespiteEscapes(decoded, find, depth - 1))
    spans.push([toOriginal(from), toOriginal(to)]);
  return spans;
}
