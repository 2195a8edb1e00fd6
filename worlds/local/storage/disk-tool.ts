import { join } from 'node:path';
import type { WorldOptions } from '../../../core/cluster/world.ts';

/** Runs a command of `disk-tool.pl` on the data of one node, and resolves with its output. */
export type DiskTool = (command: string, ...args: readonly (string | number)[]) => Promise<string>;

export const diskToolPath = join(import.meta.dirname, 'disk-tool.pl');

/** A world's access to the data of one node. */
export interface DataAccess {
  readonly tool: DiskTool;
  /** A clause that says why the data is not on a dedicated file system, or null if it is. */
  readonly noVolume: string | null;
}

/** Returns whether the planned faults affect disks or files. */
export function needsStorage({ changed = [] }: WorldOptions): boolean {
  return changed.includes('disk') || changed.includes('files');
}

/** Returns a clause that says why no dedicated volume should be created, or null. */
export function explainNoVolumes({ changed = [] }: Pick<WorldOptions, 'changed'>): string | null {
  if (!changed.includes('disk')) return 'no disk fault was planned';
  return process.env.DTEST_VOLUMES === 'off' ? 'DTEST_VOLUMES is off' : null;
}

/**
 * Describes the nodes' disks for the run's metadata: ext4 on loop devices, or plain directories and
 * why. Returns an empty object if there are none.
 */
export function storageFacts(all: readonly DataAccess[]): Readonly<Record<string, string>> {
  if (all.length === 0) return {};
  const why = all.find(({ noVolume }) => noVolume !== null)?.noVolume ?? null;
  return { disks: why === null ? 'ext4 on loop devices' : `plain directories (${why})` };
}
