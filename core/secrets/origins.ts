/*
 * Learns secrets from where a value came. People keep a value out of their source because it is secret or
 * because it differs between machines, and only the second kind is a number, a word, a path or an address.
 */
import { discoverByValue, discoverEvidentSecrets, discoverSecrets } from './discover.ts';
import { isNatural, listGeneratedParts } from './generated.ts';
import { addSecret } from './mask.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** A larger file holds data, and not credentials. */
export const maxFileBytes = 64_000;
/** So does a file with more generated values, which are then identifiers. */
const maxGeneratedValues = 20;
/** A shorter value occurs in a request by chance. */
const minUsedLength = 8;
/** A longer word is a passphrase, or has been generated. */
const maxWordLength = 15;

const number = /^v?[\d.,:+-]+[a-z%]{0,3}$/i;
const path = /^(?:~|\.{1,2})?(?:\/[\w.@+-]*)+$|^[\w.-]+(?:\/[\w.-]+)+\/?$|^[\w.-]+\.[a-z]+$/;
/** A host with a scheme or a port, but without a login or a query. */
const address = /^(?:\w+:\/\/[\w.:[\]-]+(?:\/[\w./-]*)?|[\w.:[\]-]+:\d+)$/;

/** Whether a value only configures something. A key in base64 may have slashes, but its parts are no names. */
function isOrdinary(value: string): boolean {
  if (number.test(value)) return value.length <= maxWordLength || !/^\d+$/.test(value);
  if (value.length <= maxWordLength && /^[\w-]+$/.test(value))
    return value.split(/[_-]/).every((word) => word.length <= 2 || isNatural(word));
  const places = value.split(/,|:(?=\/\w)/);
  if (places.every((each) => address.test(each))) return true;
  return places.every((each) => path.test(each)) && listGeneratedParts(value).length === 0;
}

/** Masks a value that came from a variable or a file, unless it is ordinary. Returns whether it is masked. */
export function discoverOutsideValue(text: string): boolean {
  const value = text.trim();
  if (value === '' || isOrdinary(value)) return false;
  addSecret(value);
  return true;
}

/** Learns the variables of a file such as `.env`. A value with spaces is a text, unless its name is a secret one. */
export function discoverInVariables(variables: Variables): void {
  discoverSecrets({ ...variables });
  discoverByValue(variables);
  for (const value of Object.values(variables))
    if (value !== undefined && !/\s/.test(value)) discoverOutsideValue(value);
}

/** Learns the literals of a user's module, and the variables that it names, which it may read at any time. */
export function discoverInSource(source: string, variables: Variables): void {
  discoverInText(source);
  for (const name of new Set(source.match(/\w+/g))) {
    // A shell sets `_` to the last command.
    if (name !== '_' && Object.hasOwn(variables, name)) discoverOutsideValue(variables[name] ?? '');
  }
}

/** The values in the files that belong to a system. */
const fileValues = new Set<string>();

/**
 * Learns the content of a file that belongs to a system. A single word is a secret by itself. A larger
 * file also has texts that are none, so its other values count only once they are used.
 */
export function discoverInFile(content: string): void {
  if (!/\s|^[{[]"/.test(content.trim())) discoverOutsideValue(content);
  discoverInText(content);
  for (const value of [...listAssignedValues(content), ...content.split('\n')])
    fileValues.add(value.trim());
}

/** Learns what a request template has taken from a variable, a file or a generator. */
export function discoverInRequest(request: string, variables: Variables): void {
  // The whole of a template may be kept in a file too.
  const values = [...Object.values(variables), ...fileValues].filter((each) => each !== request);
  discoverUsedValues(request, values);
  for (const part of listGeneratedParts(request)) addSecret(part);
}

/** Learns what the arguments or the variables of a node have taken from a file. */
export function discoverInStart(texts: readonly string[]): void {
  const words = [...fileValues].filter((value) => !/\s/.test(value));
  discoverUsedValues(texts.join('\n'), words);
}

function discoverUsedValues(text: string, values: readonly (string | undefined)[]): void {
  for (const value of values) {
    const isUsed = value !== undefined && value.length >= minUsedLength && text.includes(value);
    if (isUsed && !/\{\w+\}/.test(value)) discoverOutsideValue(value);
  }
}

function discoverInText(text: string): void {
  discoverEvidentSecrets(text);
  const words = listAssignedValues(text).filter((value) => !/[\s(]/.test(value));
  const generated = new Set(words.flatMap(listGeneratedParts));
  if (generated.size <= maxGeneratedValues) for (const part of generated) addSecret(part);
}

function listAssignedValues(text: string): readonly string[] {
  const assigned = /[:=][ \t]*(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"'{[].*))/g;
  return Array.from(text.matchAll(assigned), ([, ...spellings]) => spellings.join('').trim());
}
