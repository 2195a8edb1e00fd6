import type { Outcome } from '../../core/history/event.ts';
import { quote } from '../../workloads/smoke-steps.ts';
import { quoteResponse } from './try-check.ts';

/**
 * Formats an outcome: `2`, `failed: connect ECONNREFUSED`, `indeterminate: 500`. A response replaces
 * the client's error, whose advice has not been tried.
 */
export function formatOutcome(outcome: Outcome): string {
  if (outcome.phase === 'ok') return quote(outcome.value);
  const { error, raw, phase } = outcome;
  const redirect = /; the redirect (?:led|to) .*/s.exec(error)?.[0] ?? '';
  const isAnswered =
    raw?.response !== undefined && !['timeout', 'disconnected'].includes(outcome.reason);
  return `${phase === 'fail' ? 'failed' : 'indeterminate'}: ${isAnswered ? `${quoteResponse(outcome) ?? ''}${redirect}` : error}`;
}
