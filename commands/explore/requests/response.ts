import { isPlainObject } from '../../../core/secrets/mask.ts';
import { isOwnResponse } from '../context.ts';
import { generalizeLocation } from '../login-page.ts';

/** What a listed request has returned. */
export interface Response {
  readonly request: string;
  /** The index of the node that it was sent to. */
  readonly node?: number;
  readonly isRefused: boolean;
  /** Whether the user has said if it succeeded. */
  readonly isDeclared?: boolean;
  /** An HTTP status, or a word. */
  readonly status: string;
  /** The target of a redirect, without its IDs. */
  readonly location?: string | undefined;
  readonly body: unknown;
}

export const noResult = 'no result';

/** Understands the responses of `request`, of `fetch` and of most HTTP clients. */
export function toResponse(request: string, result: unknown): Response {
  const {
    ok = result,
    statusCode,
    status = statusCode,
    headers,
    body,
  } = Object(result) as Record<string, unknown>;
  const isCopy = isPlainObject(result) && !isOwnResponse(result);
  const common = {
    request,
    isDeclared: typeof ok === 'boolean' && (isCopy || ok === result),
    body: typeof result !== 'object' ? result : isPlainObject(result) ? body : null,
  };
  if (typeof status !== 'number' || (status < 100 && ok !== false)) {
    const word = ok === false ? 'a refusal' : 'success';
    return { ...common, isRefused: ok === false, status: result === undefined ? noResult : word };
  }
  // A redirect is the usual response to a form, although clients do not call it `ok`.
  const isRefused = status >= 400 || (ok === false && (status < 300 || isCopy));
  const location =
    headers instanceof Headers
      ? headers.get('location')
      : (Object(headers) as Record<string, unknown>).location;
  return {
    ...common,
    isRefused,
    status: isRefused && status < 400 ? `${status} (not ok)` : `${status}`,
    location:
      status >= 300 && typeof location === 'string' ? generalizeLocation(location) : undefined,
  };
}

export function formatStatus({ status, location }: Response): string {
  return location === undefined ? status : `${status} to ${location}`;
}

/** Whether the application has declined a request, as opposed to failing at it. */
export function isDeclined({ isRefused, status }: Response): boolean {
  return isRefused && /^[234]|^a refusal/.test(status);
}
