import { setTimeout as sleep } from 'node:timers/promises';
import { stopGraceMs } from '../../core/cluster/real-node.ts';
import { pollUntil } from '../shared/wait.ts';
import { type ProcessEntry, processTable } from './process-table.ts';

/** The expected effect of each signal on every process of a group. */
const signalEffects = {
  SIGKILL: { isDone: (): boolean => false, effect: 'exit' },
  SIGSTOP: { isDone: (entry: ProcessEntry): boolean => entry.isStopped, effect: 'be stopped' },
  SIGCONT: { isDone: (entry: ProcessEntry): boolean => !entry.isStopped, effect: 'resume' },
};

const deadlineMs = 10_000;
const pollMs = 4;

/**
 * Signals process groups, and resolves once the signal has taken effect on every member, which is
 * not immediate even for SIGKILL. Groups that no longer exist are ignored.
 */
export async function signalGroup(
  groups: number | readonly number[],
  signal: keyof typeof signalEffects,
): Promise<void> {
  const { isDone, effect } = signalEffects[signal];
  const startedMs = performance.now();
  for (;;) {
    // Resend each time, because a member may have forked while the previous signal was being
    // delivered.
    const left = [groups].flat().filter((group) => sendToGroup(group, signal));
    if (left.length === 0) return;
    const members = (await processTable.all()).filter(({ group }) => left.includes(group));
    if (members.every(isDone)) return;
    if (performance.now() - startedMs > deadlineMs) {
      const pids = members.filter((entry) => !isDone(entry)).map(({ pid }) => pid);
      throw new Error(
        `expected processes ${pids.join(', ')} to ${effect} within ${deadlineMs} ms of ${signal}, ` +
          'but they did not; inspect them with ps',
      );
    }
    await sleep(pollMs);
  }
}

/** Sends SIGTERM once, and resolves with whether all the groups exited in time. */
export async function terminateGroups(groups: readonly number[]): Promise<boolean> {
  if (groups.length === 0) return true;
  for (const group of groups) sendToGroup(group, 'SIGTERM');
  const isEmpty = async () =>
    (await processTable.all()).every(({ group }) => !groups.includes(group));
  return pollUntil(isEmpty, stopGraceMs, 10 * pollMs);
}

/** Sends a signal, and returns whether the group existed. */
export function sendToGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    process.kill(-group, signal);
    return true;
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    // macOS returns EPERM for a group that contains only zombies.
    if (code === 'ESRCH' || code === 'EPERM') return false;
    throw error;
  }
}
