import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { messageOf } from '../../../core/message-of.ts';
import { isLinux, isRootUser } from '../../../core/host/platform.ts';
import { dataDirOf } from '../node-config.ts';
import { markedEnvironment } from '../run-mark.ts';
import { listMountPoints } from '../mount-points.ts';
import { type DataAccess, type DiskTool, diskToolPath } from './disk-tool.ts';

const toolTimeoutMs = 120_000;

/**
 * Opens a node's data for disk faults, on a dedicated file system if that is wanted and possible.
 */
export async function openData(
  directory: string,
  mark: string,
  unwanted: string | null,
): Promise<DataAccess> {
  const tool: DiskTool = async (...args) => {
    // The tool carries the run's mark and leads a group, so that `clean` can kill it before it
    // mounts anything.
    const result = await execa('perl', [diskToolPath, directory, ...args.map(String)], {
      env: markedEnvironment(mark),
      detached: true,
      reject: false,
      timeout: toolTimeoutMs,
    });
    if (result.code === 'ENOENT') throw new Error('expected perl on PATH; install it');
    if (result.failed) throw new Error(result.stderr || result.shortMessage);
    return result.stdout;
  };
  const canMount = isLinux() && isRootUser();
  const unsupportedReason = unwanted ?? (canMount ? null : 'only root on Linux can mount one');
  return {
    tool,
    noVolume: unsupportedReason ?? (await tool('create').then(() => null, messageOf)),
  };
}

/**
 * Makes a node's directory a shared mount. Another mount namespace that binds it then follows each
 * remount of its volume, and does not keep the old file system alive.
 */
export async function shareMounts(directory: string): Promise<void> {
  if (!isLinux() || !isRootUser()) return;
  // If this fails, so does the mount of the volume.
  const flags = ['--bind', '--make-private', '--make-shared'];
  await execa('mount', [...flags, directory, directory], { reject: false });
}

/** Whether a directory is that of a node with a volume. */
export function hasVolume(directory: string): boolean {
  return existsSync(join(directory, 'volume.img'));
}

/** Unmounts the volume in a node's directory, and returns whether there was one. */
export function unmountVolume(directory: string): boolean {
  if (!isLinux() || !existsSync(directory)) return false;
  const path = realpathSync(directory);
  const mountPoints = listMountPoints();
  const mounted = [dataDirOf(path), path].filter((each) => mountPoints.includes(each));
  for (const each of mounted) {
    const { stderr } = execaSync('umount', ['--lazy', each], { reject: false });
    if (listMountPoints().includes(each))
      throw new Error(`expected ${each} to be unmounted, got: ${stderr}`);
  }
  return mounted.length > 0;
}
