/* Finds the places in a string where a secret is written by convention, whatever its value is. */

/** A part of a string that holds a secret. */
export interface SecretPosition {
  readonly start: number;
  /** As it is written, without its quotes. */
  readonly value: string;
  /** The flag, field, variable or header that introduces it. Empty in a URL. */
  readonly name: string;
  /** Set if prose has the same form, as in `invalid token: expired` or `--password is required`. */
  readonly isAmbiguous: boolean;
}

/** A pattern for the words with which a secret name ends. */
export const secretWords =
  /token|secret|(?<!by|com)pass|passw(?:or)?d\d?|passphrase|pwd|(?:api|access|private|secret|master|encryption)[_-]?key|auth|authorization|credentials?|signature|cookie|session(?:[_-]?id)?|jwt/
    .source;
const secretName = new RegExp(`(?:${secretWords})$`, 'i');

/** Whether a flag, field, variable or setting has a name such as `API_KEY`, or `password2` in a form. */
export function isSecretName(name: string): boolean {
  return secretName.test(name);
}

const standardHeader =
  /^(?:accept(?:-\w+)?|content-\w+|cache-control|connection|host|origin|user-agent)$/i;

/** Any custom header may be a credential, unless its value is a plain option such as `linearizable`. */
export function isSecretHeader(name: string, value: string): boolean {
  if (isSecretName(name) || /key$/i.test(name)) return true;
  return (
    !standardHeader.test(name) && value.length >= 8 && /\d/.test(value) && /[a-z]/i.test(value)
  );
}

/** A short flag has no name to go by, so its meaning depends on the program. */
const passwordFlags: readonly (readonly [program: RegExp, flag: string])[] = [
  [/\b(?:redis|valkey|keydb)-(?:cli|benchmark)\b/, '-a'],
  [/\b(?:mysql(?:admin)?|mariadb(?:-admin)?|mongo(?:sh)?|cqlsh|sshpass)["']?\s/, '-p'],
];

/** A word and its separator: `name=`, `"name": ` or `--name `. In `-pVALUE` there is none. A word without one matches too, so that a long value is passed only once. */
const label = /(?<![\w.-])(?:(-p)(?=[^\s=-])|([\w.-]+)(\\?["']?[ \t]*[=:][ \t]*|[ \t]+)?)/g;
const element = /<([\w.:-]+)>([^<\n]+)<\/\1>/g;
const urlLogin = /(?<=:\/\/)[^\s/"']+(?=@)/g;

/** Finds the positions of secrets, in order. They may overlap. */
export function findSecretPositions(
  text: string,
  isSecret: (name: string) => boolean = isSecretName,
): readonly SecretPosition[] {
  const positions: SecretPosition[] = [];
  for (const { 0: whole, 1: flag, 2: word, 3: separator = '', index } of text.matchAll(label)) {
    if (flag === undefined && separator === '') continue;
    const found = { text, name: flag ?? word ?? '', separator, index, end: index + whole.length };
    const position = readPosition(found, isSecret);
    if (position !== null && position.value !== '') positions.push(position);
  }
  for (const { 1: name = '', 2: value = '', index } of text.matchAll(element)) {
    if (isSecret(name))
      positions.push({ start: index + name.length + 2, value, name, isAmbiguous: false });
  }
  for (const { 0: value, index: start } of text.includes('@') ? text.matchAll(urlLogin) : []) {
    positions.push({ start, value, name: '', isAmbiguous: false });
  }
  return positions.sort((one, other) => one.start - other.start);
}

interface Label {
  readonly text: string;
  readonly name: string;
  readonly separator: string;
  readonly index: number;
  /** Where the value begins. */
  readonly end: number;
}

type Value = Pick<SecretPosition, 'start' | 'value'>;

function readPosition(found: Label, isSecret: (name: string) => boolean): SecretPosition | null {
  const { text, name, separator, end } = found;
  if (name === 'Bearer' || name === 'Basic') {
    const [value = ''] = /^[\w.~+/=-]*/.exec(text.slice(end)) ?? [];
    return { name, start: end, value, isAmbiguous: value.length < 8 };
  }
  if (name.startsWith('-')) {
    const argument = readArgument(found, isSecret);
    return argument && { name, ...argument, isAmbiguous: separator !== '=' };
  }
  if (!isSecret(name) && !(name === 'BY' && text.endsWith('IDENTIFIED ', found.index))) {
    return null;
  }
  const word = readWord(text, end);
  const isQuoted = word.start > end;
  if (separator.includes('=')) return { name, ...word, isAmbiguous: false };
  if (separator.includes(':')) {
    // In JSON, only a string can be a secret.
    if (/["']/.test(separator)) return isQuoted ? { name, ...word, isAmbiguous: false } : null;
    return { name, ...(isQuoted ? word : readRest(text, end)), isAmbiguous: true };
  }
  // A literal of SQL, a directive of a configuration file, or a command such as `AUTH user password`.
  if (isQuoted) return { name, ...word, isAmbiguous: true };
  if (!/(?:^|\n)[ \t]*$/.test(text.slice(Math.max(0, found.index - 20), found.index))) return null;
  const second = readWord(text, end + word.value.length + 1);
  const hasUser = name === 'AUTH' && text[second.start - 1] === ' ' && second.value !== '';
  return { name, ...(hasUser ? second : word), isAmbiguous: true };
}

/** Reads the argument of a flag, if it is a secret or contains one. */
function readArgument(
  { text, name, index, end }: Label,
  isSecret: (name: string) => boolean,
): Value | null {
  if (text[end] === '-') return null;
  const argument = readWord(text, end);
  const { start, value } = argument;
  if (isSecret(name)) return argument;
  if (name === '-u' || name === '--user') return /^[^:/]*:(?!\/\/)./.test(value) ? argument : null;
  if (name === '-H' || name === '--header') {
    const [prefix = '', header = ''] = /^([\w-]+): */.exec(value) ?? [];
    const rest = value.slice(prefix.length);
    const isCredential = header !== '' && isSecretHeader(header, rest);
    return isCredential ? { start: start + prefix.length, value: rest } : null;
  }
  const program = passwordFlags.find(([, flag]) => flag === name)?.[0];
  return program?.test(text.slice(text.lastIndexOf('\n', index) + 1, index)) ? argument : null;
}

/** A string in quotes, which are escaped in JSON inside JSON, or a bare word. */
const wordForms = /\\"([^"\\]*)|"((?:[^"\\]|\\.)*)|'((?:'\\''|[^'])*)|[^\s&;"']*/dy;

function readWord(text: string, start: number): Value {
  wordForms.lastIndex = start;
  const spans: readonly (readonly [number, number] | undefined)[] =
    wordForms.exec(text)?.indices ?? [];
  const [from, to] = spans.findLast((span) => span !== undefined) ?? [start, start];
  return { start: from, value: text.slice(from, to) };
}

/** Reads the value of a header or of a line of YAML. */
function readRest(text: string, start: number): Value {
  const [value = ''] = /^[^\r\n"']*/.exec(text.slice(start)) ?? [];
  return { start, value: value.replace(/ #.*/, '').trimEnd() };
}
