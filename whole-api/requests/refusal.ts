// Reads what a refusal says about a request. No service's wording is known here: a field counts as named
// if its words occur in the answer, in any case and with any separator.
import type { ApiAnswer } from '../../core/api/description.ts';
import { listQuoted } from '../../core/api/quoted.ts';
import type { Json } from '../../core/json.ts';
import { splitWords } from './known-values.ts';

/** An error page or a stack trace would name every field by chance. */
const maxLength = 2000;

export class Refusal {
  /** The values that it quotes, which may be those that a field allows. */
  readonly values: readonly string[];
  readonly #words: string;

  constructor({ body }: ApiAnswer) {
    const text = listTexts(body).join('\n').slice(0, maxLength);
    this.values = listQuoted(text);
    this.#words = ` ${splitWords(text).join(' ')} `;
  }

  names(field: string): boolean {
    const words = splitWords(field);
    return words.length > 0 && this.#words.includes(` ${words.join(' ')} `);
  }
}

/** Some frameworks name the field in a message, and others in the key of its messages. */
function listTexts(value: Json | undefined): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return (value as readonly Json[]).flatMap(listTexts);
  return Object.entries(value).flatMap(([key, part]) => [key, ...listTexts(part)]);
}
