import { existsSync } from 'node:fs';
/* oxlint-disable eslint-js/no-restricted-syntax -- It writes to the control files of its own cgroups. */
import { mkdir, readFile, readdir, rmdir, writeFile } from 'node:fs/promises';
/* oxlint-enable eslint-js/no-restricted-syntax */
import { basename, join } from 'node:path';
import { messageOf } from '../../../core/message-of.ts';
import { procPath, sysPath } from '../../../core/host/platform.ts';
import { ignoreIfExited } from '../process-tree.ts';

/** Limits a node's writes per second to a device. Null lifts the limit. */
export type Throttle = (device: string, perSecond: number | null) => Promise<void>;

const blkioRoot = sysPath('fs/cgroup/blkio');
const root = (): string => (existsSync(blkioRoot) ? blkioRoot : sysPath('fs/cgroup'));

/** Returns the directory of the cgroup that controls a process's I/O. */
export async function findControlGroup(pid: number): Promise<string> {
  const groups = await readFile(procPath(`${pid}/cgroup`), 'utf8');
  const line = root() === blkioRoot ? /^\d+:blkio:(.*)$/m : /^0::(.*)$/m;
  return join(root(), line.exec(groups)?.[1] ?? '');
}

/** Limits a cgroup's write IOPS on a device. Null removes the limit. */
export async function throttleGroup(
  group: string,
  device: string,
  perSecond: number | null,
): Promise<void> {
  const number = (await readFile(sysPath(`block/${basename(device)}/dev`), 'utf8')).trim();
  const { file, limit } = formatWriteLimit(root() === blkioRoot ? 1 : 2, perSecond);
  await writeFile(join(group, file), `${number} ${limit}`);
}

/** cgroup v2 rejects a lower limit with EINVAL (`tg_set_limit` in Linux). */
const minWritesPerSecond = 2;

/** Returns the control file and its value for a limit on writes in a version of cgroups. */
export function formatWriteLimit(
  version: 1 | 2,
  perSecond: number | null,
): { readonly file: string; readonly limit: string } {
  if (version === 1)
    return { file: 'blkio.throttle.write_iops_device', limit: `${perSecond ?? 0}` };
  const limit = perSecond === null ? 'max' : Math.max(minWritesPerSecond, perSecond);
  return { file: 'io.max', limit: `wiops=${limit}` };
}

/** Sets and lifts a limit that no disk reaches. Rejects, with the remedy, if that is impossible. */
export async function tryThrottle(throttle: Throttle, device: string): Promise<void> {
  try {
    await throttle(device, 1_000_000);
  } catch (cause) {
    // Other errors already have a remedy.
    if ((cause as NodeJS.ErrnoException).code === undefined) throw cause;
    throw new Error(
      `dtest cannot throttle ${device} (${messageOf(cause)}). Enable the cgroup controller io (blkio in cgroup v1) and mount /sys/fs/cgroup writable, or use another variant, such as disk:full`,
      { cause },
    );
  } finally {
    await throttle(device, null).catch(() => undefined);
  }
}

/** Throttles local processes by moving them to a dedicated cgroup until the limit is lifted. */
export function createLocalThrottle(
  mark: string,
  id: string,
  pids: () => Promise<readonly number[]>,
): Throttle {
  return async (device, perSecond) => {
    const group = join(root(), `dtest-${mark}-${id}`);
    if (perSecond === null) {
      // Writes that are already queued keep the group's limit, even after the group is removed.
      try {
        if (existsSync(group)) await throttleGroup(group, device, null);
      } finally {
        await removeGroup(group);
      }
      return;
    }
    await mkdir(group, { recursive: true });
    await throttleGroup(group, device, perSecond);
    await move(await pids(), group);
  };
}

/** Removes the cgroups of a run, and resolves with their directories. */
export async function removeThrottles(mark: string): Promise<readonly string[]> {
  const names = await readdir(root()).catch(() => []);
  const groups = names
    .filter((name) => name.startsWith(`dtest-${mark}-`))
    .map((name) => join(root(), name));
  for (const group of groups) await removeGroup(group);
  return groups;
}

const removeTimeoutMs = 10_000;

/** Members may fork or exit while they are being moved, so this may take several rounds. */
async function removeGroup(group: string): Promise<void> {
  const deadlineMs = performance.now() + removeTimeoutMs;
  while (existsSync(group)) {
    const members = await readFile(join(group, 'cgroup.procs'), 'utf8');
    await move(
      members.split('\n').filter(Boolean).map(Number),
      await findControlGroup(process.pid),
    );
    await rmdir(group).catch((error: unknown) => {
      if (performance.now() > deadlineMs) throw error;
    });
  }
}

async function move(pids: readonly number[], group: string): Promise<void> {
  for (const pid of pids)
    await ignoreIfExited(pid, writeFile(join(group, 'cgroup.procs'), String(pid)));
}
