import { type ViewBug, mutateViews } from '../../views/bugs.ts';
import { isPrimary } from '../../views/commit.ts';
import { lastIndexOf } from '../../views/log.ts';
import type { ViewState } from '../../views/state.ts';
import { lateBackups, isolatedPrimaries, lostPrimaries } from './repro-args.ts';

/** Bugs in committing and retaining writes. */
export const replicationBugs: readonly ViewBug[] = [
  {
    name: 'pb-ack-before-backup',
    summary: 'The primary replies before its backups have the write.',
    source: 'redis.io, Basic replication',
    anomaly: 'an acknowledged write is lost',
    reproArgs: lostPrimaries,
    plant: mutateViews({
      before(state, input) {
        if (isPrimary(state)) assumeReplicated(state, state.disk.durableIndex);
        return input;
      },
    }),
  },
  {
    name: 'pb-silent-async',
    summary: 'If a backup is slow, the primary silently falls back to asynchronous replication.',
    source: 'MySQL, semisynchronous replication after its time-out',
    anomaly: 'an acknowledged write is lost',
    reproArgs: isolatedPrimaries,
    plant: mutateViews({
      before(state, input, nowMs) {
        const { downstream, settings } = state;
        const timeoutMs = 2 * settings.heartbeatMs;
        const isSlow = Object.values(downstream).some(({ heardMs }) => nowMs - heardMs > timeoutMs);
        if (isSlow && isPrimary(state)) assumeReplicated(state, state.disk.durableIndex);
        return input;
      },
    }),
  },
  {
    name: 'pb-truncate-to-watermark',
    summary:
      'A restarted backup truncates its log to its commit index before contacting the primary.',
    source: 'apache/kafka#2743',
    anomaly: 'an acknowledged write is lost',
    reproArgs: lateBackups,
    plant: mutateViews({
      init(state) {
        state.log.entries.length = state.commitIndex - state.log.baseIndex;
        state.disk.durableIndex = state.commitIndex;
        return state;
      },
    }),
  },
];

/** Pretends that all backups have the log up to `index`. */
function assumeReplicated({ downstream, log }: ViewState, index: number): void {
  const held = Math.min(index, lastIndexOf(log));
  for (const progress of Object.values(downstream)) {
    progress.heldIndex = Math.max(progress.heldIndex, held);
  }
}
