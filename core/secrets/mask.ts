/*
 * The one step through which everything passes that dtest saves or prints. Secrets are known to the
 * whole process, because an error or a log line may surface far from the run that it belongs to.
 */
import { findEvidentSecrets } from './evident.ts';
import { type Span, findDespiteEscapes } from './json-escapes.ts';
import { type SecretPosition, findSecretPositions, isSecretName } from './positions.ts';

export const mask = '***';

const secrets = new Set<string>();
const secretSettings = new Set<string>();
const publicTexts = new Set<string>();
let matcher: Matcher | undefined;

/** Masks this value from now on. */
export function addSecret(value: string): void {
  if (value.trim() === '' || value.includes(mask) || secrets.has(value)) return;
  secrets.add(value);
  matcher = undefined;
}

/** Masks whatever is assigned to this setting from now on. */
export function addSecretSetting(name: string): void {
  secretSettings.add(name);
}

/**
 * Declares names, paths and phrases that must stay intact. A secret that is part of one, such as
 * the password `postgres`, is masked only where it is written as a secret.
 */
export function addPublicTexts(texts: readonly string[]): void {
  const { size } = publicTexts;
  for (const text of texts) publicTexts.add(text.toLowerCase());
  if (publicTexts.size > size) matcher = undefined;
}

/** @internal Lets a test leave the process unchanged. */
export function forgetSecrets(): void {
  for (const set of [secrets, secretSettings]) set.clear();
  matcher = undefined;
}

/**
 * Masks the known secrets in a string, and what is evidently written as one, such as a token that a
 * service has issued. Call it before the text is truncated or escaped.
 */
export function maskSecrets(text: string): string {
  const masked = maskKnownSecrets(text);
  return maskPositions(masked, findEvidentSecrets(masked), (position) =>
    isPublic(position) ? null : [0, position.value.length],
  );
}

function maskKnownSecrets(text: string): string {
  if (secrets.size === 0 && secretSettings.size === 0) return text;
  const { words, literals, common } = (matcher ??= createMatcher());
  const masked = maskSpans(text, [...findMatches(text, words), ...findLiterals(text, literals)]);
  const mayHaveCommon = common.length > 0 && masked.includes('\\');
  if (!mayHaveCommon && ![...common, ...secretSettings].some((each) => masked.includes(each)))
    return masked;
  const positions = findSecretPositions(
    masked,
    (name) => isSecretName(name) || isSecretSetting(name),
  );
  return maskPositions(masked, positions, (position) => findKnownPart(masked, position, common));
}

/**
 * Masks bytes of an unknown format, in which a secret may have any neighbors and no name. They may be
 * a part of something larger, such as a page of a file, so they can begin or end inside a secret.
 */
export function maskRawData(text: string): string {
  const spans = [...findRawSecrets(text), ...findDespiteEscapes(text, findCutSecrets)];
  return maskSecrets(maskSpans(text, spans));
}

/** Finds the whole secrets in bytes of an unknown format. */
export function findRawSecrets(text: string): Span[] {
  return findMatches(text, (matcher ??= createMatcher()).raw);
}

/** The longest escape of a character, `\\\\u0026` in JSON that is nested three times. */
const maxEscapeLength = 9;

/** Returns how many bytes a secret can have in any spelling, or 0 if there are no secrets. */
export function getMaxSecretBytes(): number {
  const { distinct, common } = (matcher ??= createMatcher());
  return maxEscapeLength * Math.max(distinct[0]?.length ?? 0, common[0]?.length ?? 0);
}

/** Finds the end of a secret at the start of a text, and the start of a secret at its end. */
function findCutSecrets(text: string): Span[] {
  if (text.length < minDistinctLength) return [];
  const spans: Span[] = [];
  for (const secret of (matcher ??= createMatcher()).distinct) {
    for (const at of listOffsets(secret, text.slice(0, minDistinctLength))) {
      const rest = secret.slice(at, at + text.length);
      if (text.startsWith(rest)) spans.push([0, rest.length]);
    }
    for (const at of listOffsets(secret, text.slice(-minDistinctLength))) {
      const start = secret.slice(0, at + minDistinctLength);
      if (text.endsWith(start)) spans.push([text.length - start.length, text.length]);
    }
  }
  return spans;
}

function* listOffsets(text: string, part: string): Generator<number> {
  for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) yield at;
}

/**
 * Masks the strings in plain data. Field names, numbers, and the keys and values of operations stay
 * as they are, so that the data has the same verdict.
 */
export function maskData<Data>(data: Data): Data {
  return maskValue(data) as Data;
}

/** Masks the messages and stack traces of an error and its causes, in place. */
export function maskError(error: unknown): void {
  const seen = new Set<Error>();
  for (let each = error; each instanceof Error && !seen.has(each); each = each.cause) {
    seen.add(each);
    // Some messages are read-only. `Reflect.set` leaves these without throwing.
    Reflect.set(each, 'message', maskSecrets(each.message));
    if (each.stack !== undefined) Reflect.set(each, 'stack', maskSecrets(each.stack));
  }
}

function maskValue(value: unknown): unknown {
  // A single word is a name, such as that of a verdict or a node.
  if (typeof value === 'string') return isWord(value) ? value : maskSecrets(value);
  if (Array.isArray(value)) {
    const items = value.map(maskValue);
    return items.some((item, at) => !Object.is(item, value[at])) ? items : value;
  }
  return isPlainObject(value) ? maskFields(value) : value;
}

/** Every event of a history passes through here, so an object is copied only if it changes. */
function maskFields(value: Readonly<Record<string, unknown>>): unknown {
  const copy = (): Record<string, unknown> => Object.fromEntries(Object.entries(value));
  let masked: Record<string, unknown> | undefined;
  for (const name of Object.keys(value)) {
    if ((name === 'key' || name === 'value') && 'op' in value) continue;
    const field = value[name];
    const result =
      name === 'settings' && isPlainObject(field) ? maskSettings(field) : maskValue(field);
    if (!Object.is(result, field)) (masked ??= copy())[name] = result;
  }
  return masked ?? value;
}

function maskSettings(settings: Readonly<Record<string, unknown>>): unknown {
  const fields = Object.entries(settings).map(([name, value]) => {
    if (typeof value !== 'string' || value === '' || value.startsWith(mask)) return [name, value];
    return [name, secretSettings.has(name) ? mask : maskSecrets(value)];
  });
  return Object.fromEntries(fields);
}

/** Whether a value is an object literal, and not a list or an instance of a class. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  );
}

/** `dtest bench` qualifies a setting with its system. */
function isSecretSetting(name: string): boolean {
  return secretSettings.has(name) || secretSettings.has(name.slice(name.indexOf('.') + 1));
}

/** Whether an assignment belongs to a public text. A campaign lists several values of a setting. */
export function isPublic({ name, value }: Pick<SecretPosition, 'name' | 'value'>): boolean {
  const setting = name.slice(name.lastIndexOf('.') + 1);
  return value.split(',').every((each) => isInPublicText(`${setting}=${each}`));
}

function isInPublicText(part: string): boolean {
  const lowercase = part.toLowerCase();
  return publicTexts.values().some((text) => text.includes(lowercase));
}

/** Returns the part of a position's value that is masked. */
function findKnownPart(
  text: string,
  { name, start, value }: SecretPosition,
  common: readonly string[],
): Span | null {
  if (text[start - 1] === '=' && isSecretSetting(name)) {
    // If the whole assignment is quoted, its value may have spaces.
    const isQuoted = text[start - name.length - 2] === "'";
    return [0, (isQuoted ? /^(?:'\\''|[^'\n])*/.exec(text.slice(start))?.[0] : value)?.length ?? 0];
  }
  if (publicTexts.has(`${name}=${value}`.toLowerCase())) return null;
  return findDespiteEscapes(value, (spelled) => findCommonSecret(spelled, common))[0] ?? null;
}

function findCommonSecret(value: string, common: readonly string[]): Span[] {
  for (const secret of common) {
    // It follows a user or a scheme, or precedes punctuation or prose.
    for (const at of [0, value.search(/[: ]/) + 1]) {
      const end = at + secret.length;
      if (value.startsWith(secret, at) && !/\w/.test(value[end] ?? '')) return [[at, end]];
    }
  }
  return [];
}

function findMatches(text: string, pattern: RegExp | null): Span[] {
  if (pattern === null) return [];
  return findDespiteEscapes(text, (spelled) =>
    Array.from(spelled.matchAll(pattern), ({ index, 0: found }) => [index, index + found.length]),
  );
}

/** One pattern for the thousand spellings of a signed client's headers would take milliseconds for each text. */
function findLiterals(text: string, literals: readonly string[]): Span[] {
  return findDespiteEscapes(text, (spelled) =>
    literals
      .filter((each) => spelled.includes(each))
      .flatMap((each) =>
        Array.from(listOffsets(spelled, each), (at): Span => [at, at + each.length]),
      ),
  );
}

/** Spans that overlap get one mask. */
function maskSpans(text: string, spans: readonly Span[]): string {
  let masked = '';
  let done = 0;
  for (const [from, to] of spans.toSorted(([one], [other]) => one - other)) {
    if (from >= done) masked += text.slice(done, from) + mask;
    done = Math.max(done, to);
  }
  return masked + text.slice(done);
}

function maskPositions(
  text: string,
  positions: readonly SecretPosition[],
  select: (position: SecretPosition) => Span | null,
): string {
  let masked = '';
  let done = 0;
  for (const position of positions) {
    const span = select(position);
    if (span === null || position.start + span[0] < done) continue;
    masked += text.slice(done, position.start + span[0]) + mask;
    done = position.start + span[1];
  }
  return masked + text.slice(done);
}

interface Matcher {
  /** Matches the secrets that are words, and are masked wherever they stand alone. */
  readonly words: RegExp | null;
  /** The spellings that are masked wherever they appear. */
  readonly literals: readonly string[];
  /** Matches the secrets in binary data, where the neighbors of a secret mean nothing. */
  readonly raw: RegExp | null;
  /** The spellings that are too long to occur by chance. */
  readonly distinct: readonly string[];
  /** Those that also occur by chance, and are masked only in the position of a secret. */
  readonly common: readonly string[];
}

const minDistinctLength = 6;
const maxWordLength = 15;

function createMatcher(): Matcher {
  const spellings = [...new Set([...secrets].flatMap(listSpellings))].sort(
    (one, other) => other.length - one.length,
  );
  const distinct = spellings.filter((each) => !isCommon(each));
  const rawPatterns = spellings
    .filter((each) => secrets.has(each) || distinct.includes(each))
    .map((each) =>
      each.length < minDistinctLength
        ? String.raw`(?<!\w)${RegExp.escape(each)}(?!\w)`
        : RegExp.escape(each),
    );
  // Inside a longer word, a name or a path, a word means something else.
  const { words = [], literals = [] } = Object.groupBy(distinct, (each) =>
    secrets.has(each) && isWord(each) ? 'words' : 'literals',
  );
  return {
    words: joinPatterns(words.map((each) => String.raw`(?<![\w./-])${each}(?![\w/-]|\.\w)`)),
    literals,
    raw: joinPatterns(rawPatterns),
    distinct,
    common: spellings.filter(isCommon),
  };
}

function joinPatterns(patterns: readonly string[]): RegExp | null {
  return patterns.length === 0 ? null : new RegExp(patterns.join('|'), 'g');
}

function isWord(text: string): boolean {
  return text.length <= maxWordLength && /^(?:[a-z_-]+|\d+)$/i.test(text);
}

function isCommon(secret: string): boolean {
  if (secret.length < minDistinctLength || /^(?:password|secret|session)$/i.test(secret))
    return true;
  return isInPublicText(secret);
}

/** Lists a secret as it is, and as it is written in a URL, a form, JSON, a shell word and base64. */
function listSpellings(secret: string): readonly string[] {
  const toJson = (text: string): string => JSON.stringify(text).slice(1, -1);
  return [
    secret,
    encodeURIComponent(secret.toWellFormed()),
    new URLSearchParams({ '': secret }).toString().slice(1),
    toJson(secret),
    toJson(toJson(secret)),
    secret.replaceAll("'", String.raw`'\''`),
    // Logs are excerpted and prefixed line by line.
    ...secret.split(/\r?\n/).filter((line) => line.length > maxWordLength),
    ...(secret.length < minDistinctLength ? [] : listBase64Spellings(secret)),
  ];
}

/**
 * Inside a longer text, as in Basic authentication, a secret has one of three encodings, depending
 * on its offset. The characters at the ends also depend on its neighbors, and are left out.
 */
function listBase64Spellings(secret: string): readonly string[] {
  const bytes = Array.from(new TextEncoder().encode(secret), (byte) =>
    String.fromCharCode(byte),
  ).join('');
  const inner = [0, 1, 2].map((offset) =>
    btoa(' '.repeat(offset) + bytes).slice(
      Math.ceil((offset * 4) / 3),
      Math.floor(((offset + bytes.length) * 4) / 3),
    ),
  );
  return [btoa(bytes), ...inner];
}
