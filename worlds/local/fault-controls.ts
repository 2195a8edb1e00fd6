import type { Node, WallClockControl } from '../../core/cluster/cluster.ts';
import { hostFaultsVariable } from '../../core/faults/host-faults.ts';
import { messageOf } from '../../core/message-of.ts';
import { getTrials } from '../../core/faults/preflight.ts';
import type { NodeConfig } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { includesData } from './data-files.ts';
import {
  type FaketimeAccess,
  assertNoFaketimeClash,
  createFaketimeClock,
  faketimeEnvironment,
  tryFaketime,
  usesFaketime,
} from './faketime.ts';
import { createServerControl } from './server-control.ts';
import type { DataAccess } from './storage/disk-tool.ts';
import { createStorage } from './storage/storage.ts';
import { type Throttle, tryThrottle } from './storage/throttle.ts';
import { setWallClocks } from './wall-clock.ts';
import { preloadClockLibrary } from './wall-clock-library.ts';

/**
 * The access to a node that disk and clock faults need. It hides the differences between a local
 * process and a container.
 */
export interface NodeAccess extends FaketimeAccess {
  /** Whether dtest can patch the vDSO of the node's processes. */
  readonly canPatch: boolean;
  /** Whether the node runs on Linux. Its wall clock cannot be set elsewhere. */
  readonly isLinux: boolean;
  readonly pids: () => Promise<readonly number[]>;
  /** Sets the offset in the node's copy of the clock library. */
  readonly setLibraryOffset: (aheadMs: number) => Promise<void>;
  readonly data: DataAccess | undefined;
  readonly throttle: Throttle;
  readonly place: NodeConfig;
}

const controlFile = 'dtest-faults.json';

/**
 * Returns the environment variables that the planned faults need. `directory` is a path outside the
 * data directory, as the node sees it. `base` has the node's other variables.
 */
export function faultEnvironment(
  options: WorldOptions,
  directory: string,
  canPatch: boolean,
  base: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  return {
    ...(controlsHost(options) ? { [hostFaultsVariable]: `${directory}/${controlFile}` } : {}),
    ...(needsFaketime(options, canPatch) ? faketimeEnvironment(directory) : {}),
    ...(needsClockLibrary(options, canPatch) ? preloadClockLibrary(directory, base) : {}),
  };
}

/** Adds the controls for the planned disk and clock faults to a node. */
export function addFaultControls<BaseNode extends Node>(
  node: BaseNode,
  options: WorldOptions,
  access: NodeAccess,
): BaseNode {
  const { put, isAwake, data, throttle, place } = access;
  const isData = (paths: readonly string[]): boolean => includesData(paths, options, place);
  const host = controlsHost(options)
    ? createServerControl(node, { write: (content) => put(controlFile, content), isAwake })
    : undefined;
  return {
    ...node,
    ...host?.clock,
    ...createWallClockControl(node, options, access),
    trials: {
      ...getTrials(node),
      async 'wall-clock'() {
        await getTrials(node)['wall-clock']?.();
        if (!usesFaketime(access.canPatch)) return tryPatching(node.id, access);
        assertNoFaketimeClash(node.id, await node.logs());
        return tryFaketime(node.id, access);
      },
      // The bundled server slows down its own disk.
      ...(data === undefined || host !== undefined
        ? {}
        : { 'disk-throttle': async () => tryThrottle(throttle, await data.tool('device')) }),
    },
    ...(data === undefined
      ? {}
      : { storage: createStorage(node, { ...data, throttle, host, isData }) }),
  };
}

function controlsHost({ system, changed = [] }: WorldOptions): boolean {
  return (
    system.launch.usesServerClockAndDisk && (changed.includes('disk') || changed.includes('clock'))
  );
}

function createWallClockControl(
  { id }: Node,
  options: WorldOptions,
  access: NodeAccess,
): Partial<WallClockControl> {
  if (!access.isLinux) return {};
  if (needsFaketime(options, access.canPatch)) return createFaketimeClock(id, access);
  if (!access.canPatch) return {};
  return {
    async setWallClock(aheadMs) {
      if (needsClockLibrary(options, true)) await access.setLibraryOffset(aheadMs);
      return setWallClocks(await access.pids(), aheadMs);
    },
  };
}

/** Patches the node's processes with an offset of zero. */
async function tryPatching(id: string, { pids }: NodeAccess): Promise<void> {
  try {
    await setWallClocks(await pids(), 0);
  } catch (cause) {
    throw new Error(
      `dtest cannot patch the time functions of ${id} (${messageOf(cause)}). Run dtest as root, or install libfaketime where the node runs and set DTEST_WALL_CLOCK=libfaketime`,
      { cause },
    );
  }
}

function needsFaketime({ changed = [] }: WorldOptions, canPatch: boolean): boolean {
  return changed.includes('wall-clock') && usesFaketime(canPatch);
}

/** Whether the world must give each node the file of `buildClockLibrary`, before its first start. */
export function needsClockLibrary({ changed = [] }: WorldOptions, canPatch: boolean): boolean {
  return changed.includes('wall-clock') && !usesFaketime(canPatch);
}
