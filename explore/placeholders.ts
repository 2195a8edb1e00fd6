// Generated strings may be credentials, whatever their column is called, so results show `<gen1>` instead.
import { pathToFileURL } from 'node:url';
import { escapeRegExp } from '../core/secrets/mask.ts';
import type { ScenarioResult } from '../reports/exploration/exploration.ts';
import type { Site } from './trace.ts';

/** The characters of hexadecimal, base64, UUIDs, JSON web tokens and password hashes. */
const token = /[\w$+./-]{6,}/g;
const minRandomLength = 8;
const maxWordLength = 15;
/** A time in nanoseconds has this many. */
const maxDigits = 19;

/** Splits letters and digits as a name in camel case is split. */
function splitName(run: string): readonly string[] {
  return run.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g) ?? [];
}

function isNatural(run: string): boolean {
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

/** Lists the words that may be codes. Unix times, fractions of a second and the words of a sentence are not. */
function listCodes(text: string): readonly string[] {
  const words = text.match(/(?<![a-z\d]|\d\.)(?!1\d{9,}\b)[a-z\d]{6,}/gi) ?? [];
  const isWholeValue = (word: string): boolean =>
    word.length >= minRandomLength && (word === text || text.includes(`'${word}'`));
  return words.filter((word) => /\d/.test(word) || !isNatural(word) || isWholeValue(word));
}

/** These hold names that dtest or the user looks up. */
const exactFields = new Set([
  'name',
  'pin',
  'id',
  'requests',
  'order',
  'subjects',
  'ignored',
]).union(new Set(['valid', 'result', 'kind', 'level', 'phase', 'caller', 'callee']));

/** Gives equal strings the same placeholder throughout an exploration. */
export class Placeholders {
  readonly #numbers = new Map<string, number>();
  /** For each word that a statement has stored, in how many runs. */
  readonly #runCounts = new Map<string, number>();
  readonly #paths: RegExp;

  /** `paths` stay intact, so that they can still be made relative. */
  constructor(paths: readonly string[]) {
    const spellings = paths
      .filter((path) => path !== '/')
      .flatMap((path) => [path, pathToFileURL(path).pathname]);
    this.#paths = new RegExp(`(${spellings.map((path) => escapeRegExp(path)).join('|')})`);
  }

  /** In runs from the same state, what only one stores is generated, even if it is a code of six digits. */
  learn(sites: readonly Site[]): void {
    const words = sites
      .filter(({ reply }) => reply?.hasChanged)
      .flatMap(({ statement: { text, parameters } }) => [text, ...parameters])
      .flatMap((text) => listCodes(text ?? ''));
    const shapes = sites.map(({ statement }) => statement.shape).join();
    for (const word of new Set(words)) {
      const count = this.#runCounts.get(word) ?? Number(shapes.includes(word));
      this.#runCounts.set(word, count + 1);
    }
  }

  hide(text: string): string {
    const parts = text.split(this.#paths);
    return parts.map((part, at) => (at % 2 === 0 ? this.#replace(part) : part)).join('');
  }

  #replace(text: string): string {
    return replaceGenerated(
      text,
      (value) => `<gen${this.#getNumber(value, text.endsWith(`${value}…`))}>`,
      (run) => this.#runCounts.get(run) === 1,
    );
  }

  hideInResult({ failures, ...rest }: ScenarioResult): ScenarioResult {
    // The failures get the lowest numbers.
    const hidden = this.#hideIn(failures);
    return { ...this.#hideIn(rest), failures: hidden };
  }

  #hideIn<Data>(data: Data): Data {
    if (typeof data === 'string') return this.hide(data) as Data;
    if (Array.isArray(data)) return data.map((each: unknown) => this.#hideIn(each)) as Data;
    if (typeof data !== 'object' || data === null) return data;
    const fields = Object.entries(data).map(([name, value]: [string, unknown]) => [
      name,
      exactFields.has(name) ? value : this.#hideIn(value),
    ]);
    return Object.fromEntries(fields) as Data;
  }

  #getNumber(shown: string, isTruncated: boolean): number {
    const whole = isTruncated
      ? [...this.#numbers.keys()].find((each) => each.startsWith(shown))
      : shown;
    const number = this.#numbers.get(whole ?? shown) ?? this.#numbers.size + 1;
    this.#numbers.set(whole ?? shown, number);
    return number;
  }
}
