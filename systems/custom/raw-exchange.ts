import type { Outcome, RawExchange } from '../../core/history/event.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { abbreviate } from './abbreviate.ts';
import { formatRecorded } from './outcomes.ts';

const maxExchangeLength = 300;
const maxErrorLength = 1000;
/** Bounds the time spent on a large body, of which only the start is kept anyway. */
const maxMaskedLength = 4000;
const maxLongResponseLength = 50_000;
/** Enough for all exchanges of `dtest try`. A run has millions, and must not keep them. */
const maxLongResponsesLength = 10_000_000;
/** The history keeps only a part of a response, but `dtest try` looks for a value in all of it. The oldest is first. */
const longResponses = new Map<RawExchange, string>();
let longResponsesLength = 0;

/**
 * Redacts secrets in a string and truncates it, in that order, because half of a secret would no
 * longer be recognized. Of a client's output, it keeps the lines that may state the result.
 */
export function excerpt(text: string, maxLength = maxExchangeLength): string {
  const shortened = maskAndShorten(text, maxLength);
  return text.length > maxLength ? detach(shortened) : shortened;
}

/** A part of a string keeps all of it in memory, unless it is copied. */
function detach(part: string): string {
  return JSON.parse(JSON.stringify(part)) as string;
}

function maskAndShorten(text: string, maxLength: number): string {
  const masked = maskSecrets(text.slice(0, maxMaskedLength)).trim();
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
): Outcome {
  const raw: RawExchange = {
    request: excerpt(request),
    ...(response === undefined ? {} : { response: excerpt(response) }),
    ...(answeredBy === undefined ? {} : { answeredBy: excerpt(answeredBy) }),
  };
  if (response !== undefined && response.length > maxExchangeLength)
    keepLongResponse(raw, response);
  if (outcome.phase === 'ok') return { ...outcome, raw };
  return { ...outcome, error: excerpt(outcome.error, maxErrorLength), raw };
}

function keepLongResponse(raw: RawExchange, response: string): void {
  const isCut = response.length > maxLongResponseLength;
  const kept = isCut ? detach(response.slice(0, maxLongResponseLength)) : response;
  longResponses.set(raw, kept);
  longResponsesLength += kept.length;
  if (longResponsesLength <= maxLongResponsesLength) return;
  // Finding a map's first entry is slow after many deletions, so half of them go at once.
  for (const [oldest, { length }] of longResponses) {
    if (longResponsesLength <= maxLongResponsesLength / 2) break;
    longResponses.delete(oldest);
    longResponsesLength -= length;
  }
}

/** Returns up to 50,000 characters of the response of a recent outcome, with its secrets masked. */
export function getLongResponse({ raw }: Outcome): string | undefined {
  const long = raw && longResponses.get(raw);
  return long === undefined ? raw?.response : maskSecrets(long).trim();
}

/** Collects what user code records during one operation. */
export interface ExchangeRecorder {
  readonly record: (request: unknown, response?: unknown) => void;
  /** Adds the recorded exchanges to an outcome, if there are any. */
  readonly attachTo: (outcome: Outcome) => Outcome;
}

/** Later exchanges of an operation would be truncated anyway. */
const maxRecordedExchanges = 20;

export function createExchangeRecorder(): ExchangeRecorder {
  const exchanges: { readonly request: string; response: string | undefined }[] = [];
  return {
    record(sent, received) {
      const request = formatRecorded(sent);
      const response = received === undefined ? undefined : formatRecorded(received);
      const pending = exchanges.find(
        (each) => each.request === request && each.response === undefined,
      );
      if (pending !== undefined) pending.response = response;
      else if (exchanges.length < maxRecordedExchanges) exchanges.push({ request, response });
    },
    attachTo(outcome) {
      if (exchanges.length === 0) return outcome;
      const request = exchanges.map((each) => each.request).join('; ');
      if (exchanges.every(({ response }) => response === undefined))
        return attachExchange(outcome, { request });
      const responses = exchanges.map(({ response = '(no response)' }) => response);
      return attachExchange(outcome, { request, response: responses.join('; ') });
    },
  };
}
