// Generated strings may be credentials, whatever their column is called, so results show `<gen1>` instead.
import { pathToFileURL } from 'node:url';
import { isNatural, minRandomLength, replaceGenerated } from '../../core/secrets/generated.ts';
import type { ScenarioResult } from '../../core/run/exploration.ts';
import type { Site } from './trace.ts';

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
    this.#paths = new RegExp(`(${spellings.map((path) => RegExp.escape(path)).join('|')})`);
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
