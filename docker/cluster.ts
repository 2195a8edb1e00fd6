import { randomBytes } from 'node:crypto';
import { type Cluster, type Node, type Pausable, healthyLinks } from '../core/cluster.ts';
import type { Container } from '../core/container.ts';
import type { JsonObject } from '../core/json.ts';
import type { NodeId } from '../core/node-id.ts';
import type { WorldOptions } from '../core/system.ts';
import {
  type DataAccess,
  needsStorage,
  storageFacts,
  explainNoVolumes,
} from '../worlds/local/storage/disk-tool.ts';
import { startCompanions } from './companions.ts';
import { createNetwork } from './create-network.ts';
import { type Reach, detectReach } from './endpoint.ts';
import type { Engine } from './engine.ts';
import { messageOf, settleAll } from './errors.ts';
import { type ReadyImages, ensureImages, ensurePulled } from './images/index.ts';
import { toLabels, resourceName } from './labels.ts';
import { type PacketNetwork, createPacketNetwork } from '../worlds/links/packet-network.ts';
import { planMounts } from './mount-plan.ts';
import { type PreparedMounts, prepareMounts } from './mounts.ts';
import { joinNetwork } from './own-container.ts';
import { createNodeConfig } from './node-config.ts';
import { type PodSpec, startHolder, dataVolumeName } from './node-containers.ts';
import { listResources, removeAll } from './remove.ts';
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
export async function startCluster(engine: Engine, options: WorldOptions): Promise<Cluster> {
  const report = options.onProgress ?? (() => undefined);
  const images = await ensureImages(engine.streams, options.system.launch.image, report);
  const reference = options.upgrade?.image;
  if (reference !== undefined) await ensurePulled(engine.streams, { reference }, report);
  const cluster = randomBytes(6).toString('hex');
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

async function bringUp(start: StartContext): Promise<Cluster> {
  const { engine, options, images, cluster } = start;
  const bridge = resourceName(options.runId, cluster);
  const subnet = await createNetwork(engine.docker, bridge, toLabels({ ...options, cluster }));
  await joinNetwork(engine.docker, bridge);
  const addresses = assignAddresses(subnet, options.nodes);
  const reach = await detectReach(engine.docker);
  const specs = options.nodes.map((id) =>
    createPodSpec(start, { id, bridge, reach, address: addresses.get(id) ?? '' }),
  );
  const [pods, disks] = await settleAll([
    settleAll(specs.map(async (pod) => ({ pod, holder: await startHolder(engine, pod) }))),
    createDisks(start, specs),
  ]);
  const mounts = await prepareClusterMounts(start, specs);
  const network = createPacketNetwork(pods.map(({ holder }) => holder));
  const createNodeInPod = ({ pod, holder }: (typeof pods)[number]) => {
    const place = createNodeConfig({ cluster: options.runId, id: pod.id }, addresses, pod.ports);
    const image = images.system.reference;
    const data = disks.get(pod.id);
    return createNode(engine.docker, { options, pod, holder, place, image, data, mounts });
  };
  try {
    // Start companions after the holders, so that they cannot take the holders' fixed addresses.
    await startCompanions(engine.docker, options.system.launch.companions ?? [], {
      network: bridge,
      labels: toLabels({ ...options, cluster }),
      nameOf: (companion) => resourceName(options.runId, companion),
      mounts,
      report: options.onProgress ?? (() => undefined),
    });
    // Verify every link before the system starts, so that later failures are due to the system or a
    // fault.
    const [nodes] = await settleAll([
      settleAll(pods.map(createNodeInPod)),
      options.linkFaults ? network.apply(healthyLinks) : Promise.resolve(),
      options.linkImpairments === true ? network.impair([]) : Promise.resolve(),
    ]);
    await settleAll(nodes.map((node) => node.start()));
    const facts = {
      engine: engine.version,
      api: engine.apiVersion,
      images: { helper: { ...images.helper }, system: { ...images.system } },
      subnet,
      reach: reach.kind,
      ...storageFacts([...disks.values()]),
      ...(options.linkFaults ? { links: await network.mechanism() } : {}),
      ...(options.linkImpairments === true ? { flaws: await network.impairmentMechanisms() } : {}),
    };
    return createCluster(start, { nodes, network, facts });
  } catch (error) {
    network.close();
    throw error;
  }
}

function createCluster(
  { engine, options, cluster }: StartContext,
  parts: {
    readonly nodes: readonly (Node & Pausable)[];
    readonly network: PacketNetwork;
    readonly facts: JsonObject;
  },
): Cluster {
  return {
    world: 'docker',
    nodes: parts.nodes,
    network: parts.network,
    facts: parts.facts as Cluster['facts'],
    [Symbol.asyncDispose]: async () => {
      parts.network.close();
      if (options.keep) {
        options.onProgress?.(`cluster of run ${options.runId} is left up; dtest clean removes it`);
        return;
      }
      await removeAll(() => listResources(engine.docker, cluster));
    },
  };
}

function createPodSpec(
  { options, images, cluster }: StartContext,
  at: {
    readonly id: NodeId;
    readonly bridge: string;
    readonly reach: Reach;
    readonly address: string;
  },
): PodSpec {
  return {
    id: at.id,
    name: resourceName(options.runId, at.id),
    labels: toLabels({ ...options, cluster }, at.id),
    network: at.bridge,
    aliases: [options.system.launch.alias?.(at.id) ?? []].flat(),
    address: at.address,
    ports: options.system.launch.ports,
    reach: at.reach,
    helperImage: images.helper.reference,
  };
}

function prepareClusterMounts(
  { engine, options, images, cluster }: StartContext,
  pods: readonly PodSpec[],
): Promise<ReadonlyMap<Container, PreparedMounts>> {
  const { launch } = options.system;
  const nodes = pods.flatMap((pod) => {
    const container = launch.container?.(pod.id);
    return container === undefined ? [] : [{ container, dataVolume: dataVolumeName(pod) }];
  });
  const companions = (launch.companions ?? []).map((container) => ({ container }));
  return prepareMounts(
    engine,
    planMounts([...nodes, ...companions], resourceName(options.runId, cluster)),
    {
      helperImage: images.helper.reference,
      nodeImage: images.system.reference,
      labels: toLabels({ ...options, cluster }),
      report: options.onProgress ?? (() => undefined),
    },
  );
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
