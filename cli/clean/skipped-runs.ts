import { type OwnerState, checkOwner } from '../../worlds/shared/owner.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';

/** A run that `dtest clean` leaves alone, because its dtest process is or may be running. */
export interface SkippedRun {
  readonly runId: string;
  readonly owner: string;
  readonly state: Exclude<OwnerState, 'exited'>;
}

/**
 * Creates the check of owners for `dtest clean`, which remembers the runs that it spares. The owners
 * in `exited` count as exited, unless they are seen running.
 */
export function createOwnerCheck(exited: readonly string[]): {
  readonly isAlive: (owner: string, runId: string) => boolean;
  readonly listSkipped: () => readonly SkippedRun[];
} {
  const skipped = new Map<string, SkippedRun>();
  return {
    isAlive(owner, runId) {
      const state = checkOwner(owner);
      if (state === 'exited' || (state === 'unknown' && exited.includes(owner))) return false;
      skipped.set(runId, { runId, owner, state });
      return true;
    },
    listSkipped: () => [...skipped.values()],
  };
}

export function formatSkippedRun({ runId, owner, state }: SkippedRun): string {
  const [host = '', pid = ''] = owner.split(':');
  if (state === 'running') return `skipped run ${runId}: its dtest process ${pid} is running`;
  return (
    `skipped run ${runId}: its dtest process ${pid} on ${host} cannot be checked from here; ` +
    `if it has exited, add --owner ${shellQuote(owner)}`
  );
}
