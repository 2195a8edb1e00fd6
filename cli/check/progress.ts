import type { CheckStep } from '../../histories/check/check-request.ts';
import { count, digits } from '../../reports/format.ts';

/**
 * Creates the formatter of check progress: `reading history.edn · 12 % · 120,000 events · 300,000
 * events/s`.
 */
export function describeChecking(): (step: CheckStep) => string {
  let startMs = performance.now();
  let current = '';
  return ({ phase, file, share, events }) => {
    if (file !== current) startMs = performance.now();
    current = file;
    const done = `${phase} ${file} · ${String(Math.min(100, Math.floor(share * 100)))} %`;
    if (phase === 'judging') return done;
    const perSecond = events / ((performance.now() - startMs) / 1000);
    return `${done} · ${count(events)} events · ${digits(perSecond)} events/s`;
  };
}
