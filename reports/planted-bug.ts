import type { Run } from '../core/run/run.ts';

/**
 * Describes the bug that was deliberately enabled in the system for this run. Returns `null` if
 * there is none.
 */
export function plantedBugNote({ plan, facts }: Run): string | null {
  const { bug } = plan.settings;
  if (bug === undefined || bug === 'none') return null;
  const { summary } = (facts.bug ?? {}) as { readonly summary?: unknown };
  return typeof summary === 'string' ? `${bug}: ${summary}` : bug;
}
