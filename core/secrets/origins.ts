/*
 * Learns secrets from where a value came. People keep a value out of their source because it is secret or
 * because it differs between machines, and only the second kind is a number, a word, a path or an address.
 */
import { isNatural, listGeneratedParts } from './generated.ts';
import { addSecret } from './mask.ts';

type Variables = Readonly<Record<string, string | undefined>>;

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

/** Learns the variables that a user's module names, which it may read at any time. */
export function discoverNamedVariables(source: string, variables: Variables): void {
  for (const name of new Set(source.match(/\w+/g))) {
    // A shell sets `_` to the last command.
    if (name !== '_' && Object.hasOwn(variables, name)) discoverOutsideValue(variables[name] ?? '');
  }
}

/** The values in the files that users' modules have read. */
const fileValues = new Set<string>();

/**
 * Learns the content of a file that a user's module has read. A single word is a secret by itself. A
 * larger file also has texts that are none, so its values count only once a request contains them.
 */
export function discoverInFile(content: string): void {
  if (!/\s|^[{[]"/.test(content.trim())) discoverOutsideValue(content);
  const assigned = /[:=][ \t]*(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"'{[].*))/g;
  for (const [, ...spellings] of content.matchAll(assigned))
    fileValues.add(spellings.join('').trim());
  for (const line of content.split('\n')) fileValues.add(line.trim());
}

/** Learns what a request template has taken from a variable, a file or a generator. */
export function discoverInRequest(request: string, variables: Variables): void {
  for (const value of [...Object.values(variables), ...fileValues]) {
    const isPart = value !== undefined && value !== request && request.includes(value);
    // The whole of a template, or a part with its placeholders, may be kept in a file too.
    if (isPart && value.length >= minUsedLength && !/\{\w+\}/.test(value))
      discoverOutsideValue(value);
  }
  for (const part of listGeneratedParts(request)) addSecret(part);
}
