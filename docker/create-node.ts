import type Docker from 'dockerode';
import type { Container } from '../core/system/container.ts';
import type { DataExport, Limited, NameControl } from '../core/cluster/real-node.ts';
import type { Settings } from '../core/options/settings.ts';
import type { NodeConfig } from '../core/system/system.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { includesData } from '../worlds/local/data-files.ts';
import {
  addFaultControls,
  faultEnvironment,
  needsClockLibrary,
} from '../worlds/local/fault-controls.ts';
import { createProcessLimiter } from '../worlds/local/limits.ts';
import type { DataAccess } from '../worlds/local/storage/disk-tool.ts';
import { canSetWallClocks } from '../worlds/local/wall-clock.ts';
import { type ContainerNode, createContainerNode } from './container-node.ts';
import { createCpuControl } from './cpu-control.ts';
import { execute } from './execute.ts';
import { surveyContainer } from './faketime-survey.ts';
import { limitMemory } from './limits.ts';
import { createListeningQueries } from './listening.ts';
import type { PreparedMounts } from './mounts.ts';
import {
  type Holder,
  type PodSpec,
  type SystemSpec,
  createSystemContainer,
} from './node-containers.ts';
import {
  canReachProcesses,
  expectProcesses,
  listContainerPids,
  throttleContainer,
} from './processes.ts';
import { createTar } from './tar.ts';
import { createContainerTrials } from './trials.ts';
import { exportVolumes, listVolumeFiles } from './volume-files.ts';
import { putClockLibrary, setClockLibraryOffset } from './clock-library.ts';
import { watchLayerFiles } from './layer-files.ts';

export interface NodeSpec {
  readonly options: WorldOptions;
  readonly pod: PodSpec;
  readonly holder: Holder;
  readonly place: NodeConfig;
  readonly image: string;
  readonly container: Container | undefined;
  readonly mounts: PreparedMounts;
  /** Absent if no fault needs the node's data. */
  readonly data: DataAccess | undefined;
  /** Absent if no fault withdraws its names. */
  readonly names: NameControl | undefined;
}

export interface DockerNode extends ContainerNode {
  /** Must be called once, when the cluster has become ready. */
  endStart(): Promise<void>;
}

/**
 * Creates the containers of a node, with the controls that the planned faults need. It does not
 * start them.
 */
export async function createNode(docker: Docker, spec: NodeSpec): Promise<DockerNode> {
  const { options, pod, holder, data, names } = spec;
  const { settings, upgrade } = options;
  const canPatch = canSetWallClocks && (await canReachProcesses(pod.reach, holder.container));
  const first = await createSystemContainer(
    docker,
    pod,
    holder,
    systemSpec(spec, settings, canPatch),
  );
  const second =
    upgrade &&
    (await createSystemContainer(docker, pod, holder, {
      ...systemSpec(spec, { ...settings, ...upgrade.settings }, canPatch),
      name: `${pod.name}-upgraded`,
      image: upgrade.image ?? spec.image,
    }));
  const node = createContainerNode(holder, first, second);
  const versions = second === undefined ? [first] : [first, second];
  if (needsClockLibrary(options, canPatch)) {
    for (const each of versions) await putClockLibrary(each.getContainer(), 0);
  }
  const pids = () => listContainerPids(node.container());
  const limitFiles = createProcessLimiter(pids);
  const limit: Limited['limit'] = async (resource, share) => {
    if (resource === 'memory') return limitMemory(node.container(), share);
    if (share !== null) await expectProcesses(node.container(), 'limit:memory');
    return limitFiles(resource, share);
  };
  const storesData = async (): Promise<boolean> =>
    includesData(await listVolumeFiles(docker, pod), options, spec.place);
  const exportData: DataExport['exportData'] = (directory, maxBytes) =>
    exportVolumes(node.container(), directory, maxBytes);
  const trials = createContainerTrials(docker, holder.container, node.container);
  const exec = (command: readonly string[]): Promise<string> => execute(node.container(), command);
  const cpu = createCpuControl(node.container);
  const queries = pod.reach.kind === 'published' ? createListeningQueries(holder) : {};
  const { beforeStart, ...layer } = watchLayer(node, spec);
  const start = async (): Promise<void> => {
    await beforeStart?.();
    await names?.restoreNames();
    await node.start();
  };
  return addFaultControls(
    {
      ...node,
      ...cpu,
      ...queries,
      ...names,
      ...layer,
      ...((names !== undefined || beforeStart !== undefined) && { start }),
      limit,
      storesData,
      exportData,
      trials,
      exec,
    },
    options,
    {
      canPatch,
      isLinux: true,
      pids,
      async setLibraryOffset(aheadMs) {
        for (const each of versions) await setClockLibraryOffset(each.getContainer(), aheadMs);
      },
      survey: () => surveyContainer(node.container()),
      data,
      place: spec.place,
      throttle: (device, perSecond) => throttleContainer(node.container(), device, perSecond),
      async put(path, content) {
        const archive = await createTar([{ path, mode: 0o644, content }]);
        for (const each of versions) await each.getContainer().putArchive(archive, { path: '/' });
      },
      async isAwake() {
        const { State: state } = await node.container().inspect();
        return state.Running && !state.Paused;
      },
    },
  );
}

/** Only a Compose service has no `dataDir` to tell it where disk faults act. */
function watchLayer(
  node: ContainerNode,
  { options, place, container, data }: NodeSpec,
): Pick<DockerNode, 'endStart' | 'listDataElsewhere'> & { beforeStart?: () => Promise<void> } {
  if (data === undefined || container?.service === undefined)
    return { endStart: () => Promise.resolve() };
  const files = watchLayerFiles(node.container);
  let isReady = false;
  return {
    async endStart() {
      await files.measure();
      isReady = true;
    },
    async beforeStart() {
      if (!isReady || (await node.isRunning())) return;
      // To show a file, Docker mounts the volumes, and so the loop device by its number.
      if (data.noVolume === null) await data.tool('device');
      await files.measure();
    },
    listDataElsewhere: async () =>
      (await files.listData()).filter((path) => includesData([path], options, place)),
  };
}

function systemSpec(
  { options, pod, place, image, data, container, mounts }: NodeSpec,
  settings: Settings,
  canPatch: boolean,
): SystemSpec {
  const { launch } = options.system;
  const imageSpec = launch.getImage?.(place.id) ?? launch.image;
  const startsItself = imageSpec.kind === 'registry' && imageSpec.startsItself === true;
  return {
    name: pod.name,
    image,
    container,
    mounts,
    fileLogs: launch.logs ?? [],
    getProgram(start) {
      const config = { ...place, start };
      const environment = { ...container?.environment, ...launch.environment?.(config, settings) };
      return {
        command: startsItself ? [] : launch.command(config, settings),
        environment: {
          ...environment,
          ...faultEnvironment(options, '', canPatch, environment),
        },
        files: launch.files?.(config, settings) ?? {},
      };
    },
    dropCapabilities: launch.image.kind === 'bundled',
    // Docker mounts the loop device by number, which is reserved only while the helper has it
    // mounted.
    checkVolume: async () => (data?.noVolume === null ? data.tool('device') : undefined),
  };
}
