/*
 * A redirect does not prove that an update had no effect: a standby may redirect after it has
 * forwarded the request, and a deposed leader after it has appended it to its log.
 */
import type { Op, Outcome } from '../../../core/history/event.ts';
import { type Classification, findRule } from './classify.ts';
import { retrievingStatuses } from './http-redirects.ts';

/** What the system file says about the effect of a request that was answered by a redirect. */
export type RedirectEffect = 'fail' | 'indeterminate' | 'undeclared';

/**
 * Applies the conditions to a redirect. `ok` and `absent` do not apply, since a redirect has no
 * result. A read has no effect, so it can always be sent again.
 */
export function classifyRedirect(redirect: Omit<Classification, 'summarize'>): RedirectEffect {
  const { op, client, response } = redirect;
  if (op.op === 'read') return 'fail';
  try {
    const matched = findRule(redirect, ['indeterminate', 'fail'])?.name;
    return matched ?? (client.notDone?.includes(response.status) === true ? 'fail' : 'undeclared');
  } catch {
    // The redirect becomes the last response, and its classification reports the error.
    return 'indeterminate';
  }
}

/**
 * Whether a 301, 302 or 303 is itself the result: a condition singles out its status, or it sends an update
 * to another path, whose response would say nothing about the update.
 */
export function isFinalResponse(
  redirect: Omit<Classification, 'summarize'>,
  isSamePath: boolean,
): boolean {
  const { op, response } = redirect;
  if (!retrievingStatuses.includes(Number(response.status))) return false;
  if (op.op !== 'read' && !isSamePath) return true;
  const matches = (status: typeof response.status): boolean =>
    findRule({ ...redirect, response: { ...response, status } }, ['ok', 'absent']) !== undefined;
  try {
    return matches(response.status) && !matches(307);
  } catch {
    // The condition was written for the response behind the redirect.
    return false;
  }
}

/**
 * Makes the failure of a redirected update indeterminate. `condition` is the `fail` condition that
 * would declare the redirect as definite.
 */
export function doubtFailure({ op }: Op, outcome: Outcome, condition: string): Outcome {
  if (outcome.phase !== 'fail' || op === 'read') return outcome;
  const advice = `the request may have taken effect before it was redirected; if it cannot, add \`fail: ${condition}\``;
  const doubted: Outcome = {
    phase: 'info',
    reason: 'unclear',
    error: `${outcome.error}; ${advice}`,
  };
  return Object.assign(doubted, { failedAfterRedirect: true, advice });
}
