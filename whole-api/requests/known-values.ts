// The values that earlier requests have returned or stored, which later requests can name.
import type { ApiAnswer, ApiOperation } from '../../core/api/description.ts';
import type { Reference } from '../../core/api/script.ts';
import type { Json } from '../../core/json.ts';

/** One field of one operation, with the values that it has had. */
export interface Source {
  readonly key: string;
  /** The words of the field's name. */
  readonly words: readonly string[];
  /** The words for the kind of object that has the field. */
  readonly nouns: readonly string[];
  /** Whether dtest has sent the values. Otherwise the service has returned them. */
  readonly isSent: boolean;
  /** The newest is last. */
  readonly values: KnownValue[];
}

export interface KnownValue {
  readonly value: string | number;
  /** Absent if the value is the same in every run. */
  readonly reference?: Reference;
  /** The refusals since it was last accepted. They rise once its object is deleted. */
  refusals: number;
}

/** What a field of a request is called. */
export interface Label {
  readonly name: string;
  readonly context?: string | undefined;
}

const maxValueLength = 200;
const maxValuesPerAnswer = 60;
/** Shorter values are equal by chance. */
const minUniqueLength = 9;
/** The words with which services name an identifier. */
const identifierWords = ['id', 'uid', 'uuid', 'key', 'name', 'slug'];

export class KnownValues {
  readonly #sources = new Map<string, Source>();
  /** A value that an answer only repeats keeps its origin, so that shrinking can remove that answer's request. */
  readonly #origins = new Map<string | number, KnownValue>();

  clear(): void {
    this.#sources.clear();
    this.#origins.clear();
  }

  list(): Source[] {
    return [...this.#sources.values()];
  }

  addSent(operation: ApiOperation, { name, context }: Label, value: string): void {
    const nouns = context === undefined ? listNouns(operation) : splitWords(context);
    const { values } = this.#getSource(`${operation.name} > ${name}`, name, nouns, true);
    const at = values.findIndex((each) => each.value === value);
    if (at >= 0) values.splice(at, 1);
    values.push({ value, refusals: 0 });
  }

  /** Takes a value of a pool that a field of a request has had. */
  addLiteral(name: string, value: string | number): void {
    const key = `${name}=${value}`;
    if (!this.#origins.has(key)) this.#origins.set(key, { value, refusals: 0 });
  }

  /** Returns whether the answer has a new identifier. */
  addAnswer(operation: ApiOperation, id: number, { body, createdId, headers }: ApiAnswer): boolean {
    let isNew = false;
    let left = maxValuesPerAnswer;
    const visit = (value: Json | undefined, path: readonly (string | number)[]): void => {
      const names = path.slice(1).filter((key) => typeof key === 'string');
      const name = names.at(-1) ?? 'id';
      if (left <= 0) return;
      if (typeof value === 'object' && value !== null) {
        for (const [key, part] of Object.entries(value) as [string, Json][])
          visit(part, [...path, Array.isArray(value) ? Number(key) : key]);
      } else if (isUsable(value) && !(operation.isRead && this.#has(name, value))) {
        left--;
        const nouns = [...listNouns(operation), ...splitWords(names.at(-2) ?? '')];
        const source = this.#getSource(
          `${operation.name} < ${names.join('.')}`,
          name,
          nouns,
          false,
        );
        const key = String(value).length >= minUniqueLength ? value : `${name}=${value}`;
        isNew ||= isIdentifierSource(source) && !this.#origins.has(key);
        const known = this.#origins.get(key) ?? {
          value,
          reference: { $from: [id, ...path] },
          refusals: 0,
        };
        if (key === value) this.#origins.set(key, known);
        if (!source.values.includes(known)) source.values.push(known);
      }
    };
    visit(createdId, ['createdId']);
    visit(headers, ['headers']);
    // A mere word, such as OK, identifies nothing.
    if (typeof body !== 'string' || /\d/.test(body)) visit(body, ['body']);
    return isNew;
  }

  /** The position of an object in a list may differ between runs, so a write is the better origin. */
  #has(name: string, value: string | number): boolean {
    const field = splitWords(name).join();
    return this.list().some(
      ({ words, values, isSent }) =>
        !isSent && words.join() === field && values.some((each) => each.value === value),
    );
  }

  #getSource(key: string, name: string, nouns: readonly string[], isSent: boolean): Source {
    const source = this.#sources.get(key) ?? {
      key,
      words: splitWords(name),
      nouns,
      isSent,
      values: [],
    };
    this.#sources.set(key, source);
    return source;
  }
}

/** Whether the name of a field ends like that of an identifier. */
export function isIdentifierName(name: string): boolean {
  return identifierWords.includes(splitWords(name).at(-1) ?? '');
}

function isIdentifierSource({ words }: Source): boolean {
  return identifierWords.includes(words.at(-1) ?? '');
}

function isUsable(value: unknown): value is string | number {
  if (typeof value !== 'string') return typeof value === 'number';
  return value !== '' && value.length <= maxValueLength;
}

/** Splits a name in any case into lowercase words without a plural ending. */
export function splitWords(name: string): string[] {
  const words = name.match(/[A-Z]{2,}s(?![a-z])|[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? [];
  return words.map((word) =>
    word.toLowerCase().replace(/(?<=ss|x)es$|(?<=[^s]{2}|\w{2}[^s])s$/, ''),
  );
}

/** The last segments of a URL name the object, or an action and its object. */
function listNouns({ path }: ApiOperation): string[] {
  const named = path.filter((segment) => !segment.includes('{}'));
  const isNested = path.at(-2)?.includes('{}') === true || path.at(-1)?.includes('{}') === true;
  return named.slice(isNested ? -1 : -2).flatMap(splitWords);
}

/**
 * Estimates from their names how likely a field takes the values of a source: `cardId` those of the `id` of
 * a card, and `bucket` those of another `bucket`. Returns 0 if nothing relates them.
 */
export function estimateRelation(label: Label, operation: ApiOperation, source: Source): number {
  const words = splitWords(label.name);
  const last = words.at(-1) ?? '';
  const isIdentifier = isIdentifierSource(source);
  const nouns = [
    ...words,
    ...splitWords(label.context ?? ''),
    ...(words.length === 1 && label.context === undefined && identifierWords.includes(last)
      ? listNouns(operation)
      : []),
  ];
  const sharesNoun = [...source.nouns, ...source.words.slice(0, -1)].some((noun) =>
    nouns.includes(noun),
  );
  const hasSameEnd = last === source.words.at(-1);
  if (isIdentifier && sharesNoun) return hasSameEnd ? 8 : 2;
  if (words.join() === source.words.join()) return isIdentifier || source.isSent ? 1 : 0.3;
  return isIdentifier && hasSameEnd ? 0.3 : 0;
}
