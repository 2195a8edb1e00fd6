// Tells strings that a generator has made, such as keys and tokens, from names and words.

/** The characters of hexadecimal, base64, UUIDs, JSON web tokens and password hashes. */
const token = /[\w$+./-]{6,}/g;
export const minRandomLength = 8;
const maxWordLength = 15;
/** A time in nanoseconds has this many. */
const maxDigits = 19;

/** Splits letters and digits as a name in camel case is split. */
function splitName(run: string): readonly string[] {
  return run.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g) ?? [];
}

export function isNatural(run: string): boolean {
  if (/^\d+$/.test(run)) return run.length <= maxDigits;
  const words = splitName(run);
  const isWord = (word: string): boolean =>
    word.length > 1 && word.length <= maxWordLength && /[aeiouy]/i.test(word);
  // Among long words, one without a vowel is an abbreviation.
  const maxOdd = words.length > 2 && run.length >= 5 * words.length && !/\d/.test(run) ? 1 : 0;
  return (
    words.filter((word) => !isWord(word)).length <= maxOdd &&
    run.length >= Math.floor(2.5 * words.length)
  );
}

/** Random text changes between digits and the two cases far more often than names do. */
function looksRandom(runs: readonly string[]): boolean {
  const odd = runs.filter((run) => !isNatural(run));
  const changes = odd.reduce((sum, run) => sum + splitName(run).length - 1, 0);
  return (
    odd.some(({ length }) => length > maxWordLength) ||
    (changes >= 3 && odd.join('').length >= minRandomLength)
  );
}

/** Replaces what looks generated, or is known to be. The words of a path or a prefix around it stay. */
export function replaceGenerated(
  text: string,
  replace: (value: string) => string,
  isKnown: (run: string) => boolean = () => false,
): string {
  return text.replaceAll(token, (whole) => {
    const runs = [...whole.matchAll(/[a-z\d]+/gi)];
    if (!runs.some(([run]) => isKnown(run)) && !looksRandom(runs.map(([run]) => run))) return whole;
    const inner = runs.filter(([run]) => isKnown(run) || !isNatural(run) || /\d{4}/.test(run));
    const start = inner[0]?.index ?? 0;
    const end = (inner.at(-1)?.index ?? 0) + (inner.at(-1)?.[0].length ?? 0);
    return whole.slice(0, start) + replace(whole.slice(start, end)) + whole.slice(end);
  });
}

/** An absolute or relative path, also in a `file:///` URL. A key in base64 hardly ever begins like one. */
const pathStart = /^(?:\/|\/{3})\.?[A-Za-z][a-z]+\/|^\.{1,2}\//;

/** Lists the parts of a text that look generated. Those of a path are names, such as that of a temporary directory. */
export function listGeneratedParts(text: string): string[] {
  const parts: string[] = [];
  for (const [whole] of text.matchAll(token)) {
    if (pathStart.test(whole)) continue;
    replaceGenerated(whole, (part) => {
      parts.push(part);
      return part;
    });
  }
  return parts;
}
