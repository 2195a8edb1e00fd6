import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { execa, execaSync } from 'execa';
import { messageOf } from '../../../core/message-of.ts';
import { isLinux, isRootUser, procPath } from '../../../core/host/platform.ts';
import { dataDirOf } from '../node-config.ts';
import { markedEnvironment } from '../run-mark.ts';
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

/** Unmounts the volume in a node's directory, and returns whether there was one. */
export function unmountVolume(directory: string): boolean {
  if (!isLinux() || !existsSync(directory)) return false;
  const path = dataDirOf(realpathSync(directory));
  if (!isVolume(path)) return false;
  const { stderr } = execaSync('umount', ['--lazy', path], { reject: false });
  if (isVolume(path)) throw new Error(`expected ${path} to be unmounted, got: ${stderr}`);
  return true;
}

function isVolume(path: string): boolean {
  const octal = (blank: string): string => `\\${blank.charCodeAt(0).toString(8).padStart(3, '0')}`;
  const escaped = path.replaceAll(/[ \t\n\\]/g, octal);
  return readFileSync(procPath('self/mounts'), 'utf8')
    .split('\n')
    .some((line) => line.startsWith('/dev/loop') && line.split(' ')[1] === escaped);
}
