import type Docker from 'dockerode';
import { randomBytes } from 'node:crypto';
import { type Cluster, healthyLinks } from '../core/cluster/cluster.ts';
import { startDatabases } from '../core/system/database.ts';
import { messageOf } from '../core/message-of.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { settleAll } from '../core/concurrent/settle-all.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import {
  type DataAccess,
  needsStorage,
  storageFacts,
  explainNoVolumes,
} from '../worlds/local/storage/disk-tool.ts';
import { saveLogsOfFailedStart } from '../worlds/shared/failed-start.ts';
import { createCompanion } from './companions.ts';
import { createNetwork } from './create-network.ts';
import { type Reach, detectReach, explainExposure } from './endpoint.ts';
import { type Engine, withAbortSignal } from './engine.ts';
import { type ReadyImages, ensureImages, ensurePulled } from './images/index.ts';
import { toLabels, resourceName } from './labels.ts';
import { type PacketNetwork, createPacketNetwork } from '../worlds/links/packet-network.ts';
import { getScriptTimeoutMs } from '../worlds/links/shell.ts';
import { type MountPlan, planMounts } from './mount-plan.ts';
import { prepareMounts } from './mounts.ts';
import { joinNetwork } from './own-container.ts';
import { type NodePlan, planNodes } from './node-plans.ts';
import { type PodSpec, startHolder, dataVolumeName } from './node-containers.ts';
import { listResources, removeAll } from './remove.ts';
import { prepareServiceImages } from './service-images.ts';
import { startInOrder } from './start-order.ts';
import { assignAddresses } from './subnets.ts';
import { startDisks } from './disks.ts';
import { createNode } from './create-node.ts';

/** The state of one cluster start. */
interface StartContext {
  readonly engine: Engine;
  readonly options: WorldOptions;
  readonly images: ReadyImages;
  /** A unique label for the resources that this start creates. */
  readonly cluster: string;
}

/** Starts a cluster. A failed start leaves nothing behind. */
export async function startCluster(engine: Engine, given: WorldOptions): Promise<Cluster> {
  if (given.statements === true) {
    throw new Error(
      'expected the local world, because containers cannot reach the statement proxies; use --world local. A database may still run in a container: pass its URL to postgres(), mysql() or redis()',
    );
  }
  const { signal } = given;
  const streams = signal === undefined ? engine.streams : withAbortSignal(engine.streams, signal);
  const cluster = randomBytes(6).toString('hex');
  const options = await prepareServiceImages(streams, given, toLabels({ ...given, cluster }));
  const images = await prepareImages(streams, options);
  try {
    return await bringUp({ engine, options, images, cluster });
  } catch (error) {
    await removeAll(() => listResources(engine.docker, cluster)).catch((removal: unknown) => {
      const left = `Cleaning up the partly started cluster also failed: ${messageOf(removal)}`;
      throw new Error(`${messageOf(error)}\n${left}`, { cause: error });
    });
    throw error;
  }
}

/** Builds or pulls the images of all nodes and companions that are still missing. */
async function prepareImages(streams: Docker, options: WorldOptions): Promise<ReadyImages> {
  const report = options.onProgress ?? (() => undefined);
  const { launch } = options.system;
  const nodes = options.nodes.flatMap((id) => launch.container?.(id) ?? []);
  const companions = launch.companions ?? [];
  const images = await ensureImages(streams, launch.image, report);
  const others = [...nodes.filter(({ image }) => image !== nodes[0]?.image), ...companions];
  for (const reference of [options.upgrade?.image, ...others.map(({ image }) => image)]) {
    if (reference !== undefined) await ensurePulled(streams, { reference }, report);
  }
  const byNode = new Map<string, string>();
  for (const id of options.nodes) {
    const spec = launch.getImage?.(id);
    if (spec !== undefined)
      byNode.set(id, (await ensureImages(streams, spec, report)).system.reference);
  }
  return { ...images, byNode };
}

async function bringUp(start: StartContext): Promise<Cluster> {
  const { engine, options, images, cluster } = start;
  const bridge = resourceName(options.runId, cluster);
  const subnet = await createNetwork(engine.docker, bridge, toLabels({ ...options, cluster }));
  await joinNetwork(engine.docker, bridge);
  const addresses = assignAddresses(subnet, options.nodes);
  const reach = await detectReach(engine.docker, bridge);
  const exposure = explainExposure(reach);
  if (exposure !== null) options.onWarning?.(exposure);
  const plans = planNodes(options, images, addresses).map((plan) => ({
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
  const mountPlan = planClusterMounts(start, plans);
  const getMounts = await prepareMounts(engine, mountPlan, {
    helperImage: images.helper.reference,
    labels: toLabels({ ...options, cluster }),
    report: options.onProgress ?? (() => undefined),
  });
  const sharedMounts = needsStorage(options) ? mountPlan.sharedTargets : [];
  const network = createPacketNetwork(pods.map(({ holder }) => holder));
  const createNodeInPod = (plan: (typeof pods)[number]) =>
    createNode(engine.docker, {
      ...plan,
      options,
      data: disks.get(plan.id),
      mounts: getMounts(plan.pod.name),
    });
  try {
    // The holders already run, so no companion can take one of their fixed addresses.
    const companions = await settleAll(
      (options.system.launch.companions ?? []).map((companion) => {
        const name = getCompanionName(options, companion.name);
        const labels = toLabels({ ...options, cluster });
        const spec = { name, network: bridge, labels, mounts: getMounts(name) };
        return createCompanion(engine.docker, companion, spec);
      }),
    );
    // Verify every link before the system starts, so that later failures are due to the system or a
    // fault.
    const [nodes] = await settleAll([
      settleAll(pods.map(createNodeInPod)),
      options.linkFaults ? network.apply(healthyLinks) : Promise.resolve(),
      options.linkImpairments === true ? network.impair([]) : Promise.resolve(),
    ]);
    const members = nodes.map((node, index) => ({
      name: options.system.launch.alias?.(node.id) ?? node.id,
      settings: plans[index]?.container,
      container: node.container(),
      start: () => node.start(),
    }));
    await startDatabases(options.system.launch.databases, nodes, options.signal);
    await startInOrder(members, companions, options).catch(async (error: unknown) => {
      await saveLogsOfFailedStart(nodes, options);
      throw error;
    });
    const facts = {
      engine: engine.version,
      api: engine.apiVersion,
      images: { helper: { ...images.helper }, system: { ...images.system } },
      subnet,
      reach: reach.kind,
      ...storageFacts([...disks.values()]),
      ...(sharedMounts.length > 0 ? { sharedMounts: [...sharedMounts] } : {}),
      ...(options.linkFaults ? { links: await network.mechanism() } : {}),
      ...(options.linkImpairments === true ? { flaws: await network.impairmentMechanisms() } : {}),
    };
    const dispose = () => removeCluster(start, network);
    return { world: 'docker', nodes, network, facts, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    network.close();
    throw error;
  }
}

async function removeCluster(
  { engine, options, cluster }: StartContext,
  network: PacketNetwork,
): Promise<void> {
  network.close();
  if (options.keep) {
    options.onProgress?.(`cluster of run ${options.runId} is left up; dtest clean removes it`);
    return;
  }
  await removeAll(() => listResources(engine.docker, cluster));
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
    scriptTimeoutMs: getScriptTimeoutMs(options.system.traits),
  };
}

/** Returns the name of a companion's container. A service may be called like a node, such as `n1`. */
function getCompanionName({ runId, nodes }: WorldOptions, name: string): string {
  const isTaken = nodes.some((id) => name === id || name.startsWith(`${id}-`));
  return resourceName(runId, isTaken ? `service-${name}` : name);
}

function planClusterMounts(
  { options, cluster }: StartContext,
  plans: readonly (NodePlan & { readonly pod: PodSpec })[],
): MountPlan {
  const nodes = plans.map(({ pod, image, container }) => ({
    name: pod.name,
    image,
    platform: container?.platform,
    mounts: container?.mounts ?? [],
    dataVolume: dataVolumeName(pod),
  }));
  const companions = (options.system.launch.companions ?? []).map(
    ({ name, image, platform, mounts = [] }) => ({
      name: getCompanionName(options, name),
      image,
      platform,
      mounts,
    }),
  );
  return planMounts([...nodes, ...companions], resourceName(options.runId, cluster));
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
