import { type DiskFault, type Node, healthyDisk } from '../../../core/cluster/cluster.ts';
import type { Storage, Tally } from '../../../core/cluster/real-node.ts';
import type { ServerControl } from '../server-control.ts';
import { createDataFiles } from './data-files.ts';
import type { DataAccess } from './disk-tool.ts';
import type { Throttle } from './throttle.ts';

export interface StorageOptions extends DataAccess {
  readonly throttle: Throttle;
  /** Undefined unless the node is the bundled server. */
  readonly host: ServerControl | undefined;
  /** Whether any of these paths in the data directory may hold the node's data. */
  readonly isData: (paths: readonly string[]) => boolean;
}

/**
 * Implements the disk faults of a process or container, on its volume and in the storage layer of
 * the bundled server.
 */
export function createStorage(node: Node, options: StorageOptions): Storage {
  const { tool, noVolume, host } = options;
  let damaged: string | undefined;
  return {
    unsupportedReason:
      noVolume === null || host !== undefined
        ? null
        : `each node needs a dedicated volume, but ${noVolume}; \`dtest doctor\` shows which worlds support volumes`,
    async cutPower(tearSeed): Promise<Tally> {
      const tornByHost = tearSeed === null ? 0 : ((await host?.tear(tearSeed)) ?? 0);
      await node.kill();
      if (noVolume !== null) return { tornFiles: tornByHost };
      const output = await tool('cut-power', ...(tearSeed === null ? [] : [tearSeed]));
      const [lostSectors = 0, torn = 0] = output.split(' ').map(Number);
      return { lostSectors, tornFiles: torn + tornByHost };
    },
    setDiskFault: host?.setDiskFault ?? createVolumeFaultSetter(node, options),
    async damage({ kind, amount, seed, file }) {
      damaged = undefined;
      const output = await tool(
        'damage',
        kind,
        amount,
        seed,
        ...(file === undefined ? [] : [file]),
      );
      damaged = output.slice(output.indexOf(' ') + 1);
      return { file: damaged, bytes: Number.parseInt(output, 10) };
    },
    repair: async () => damaged !== undefined && (await tool('repair', damaged)) !== '',
    async wipe() {
      node.recordWipe?.();
      return Number(await tool('wipe'));
    },
    files: createDataFiles(tool),
    holdsData: async () => options.isData((await tool('list')).split('\0').filter(Boolean)),
    async sync() {
      await tool('sync');
    },
    async probe() {
      await tool('probe');
    },
  };
}

function createVolumeFaultSetter(
  node: Node,
  { tool, throttle }: StorageOptions,
): Storage['setDiskFault'] {
  let current = healthyDisk;
  const end = async ({ slowMs, full, readOnly, failingSyncs }: DiskFault): Promise<void> => {
    if (slowMs > 0) await throttle(await tool('device'), null);
    if (full) await tool('free');
    if (readOnly !== true && failingSyncs === 0) return;
    // As on a real machine, a failed file system works again only after a remount.
    await node.kill();
    await tool('remount');
  };
  return async (diskFault) => {
    await end(current);
    current = diskFault;
    if (diskFault.slowMs > 0)
      await throttle(await tool('device'), Math.ceil(1000 / diskFault.slowMs));
    if (diskFault.full) await tool('fill');
    if (diskFault.readOnly === true) await tool('read-only');
    if (diskFault.failingSyncs > 0) await tool('fail');
    return {};
  };
}
