import type { Verdict } from '../../core/verdict.ts';
import type { Settling } from '../phases/settle.ts';

/** Adds how the wait for convergence ended to the reason for a run's verdict, if that is about the history. */
export function addSettling(reason: string, history: Verdict, settling?: Settling): string {
  if (settling === undefined || !reason.includes(history.summary)) return reason;
  const { outcome, afterMs, polls, isStrict } = settling;
  if (isStrict === true && outcome === 'timed-out') return reason;
  if (outcome === 'abandoned' || (outcome === 'converged') !== (history.valid === 'valid')) {
    return reason;
  }
  const after = `${(afterMs / 1000).toFixed(afterMs < 1000 ? 2 : 1)} s after the workload ended`;
  switch (outcome) {
    case 'converged':
      return `${reason}; converged ${polls === 1 ? 'at once' : after}`;
    case 'timed-out':
      return `${reason}; still so at the deadline, ${after} (raise --settle if the system needs longer)`;
    case 'interrupted':
      return `${reason}; the wait for convergence was interrupted ${after}`;
  }
}
