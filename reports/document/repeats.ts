// A program's message reaches a summary through several records, each of which quotes it in its own
// sentence. Only the first quotation is printed.

/** Shorter runs of words, such as `lost write on n1`, recur without being quotations. */
const minWords = 5;

/** The title of a bug has `N` in place of each number. */
function normalize(word: string): string {
  return word.replaceAll(/\d+(?:\.\d+)?/gu, 'N').replaceAll(/"|[.,:;]+$/gu, '');
}

function listPhrases(words: readonly string[]): string[] {
  const plain = words.map(normalize);
  return plain.slice(minWords - 1).map((_, at) => plain.slice(at, at + minWords).join(' '));
}

/** Replaces each longer run of words that `said` contains with an ellipsis. */
export function omitRepeats(text: string, said: string): string {
  const known = new Set(listPhrases(said.split(/\s+/u)));
  const words = text.trim().split(/\s+/u);
  for (const [at, phrase] of listPhrases(words).entries()) {
    if (known.has(phrase)) words.fill('…', at, at + minWords);
  }
  return words.filter((word, at) => word !== '…' || words[at - 1] !== '…').join(' ');
}

/** Whether a text adds nothing to what was said. */
export function isRepeat(text: string, said: string): boolean {
  return said.includes(text.trim()) || omitRepeats(text, said) === '…';
}
