// Creates all that a cluster needs before any program of the system starts: its network, the holders and
// the disks of its nodes, its mounts, and the containers of its companions.
import type { Cluster } from '../core/cluster/cluster.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { NameControl } from '../core/cluster/real-node.ts';
import { settleAll } from '../core/concurrent/settle-all.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { getScriptTimeoutMs } from '../worlds/links/shell.ts';
import {
  type DataAccess,
  needsStorage,
  storageFacts,
  explainNoVolumes,
} from '../worlds/local/storage/disk-tool.ts';
import type { Companion } from '../core/system/container.ts';
import { type ClusterNetwork, createClusterNetwork } from './create-network.ts';
import type { NodeSpec } from './create-node.ts';
import { startDisks } from './disks.ts';
import { type Reach, detectReach, explainExposure } from './endpoint.ts';
import type { Engine } from './engine.ts';
import { listNodeMounts } from './image-volumes.ts';
import type { ReadyImages } from './images/index.ts';
import { toLabels, resourceName } from './labels.ts';
import { type MountPlan, planMounts } from './mount-plan.ts';
import { prepareMounts } from './mounts.ts';
import { startNameFilter } from './names/name-filter.ts';
import { type Holder, type PodSpec, startHolder, dataVolumeName } from './node-containers.ts';
import { type NodePlan, planNodes } from './node-plans.ts';
import { joinNetwork } from './own-container.ts';
import { type CompanionSpec, createCompanion, getCompanionNames } from './services/companions.ts';
import type { Member } from './services/start-order.ts';
import { raiseFence } from './fence.ts';

/** The state of one cluster start. */
export interface StartContext {
  readonly engine: Engine;
  readonly options: WorldOptions;
  readonly images: ReadyImages;
  /** A unique label for the resources that this start creates. */
  readonly cluster: string;
}

export interface Pods {
  /** Their holders run. */
  readonly nodes: readonly NodeSpec[];
  readonly companions: readonly Member[];
  readonly facts: Cluster['facts'];
}

export async function createPods(start: StartContext): Promise<Pods> {
  const { engine, options, images, cluster } = start;
  const bridge = resourceName(options.runId, cluster);
  const labels = toLabels({ ...options, cluster });
  const isInternal =
    options.isIsolated === true && (await detectReach(engine.docker)).kind === 'address';
  const { subnet, nodeAddresses, chooseAddress } = await createClusterNetwork(
    engine.docker,
    { name: bridge, labels, isInternal },
    options,
  );
  await joinNetwork(engine.docker, bridge, chooseAddress);
  const reach = await detectReach(engine.docker, bridge);
  const exposure = explainExposure(reach);
  if (exposure !== null) options.onWarning?.(exposure);
  const plans = planNodes(options, images, nodeAddresses).map((plan) => ({
    ...plan,
    pod: createPodSpec(start, plan, { bridge, reach }),
  }));
  const [pods, disks] = await settleAll([
    settleAll(
      plans.map(async (plan) => ({ ...plan, holder: await startHolder(engine, plan.pod) })),
    ),
    createDisks(
      start,
      plans.map(({ pod }) => pod),
    ),
  ]);
  const mountPlan = await planClusterMounts(start, plans);
  const getMounts = await prepareMounts(engine, mountPlan, {
    helperImage: images.helper.reference,
    labels,
    report: options.onProgress ?? (() => undefined),
  });
  const sharedMounts = needsStorage(options) ? mountPlan.sharedTargets : [];
  const holders = pods.map(({ holder }) => holder);
  const getNames = await prepareNameFaults(start, holders, { bridge, chooseAddress });
  // The holders already run, so no companion can take one of their fixed addresses.
  const places = await placeCompanions(start, { bridge, chooseAddress, reach });
  if (options.isIsolated === true)
    await raiseFence([...holders, ...places.flatMap(({ holder }) => holder ?? [])]);
  const companions = await settleAll(
    places.map(({ companion, ...place }) =>
      createCompanion(engine.docker, companion, {
        ...place,
        labels,
        mounts: getMounts(place.name),
      }),
    ),
  );
  const nodes = pods.map((plan) => ({
    ...plan,
    options,
    data: disks.get(plan.id),
    mounts: getMounts(plan.pod.name),
    names: getNames?.(plan.holder),
  }));
  const facts = {
    subnet,
    reach: reach.kind,
    ...storageFacts([...disks.values()]),
    ...(sharedMounts.length > 0 ? { sharedMounts: [...sharedMounts] } : {}),
  };
  return { nodes, companions, facts };
}

/** In an isolated cluster, a companion gets a holder too, so that the fence exists before its program does. */
function placeCompanions(
  { engine, options, images, cluster }: StartContext,
  at: Pick<ClusterNetwork, 'chooseAddress'> & { readonly bridge: string; readonly reach: Reach },
): Promise<(Omit<CompanionSpec, 'labels' | 'mounts'> & { readonly companion: Companion })[]> {
  const { bridge: network, chooseAddress, reach } = at;
  return settleAll(
    (options.system.launch.companions ?? []).map(async (companion) => {
      const name = getCompanionName(options, companion.name);
      const address = chooseAddress(companion);
      const place = { companion, name, network, address };
      if (options.isIsolated !== true || address === undefined)
        return { ...place, holder: undefined };
      const holder = await startHolder(engine, {
        ...getCompanionNames(companion),
        id: companion.name,
        name,
        labels: toLabels({ ...options, cluster }),
        network,
        address,
        ports: [],
        reach,
        helperImage: images.helper.reference,
        isIsolated: true,
      });
      return { ...place, holder };
    }),
  );
}

/** Only the services of a Compose project are known to find each other by name. The filter is outside a fence. */
async function prepareNameFaults(
  { engine, options, images, cluster }: StartContext,
  holders: readonly Holder[],
  { bridge, chooseAddress }: Pick<ClusterNetwork, 'chooseAddress'> & { readonly bridge: string },
): Promise<((holder: Holder) => NameControl) | undefined> {
  const { launch } = options.system;
  const services = options.nodes.filter((id) => launch.container?.(id)?.service !== undefined);
  if (options.nameFaults !== true || options.isIsolated === true || services.length < 2)
    return undefined;
  const spec = {
    name: resourceName(options.runId, cluster, 'names'),
    image: images.helper.reference,
    labels: toLabels({ ...options, cluster }),
    network: bridge,
    address: chooseAddress(),
  };
  return startNameFilter(engine.docker, spec, holders);
}

function createPodSpec(
  { options, images, cluster }: StartContext,
  { id, place, ports, aliases, container }: NodePlan,
  at: { readonly bridge: string; readonly reach: Reach },
): PodSpec {
  return {
    id,
    name: resourceName(options.runId, id),
    labels: toLabels({ ...options, cluster }, id),
    network: at.bridge,
    aliases,
    hostname: container?.hostname,
    extraHosts: container?.extraHosts,
    address: place.host,
    ports,
    reach: at.reach,
    helperImage: images.helper.reference,
    hasDistances: options.hasDistances,
    isIsolated: options.isIsolated,
    scriptTimeoutMs: getScriptTimeoutMs(options.system.traits),
  };
}

/** Returns the name of a companion's container. A service may be called like a node, such as `n1`. */
function getCompanionName({ runId, nodes }: WorldOptions, name: string): string {
  const isTaken = nodes.some((id) => name === id || name.startsWith(`${id}-`));
  return resourceName(runId, isTaken ? `service-${name}` : name);
}

async function planClusterMounts(
  { engine, options, cluster }: StartContext,
  plans: readonly (NodePlan & { readonly pod: PodSpec })[],
): Promise<MountPlan> {
  const nodes = await settleAll(
    plans.map(async ({ pod, image, container }) => ({
      name: pod.name,
      image,
      platform: container?.platform,
      mounts: await listNodeMounts(engine.docker, image, container),
      dataVolume: dataVolumeName(pod),
    })),
  );
  const companions = (options.system.launch.companions ?? []).map(
    ({ name, image, platform, mounts = [] }) => ({
      name: getCompanionName(options, name),
      image,
      platform,
      mounts,
    }),
  );
  return planMounts([...nodes, ...companions], resourceName(options.runId, cluster), options);
}

async function createDisks(
  { engine, options, images, cluster }: StartContext,
  pods: readonly PodSpec[],
): Promise<ReadonlyMap<NodeId, DataAccess>> {
  if (!needsStorage(options)) {
    await settleAll(
      pods.map((pod) =>
        engine.docker.createVolume({ Name: dataVolumeName(pod), Labels: pod.labels }),
      ),
    );
    return new Map();
  }
  return startDisks(engine.docker, {
    name: resourceName(options.runId, cluster, 'disks'),
    image: images.helper.reference,
    labels: toLabels({ ...options, cluster }),
    volumes: new Map(pods.map((pod) => [pod.id, dataVolumeName(pod)])),
    unwanted: explainNoVolumes(options),
  });
}
