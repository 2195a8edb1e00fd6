import { randomBytes } from 'node:crypto';
import { messageOf } from '../core/message-of.ts';
import { explainNoVolumes } from '../worlds/local/storage/disk-tool.ts';
import { startDisks } from './disks.ts';
import { type Engine, connectEngine } from './engine.ts';
import { type Reach, detectReach } from './endpoint.ts';
import { explainNoBootstrap } from './images/debian.ts';
import { imageId } from './images/pull-and-build.ts';
import { getImageReferences } from './images/index.ts';
import { toLabels, resourceName } from './labels.ts';
import type { LinkEnd } from '../worlds/links/link-end.ts';
import { impairmentMechanisms } from '../worlds/links/link-impairments.ts';
import { mechanisms } from '../worlds/links/link-rules.ts';
import { prepare } from '../worlds/links/packet-network.ts';
import { startSandbox } from './node-containers.ts';
import { canReachProcesses } from './processes.ts';
import { listResources, removeAll } from './remove.ts';
import { createShell } from './shell.ts';

/**
 * The capabilities of this machine's Docker. Each mechanism maps to the reason why it is
 * unavailable, or null if it works.
 */
export interface DockerFacts {
  readonly engine: string;
  readonly api: string;
  /** How dtest reaches the nodes' ports. */
  readonly reach: 'address' | 'published';
  readonly images: Readonly<Record<'helper' | 'bundled', ImageFact>>;
  /** Why images cannot be built without a registry, or null. */
  readonly buildWithoutRegistry: string | null;
  /**
   * Mechanisms for cutting links, in order of preference. Undefined if there is no helper image to
   * test them with.
   */
  readonly linkFaults: Readonly<Record<string, string | null>> | undefined;
  /** Mechanisms for impairing links, in the same form. */
  readonly linkImpairments: Readonly<Record<string, string | null>> | undefined;
  /** Mechanisms for giving each node a dedicated disk, in the same form. */
  readonly disks: Readonly<Record<string, string | null>> | undefined;
  /**
   * Whether dtest can reach container processes to change wall clocks, open-file limits and disk
   * speed.
   */
  readonly reachesProcesses: boolean;
}

export interface ImageFact {
  readonly reference: string;
  readonly present: boolean;
}

/**
 * Probes the capabilities of this machine's Docker, leaving nothing behind. Rejects if the daemon
 * is unreachable.
 */
export async function inspectDocker(owner: string): Promise<DockerFacts> {
  const engine = await connectEngine();
  const { docker, version, apiVersion } = engine;
  const references = await getImageReferences();
  const fact = async (reference: string) => ({
    reference,
    present: (await imageId(docker, reference)) !== undefined,
  });
  const images = {
    helper: await fact(references.helper),
    bundled: await fact(references.bundled),
  };
  const reach = await detectReach(docker);
  return {
    engine: version,
    api: apiVersion,
    reach: reach.kind,
    images,
    buildWithoutRegistry: await explainNoBootstrap(),
    ...(images.helper.present
      ? await tryMechanisms(engine, images.helper.reference, owner, reach)
      : {
          linkFaults: undefined,
          linkImpairments: undefined,
          disks: undefined,
          reachesProcesses: await canReachProcesses(reach),
        }),
  };
}

/** Tries each mechanism in a container without a network. */
async function tryMechanisms(
  { docker, streams }: Engine,
  image: string,
  owner: string,
  reach: Reach,
): Promise<Pick<DockerFacts, 'linkFaults' | 'linkImpairments' | 'disks' | 'reachesProcesses'>> {
  const cluster = randomBytes(6).toString('hex');
  const runId = `doctor-${cluster}`;
  const labels = toLabels({ runId, owner, cluster, keep: false });
  try {
    const container = await startSandbox(docker, { name: resourceName(runId), image, labels });
    const end: LinkEnd = {
      id: 'n1',
      address: '10.0.0.1',
      shell: createShell(streams.getContainer(container.id), runId),
    };
    const peer: LinkEnd = { ...end, id: 'n2', address: '10.0.0.2' };
    const linkFaults: Record<string, string | null> = {};
    for (const mechanism of mechanisms) {
      linkFaults[mechanism.name] = await errorOrNull(prepare(end, [end, peer], mechanism));
    }
    const linkImpairments: Record<string, string | null> = {};
    for (const { name, prepare: script } of impairmentMechanisms) {
      linkImpairments[name] = await errorOrNull(end.shell.run(script));
    }
    end.shell.close();
    const disks = await startDisks(docker, {
      name: resourceName(runId, 'disks'),
      image,
      labels,
      volumes: new Map([['n1', resourceName(runId, 'data')]]),
      unwanted: explainNoVolumes({ changed: ['disk'] }),
    });
    return {
      linkFaults,
      linkImpairments,
      disks: { 'a loop device': disks.get('n1')?.noVolume ?? null },
      reachesProcesses: await canReachProcesses(reach, container),
    };
  } finally {
    await removeAll(() => listResources(docker, cluster));
  }
}

function errorOrNull(attempt: Promise<unknown>): Promise<string | null> {
  return attempt.then(() => null, messageOf);
}
