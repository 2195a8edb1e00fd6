/* Learns the secrets in what the user has configured, so that they are masked wherever they appear. */
import { findEvidentSecrets, isSecretLogin } from './evident.ts';
import { listGeneratedParts } from './generated.ts';
import { addSecret, isPlainObject, isPublic } from './mask.ts';
import { findSecretPositions, isSecretHeader, isSecretName } from './positions.ts';

/** Environment variables, for the `$NAME` in a command line. */
type Variables = Readonly<Record<string, string | undefined>>;

const maxDepth = 12;

/** Learns the secrets in a string, a list of arguments, a table of variables, or any nesting of these. */
export function discoverSecrets(value: unknown, variables: Variables = {}, depth = 0): void {
  if (depth > maxDepth) return;
  if (typeof value === 'string') {
    for (const found of findConfigured(value)) addFoundSecret(found, variables);
  } else if (value instanceof Map) {
    discoverSecrets([...value.values()], variables, depth + 1);
  } else if (Array.isArray(value)) {
    if (value.every((each) => typeof each === 'string')) discoverInArguments(value, variables);
    for (const each of value) discoverSecrets(each, variables, depth + 1);
  } else if (isPlainObject(value)) {
    for (const [field, inner] of Object.entries(value)) {
      // Kubernetes writes a variable as `{ name, value }`.
      const name = field === 'value' && typeof value.name === 'string' ? value.name : field;
      if (typeof inner === 'string' && isSecretName(name)) addFoundSecret(inner, variables);
      discoverSecrets(inner, variables, depth + 1);
    }
  }
}

/** Learns the credentials among HTTP headers or gRPC metadata. */
export function discoverInHeaders(headers: Readonly<Record<string, string | number>> = {}): void {
  for (const [name, value] of Object.entries(headers)) {
    if (isSecretHeader(name, String(value))) addFoundSecret(String(value));
  }
}

/**
 * Learns the secrets of dtest's own environment, which programs inherit and system files read. Some
 * standard variables only have such a name: `PWD`, `DESKTOP_SESSION`.
 */
export function discoverInEnvironment(variables: Variables): void {
  discoverByValue(variables);
  for (const [name, value = ''] of Object.entries(variables)) {
    if (isSecretName(name) && !/session(?:_id)?$|^(?:old)?pwd$/i.test(name) && value.length >= 6) {
      addFoundSecret(value);
    }
  }
}

/** Learns what looks generated in variables, and what is written as a secret, whatever they are called. */
export function discoverByValue(variables: Variables): void {
  for (const value of Object.values(variables)) {
    if (value === undefined) continue;
    for (const part of listGeneratedParts(value)) addSecret(part);
    discoverEvidentSecrets(value);
  }
}

/** Learns what is evidently written as a secret in a text that may also have prose or code. */
export function discoverEvidentSecrets(text: string): void {
  for (const found of findEvidentSecrets(text)) if (!isPublic(found)) addFoundSecret(found.value);
}

function findConfigured(text: string): readonly string[] {
  return findSecretPositions(text)
    .filter(({ name, value }) => name !== '' || isSecretLogin(value))
    .map(({ value }) => value);
}

/** The quotes keep each argument whole. */
function discoverInArguments(words: readonly string[], variables: Variables): void {
  const quoted = words.map((word) =>
    /^[\w./-]+$/.test(word) ? word : word.replace(/^([\w.-]+=)?(.*)$/s, quoteValue),
  );
  for (const value of findConfigured(quoted.join(' '))) {
    addFoundSecret(value.replaceAll(String.raw`'\''`, "'"), variables);
  }
}

function quoteValue(_: string, name: string | undefined, value: string): string {
  return `${name ?? ''}'${value.replaceAll("'", String.raw`'\''`)}'`;
}

/** A placeholder, a switch, a URL or the path of a file stands where a secret could, but is none. */
const notSecret =
  /\{\w+\}|^(?:true|false|on|off|yes|no|none|null)$|^(?:\.{1,2}|~|\/[a-z]+)\/|^\w+:\/\/|^\$\(/;

/** Adds a value from the position of a secret, and the parts of it that may appear alone. */
function addFoundSecret(written: string, variables: Variables = {}): void {
  const value = written.replaceAll(
    /\$\{?(\w+)\}?/g,
    (reference, name: string) => variables[name] ?? reference,
  );
  if (notSecret.test(value)) return;
  const [, scheme = '', credentials = ''] = /^(\w+) +(\S+)$/.exec(value) ?? [];
  const login = /^basic$/i.test(scheme) ? tryDecode(credentials, decodeBase64) : value;
  const password = login.slice(login.indexOf(':') + 1);
  const cookies = value.match(/(?<=(?:^|; *)[\w.-]+=)[^;=][^;]*/g) ?? [];
  const parts = [
    credentials,
    login,
    password,
    tryDecode(password, decodeURIComponent),
    unescapeJson(value),
    ...cookies,
  ];
  // With a scheme, only the credentials are secret.
  const isScheme = /^(?:basic|bearer)$/i.test(scheme);
  for (const each of parts) if (!isScheme || each !== value) addSecret(each);
  if (!isScheme && !/^\$\{?\w+\}?$/.test(written)) addSecret(written);
}

function tryDecode(text: string, decode: (text: string) => string): string {
  try {
    return decode(text);
  } catch {
    return text;
  }
}

function decodeBase64(text: string): string {
  return new TextDecoder().decode(Uint8Array.from(atob(text), (byte) => byte.charCodeAt(0)));
}

function unescapeJson(text: string): string {
  return text.replaceAll(/\\(["\\/])/g, '$1');
}
