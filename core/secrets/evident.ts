/* Finds what is a secret by the way in which it is written, so that it needs no earlier discovery. */
import { type SecretPosition, findSecretPositions, secretWords } from './positions.ts';

/** Most texts have none of these, and this test is much faster than a search for positions. */
const hint = new RegExp(`${secretWords}|bearer|basic|@|--user=|--header=`, 'i');
/** A switch, or a placeholder of dtest, a shell or a template. It stands where a secret could. */
const standIn =
  /^(?:true|false|on|off|yes|no|none|null|undefined|nil|\$[A-Z_]+|\{\w+\}|<[\w.-]+>)[,.)}]*$|^\$[{(]|^[=>]|^[^\p{L}\d]{0,3}$/iu;
/** A URL without a password has the name of a user, unless that is as long as a token. */
const minTokenLength = 16;
/** `unexpected token: '}'` is prose. */
const minQuotedLength = 4;

/** Lists the values in a text that are unmistakably written as secrets, in order. They may overlap. */
export function findEvidentSecrets(text: string): readonly SecretPosition[] {
  if (!hint.test(text)) return [];
  return findSecretPositions(text).flatMap((position) => {
    const value = readEvidentValue(text, position);
    const isSecret = value !== undefined && !standIn.test(value) && !isFencingToken(position);
    return isSecret ? { ...position, value } : [];
  });
}

/** Whether the login of a URL has a password or a token. */
export function isSecretLogin(login: string): boolean {
  return login.includes(':') || login.length >= minTokenLength;
}

function readEvidentValue(
  text: string,
  { name, start, value, isAmbiguous }: SecretPosition,
): string | undefined {
  if (name === '') return isSecretLogin(value) ? value : undefined;
  const before = text.slice(Math.max(0, start - 8), start);
  if (!isAmbiguous) return isExpression(before, text, start) ? undefined : value;
  if (/:\s*["']$/.test(before)) return value.length >= minQuotedLength ? value : undefined;
  if (!/:\s*$/.test(before)) return undefined;
  // After a colon, prose has a word, and a program's configuration has letters with digits.
  const [word = ''] = /^[^\s,{[(<]*/.exec(value) ?? [];
  return word.length >= 6 && /\d/.test(word) && /[a-z]/i.test(word) ? word : undefined;
}

/** Whether a value is code, as in `const token = await login();`. In a configuration, it ends its line. */
function isExpression(before: string, text: string, start: number): boolean {
  if (!before.endsWith(' = ')) return false;
  const rest = /[^\s;(]*\r?$/my;
  rest.lastIndex = start;
  return !rest.test(text);
}

/** Fencing tokens are evidence, so a numeric `token` stays. */
function isFencingToken({ name, value }: SecretPosition): boolean {
  return /^-*(?:fence_?|fencing_?)?token$/i.test(name) && /^\d+[,.)}]*$/.test(value);
}
