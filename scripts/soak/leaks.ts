import { existsSync, globSync, readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import type { SoakRequest } from './harness.ts';

/**
 * Lists a run's resources in the kernel and Docker, found by the run's name instead of dtest's
 * records. Link rules exist only in container networks and disappear with them.
 */
export async function findLeakedResources({ name, store, world }: SoakRequest): Promise<string[]> {
  const isOurs = (text: string): boolean => text.includes(name);
  const pids = readdirSync('/proc').filter((each) => /^\d+$/.test(each));
  const loops = readdirSync('/sys/block').filter((each) => each.startsWith('loop'));
  return [
    ...pids
      .filter((pid) => isOurs(readOrEmpty(`/proc/${pid}/cmdline`)) || filesOf(pid).some(isOurs))
      .map((pid) => `process ${pid}`),
    ...readOrEmpty('/proc/mounts')
      .split('\n')
      .filter(isOurs)
      .map((line) => `mount ${line}`),
    ...loops
      .filter((loop) => isOurs(readOrEmpty(`/sys/block/${loop}/loop/backing_file`)))
      .map((loop) => `device ${loop}`),
    ...globSync(join(store, `../.dtest-work-${name}-*`)).map((path) => `directory ${path}`),
    ...(world === 'docker' ? await findDockerResources(name) : []),
  ];
}

/**
 * Records the loop devices of a run's volumes. The returned function lists those that are still
 * attached.
 */
export async function watchDevices({ name, world }: SoakRequest): Promise<() => string[]> {
  const volumes =
    world === 'docker' ? await docker('volume', 'ls', '-q', `--filter=name=${name}`) : [];
  const devicePaths =
    volumes.length === 0
      ? []
      : await docker('volume', 'inspect', '--format={{.Options.device}}', ...volumes).catch(
          () => [],
        );
  const directories = devicePaths
    .filter((path) => path.startsWith('/dev/'))
    .map((path) => `/sys/block/${basename(path)}`);
  // The kernel assigns a new sequence number each time a device is attached.
  const numbers = directories.map((directory) => readOrEmpty(`${directory}/diskseq`));
  return () =>
    directories
      .filter(
        (directory, at) =>
          existsSync(`${directory}/loop`) && readOrEmpty(`${directory}/diskseq`) === numbers[at],
      )
      .map((directory) => `device ${basename(directory)}`);
}

async function findDockerResources(name: string): Promise<string[]> {
  const found: string[] = [];
  for (const kind of ['container', 'network', 'volume']) {
    const ids = await docker(
      kind,
      'ls',
      kind === 'container' ? '-qa' : '-q',
      `--filter=name=${name}`,
    );
    found.push(...ids.map((id) => `${kind} ${id}`));
  }
  return found;
}

async function docker(...args: readonly string[]): Promise<string[]> {
  return (await execa('docker', args, { lines: true })).stdout;
}

/** Returns the working directory and log file of a process. */
function filesOf(pid: string): string[] {
  try {
    return ['cwd', 'fd/2'].map((link) => readlinkSync(`/proc/${pid}/${link}`));
  } catch {
    return [];
  }
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
