import { readFile } from 'node:fs/promises';
import { procPath } from '../../core/host/platform.ts';
import { sendToGroup, signalGroup } from './process-group.ts';
import { type ProcessEntry, processTable } from './process-table.ts';

/**
 * Lists a process, its group and all their descendants. Some leave the group: every PostgreSQL
 * child starts a new session.
 */
export async function listProcessTree(
  leader: number | undefined,
): Promise<readonly ProcessEntry[]> {
  if (leader === undefined) return [];
  const all = await processTable.all();
  const children = Map.groupBy(all, ({ parent }) => parent);
  const tree = new Set(all.filter(({ pid, group }) => pid === leader || group === leader));
  for (const { pid } of tree) for (const child of children.get(pid) ?? []) tree.add(child);
  return [...tree];
}

/**
 * Sends SIGSTOP to a process tree until no new group appears in it, and resolves with its groups.
 */
export async function freezeProcessTree(leader: number): Promise<readonly number[]> {
  const groups = new Set<number>();
  for (let fresh = [leader]; fresh.length > 0;) {
    for (const group of fresh) {
      groups.add(group);
      sendToGroup(group, 'SIGSTOP');
    }
    fresh = (await listProcessTree(leader))
      .map(({ group }) => group)
      .filter((group) => !groups.has(group));
  }
  return [...groups];
}

/**
 * Kills a process tree. It is frozen first, because an orphan can no longer be traced to its
 * parent. `inspect` runs while it is frozen.
 */
export async function killProcessTree(
  leader: number,
  inspect?: (leader: number) => Promise<void>,
): Promise<void> {
  const groups = await freezeProcessTree(leader);
  try {
    await inspect?.(leader);
  } finally {
    await signalGroup(groups, 'SIGKILL');
  }
}

/** Awaits an operation on a process, and ignores its failure if the process has exited. */
export async function ignoreIfExited<Result>(
  pid: number,
  work: Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await work;
  } catch (error) {
    // An exiting process releases its memory, and so its cmdline, before it leaves the process
    // table.
    const line = await readFile(procPath(`${pid}/cmdline`), 'latin1').catch(() => '');
    if (line === '') return undefined;
    throw error;
  }
}
