import { readFile, readlink } from 'node:fs/promises';
import { procPath } from '../../core/host/platform.ts';
import { sendToGroup, signalGroup } from './process-group.ts';
import { type ProcessEntry, processTable } from './process-table.ts';

/** Lists the processes that belong together now, such as those of a node. */
export type ProcessLister = () => Promise<readonly ProcessEntry[]>;

/** Lists a process, its group and all their descendants. */
export async function listProcessTree(
  leader: number | undefined,
): Promise<readonly ProcessEntry[]> {
  if (leader === undefined) return [];
  return addDescendants(
    await processTable.all(),
    ({ pid, group }) => pid === leader || group === leader,
  );
}

/**
 * Selects processes and all their descendants. Some leave their group: every PostgreSQL child starts
 * a new session.
 */
export function addDescendants(
  all: readonly ProcessEntry[],
  isRoot: (entry: ProcessEntry) => boolean,
): readonly ProcessEntry[] {
  const children = Map.groupBy(all, ({ parent }) => parent);
  const tree = new Set(all.filter(isRoot));
  for (const { pid } of tree) for (const child of children.get(pid) ?? []) tree.add(child);
  return [...tree];
}

/**
 * Sends SIGSTOP to processes until no new group appears among them, and resolves with their groups.
 * `known` are stopped first, because listing takes time.
 */
export async function freezeProcesses(
  list: ProcessLister,
  known: readonly number[],
): Promise<readonly number[]> {
  const groups = new Set<number>();
  let fresh = known;
  do {
    for (const group of fresh) {
      groups.add(group);
      sendToGroup(group, 'SIGSTOP');
    }
    fresh = (await list()).map(({ group }) => group).filter((group) => !groups.has(group));
  } while (fresh.length > 0);
  return [...groups];
}

/**
 * Kills processes. They are frozen first, because an orphan can no longer be traced to its parent.
 * `inspect` runs while they are frozen.
 */
export async function freezeAndKill(
  list: ProcessLister,
  known: readonly number[],
  inspect?: (list: ProcessLister) => Promise<void>,
): Promise<void> {
  const groups = await freezeProcesses(list, known);
  try {
    await inspect?.(list);
  } finally {
    await signalGroup(groups, 'SIGKILL');
  }
}

/** Kills a process, its group and all their descendants. */
export async function killProcessTree(
  leader: number,
  inspect?: (list: ProcessLister) => Promise<void>,
): Promise<void> {
  await freezeAndKill(() => listProcessTree(leader), [leader], inspect);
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

/** Returns the executables of processes on Linux, apart from those that have exited. */
export async function readExecutables(pids: readonly number[]): Promise<string[]> {
  const paths = pids.map((pid) => readlink(procPath(`${pid}/exe`)).catch(() => []));
  return (await Promise.all(paths)).flat();
}
