import type { Outcome, RawExchange } from '../../core/event.ts';
import { abbreviate } from './abbreviate.ts';

/** Replaces the secrets in a string. */
export type Mask = (text: string) => string;

const maxExchangeLength = 300;
const maxErrorLength = 1000;
/** Bounds the time spent on a large body, of which only the start is kept anyway. */
const maxMaskedLength = 4000;
const maxLongResponseLength = 50_000;
const minSecretLength = 4;
const hidden = '***';
/** The history keeps only a part of a response, but `dtest try` looks for a value in all of it. */
const longResponses = new WeakMap<RawExchange, () => string>();

const secretName = String.raw`[\w.-]{0,40}(?:token|secret|password|passwd|pwd|passphrase|(?:api|access|private)[_-]?key|auth|authorization|credentials?|signature|cookie|session(?:[_-]?id)?|jwt)`;

/** In each expression, the first group precedes the secret and the second group is the secret. */
const secretPatterns: readonly RegExp[] = [
  /(:\/\/)([^\s/"]+)(?=@)/g,
  /(\b(?:Bearer|Basic) +)([\w.~+/=-]{8,})/g,
  new RegExp(String.raw`("${secretName}"\s*:\s*")((?:[^"\\]|\\.)+)`, 'gi'),
  new RegExp(String.raw`(\\"${secretName}\\"\s*:\s*\\")([^"\\]+)`, 'gi'),
  new RegExp(String.raw`('${secretName}'\s*:\s*')([^']+)`, 'gi'),
  new RegExp(String.raw`((?<![\w.-])${secretName}=)([^\s&;"']+)`, 'gi'),
];

/** Masks what looks like a secret. Fencing tokens are evidence, so a numeric `token` stays. */
export const maskSecretFields: Mask = (text) =>
  secretPatterns.reduce(
    (masked, pattern) =>
      masked.replaceAll(pattern, (whole, before: string, secret: string) =>
        isFencingToken(before, secret) ? whole : `${before}${hidden}`,
      ),
    text,
  );

function isFencingToken(before: string, value: string): boolean {
  return /^\W*(?:fence_?|fencing_?)?token\W+$/i.test(before) && /^(?:\d+|\{token\})$/.test(value);
}

/**
 * Creates a function that redacts secrets in text. Also masks the secrets of a client's headers and
 * request templates wherever a service echoes them.
 */
export function createMask(
  headers: Readonly<Record<string, string | number>>,
  templates: readonly string[],
): Mask {
  const secrets = [
    ...Object.entries(headers).flatMap(([name, value]) => findHeaderSecrets(name, String(value))),
    ...templates.flatMap(findSecretFields),
  ];
  const spellings = secrets
    .filter((secret) => secret.length >= minSecretLength)
    .flatMap((secret) => [secret, encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1)]);
  const longestFirst = [...new Set(spellings)].sort((one, other) => other.length - one.length);
  return (text) =>
    maskSecretFields(longestFirst.reduce((rest, secret) => rest.replaceAll(secret, hidden), text));
}

/** Whether a header only describes the format of a request or response. */
export function isContentHeader(name: string): boolean {
  return /^(?:accept(?:-\w+)?|content-type)$/i.test(name);
}

function findHeaderSecrets(name: string, value: string): readonly string[] {
  // Masking a setting such as `X-Consistent: true` would hide that word in every response.
  const isSetting = value.length < 8 && !/auth|key|token|secret|pass|cookie|session/i.test(name);
  if (isContentHeader(name) || isSetting) return [];
  const [, scheme = '', credentials = ''] = /^(\w+) +(\S+)$/.exec(value) ?? [];
  const login = /^basic$/i.test(scheme) ? Buffer.from(credentials, 'base64').toString() : '';
  const cookies = /^cookie$/i.test(name) ? (value.match(/(?<==)[^;]+/g) ?? []) : [];
  return [value, credentials, login, login.slice(login.indexOf(':') + 1), ...cookies];
}

/** Returns the values in a text that look like secrets, except fencing tokens. */
export function findSecretFields(text: string): readonly string[] {
  return secretPatterns
    .flatMap((pattern) => [...text.matchAll(pattern)])
    .filter(([, before = '', secret = '']) => !isFencingToken(before, secret))
    .map(([, , secret = '']) => secret);
}

/**
 * Redacts secrets in a text and truncates it, in that order, because half of a secret would no
 * longer be recognized. Of a client's output, it keeps the lines that may state the result.
 */
export function excerpt(text: string, mask: Mask, maxLength = maxExchangeLength): string {
  const masked = mask(text.slice(0, maxMaskedLength)).trim();
  if (masked.length <= maxLength && text.length <= maxMaskedLength) return masked;
  const isOutput = masked.includes('\n') && !/[{[]\s*\n|<\/\w+>/.test(masked);
  if (isOutput && text.length <= maxMaskedLength) return abbreviate(masked, maxLength);
  return `${masked.slice(0, maxLength).toWellFormed()}…`;
}

/**
 * Attaches the raw request and response to an outcome. Redacts secrets in them and in the error
 * message, and truncates each.
 */
export function attachExchange(
  outcome: Outcome,
  { request, response, answeredBy }: RawExchange,
  mask: Mask = maskSecretFields,
): Outcome {
  const raw: RawExchange = {
    request: excerpt(request, mask),
    ...(response === undefined ? {} : { response: excerpt(response, mask) }),
    ...(answeredBy === undefined ? {} : { answeredBy: excerpt(answeredBy, mask) }),
  };
  if (response !== undefined && response.length > maxExchangeLength)
    longResponses.set(raw, () => mask(response.slice(0, maxLongResponseLength)).trim());
  if (outcome.phase === 'ok') return { ...outcome, raw };
  return { ...outcome, error: excerpt(outcome.error, mask, maxErrorLength), raw };
}

/** Returns up to 50,000 characters of the response of an outcome, with its secrets masked. */
export function getLongResponse({ raw }: Outcome): string | undefined {
  return raw && (longResponses.get(raw)?.() ?? raw.response);
}
