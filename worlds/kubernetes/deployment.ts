/* Renders, checks and applies the manifest of a run, in one or two versions. */
import { isDeepStrictEqual } from 'node:util';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { KubernetesDeployment } from '../../core/system/kubernetes.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { assertSafeToDeploy } from './guards.ts';
import {
  type HelperImage,
  type Version,
  allowHelperTraffic,
  createHelperCheckPod,
  createRelayPod,
  instrumentWorkload,
} from './instrument.ts';
import type { Kubectl } from './kubectl.ts';
import { type Manifest, type Workload, readManifest, replaceImage } from './manifest.ts';
import { type KubernetesObject, formatObject } from './objects.ts';

export interface Deployment {
  readonly manifest: Manifest;
  /** Creates all objects. A workload whose pods start in order gets only its first. */
  create(): Promise<void>;
  scale(workload: Workload, replicas: number): Promise<void>;
  /** Rejects if the cluster would refuse the upgrade, for example because it changes an immutable field. */
  assertUpgradeAccepted(): Promise<void>;
  /** Selects the version of the pods that are created from now on. */
  setVersion(version: Version): Promise<void>;
}

export interface DeploymentOptions {
  readonly kubectl: Kubectl;
  readonly source: KubernetesDeployment;
  readonly helper: HelperImage;
  readonly run: WorldOptions;
}

/** Objects of these kinds create pods, which need the other objects to exist. */
const workloadKinds = new Set(['Pod', 'Deployment', 'ReplicaSet', 'StatefulSet', 'Job', 'CronJob']);

/** Renders and checks the manifests. It creates nothing in the cluster. */
export async function prepareDeployment(options: DeploymentOptions): Promise<Deployment> {
  const { kubectl, helper, run } = options;
  const manifest = await loadManifest(options, run.settings);
  const manifests = { original: manifest, upgraded: await loadUpgrade(options, manifest) };
  const serialize = mutex();
  let current: Version = 'original';
  let isUnconfined = false;

  const createNodes = (
    { object, nodes }: Workload,
    version: Version,
    replicas = nodes.length,
  ): KubernetesObject => {
    const instrumented = instrumentWorkload(object, {
      helper,
      linkFaults: run.linkFaults,
      isUnconfined,
      version: run.upgrade === undefined ? undefined : version,
    });
    return { ...instrumented, spec: { ...instrumented.spec, replicas } };
  };
  const listOthers = (version: Version): KubernetesObject[] =>
    allowHelperTraffic(manifests[version].others).toSorted(
      (one, other) => Number(workloadKinds.has(one.kind)) - Number(workloadKinds.has(other.kind)),
    );
  const listChanges = (version: Version): KubernetesObject[] => {
    const before = listOthers(version === 'original' ? 'upgraded' : 'original');
    const isChanged = (object: KubernetesObject): boolean =>
      !before.some((each) => isDeepStrictEqual(each, object));
    const workloads = manifests[version].workloads.map((each) => createNodes(each, version));
    return [...listOthers(version).filter(isChanged), ...workloads];
  };

  return {
    manifest,
    async create() {
      const { workloads } = manifest;
      const front = workloads.find(({ role }) => role?.hasClients !== false);
      isUnconfined = await acceptsUnconfinedSidecar(kubectl, helper);
      await applyObjects(kubectl, [
        ...listOthers('original'),
        ...workloads.map((each) =>
          createNodes(each, 'original', startsInOrder(each) ? 1 : undefined),
        ),
        ...(run.directClients === true || front === undefined
          ? []
          : [createRelayPod(front.object, helper)]),
      ]);
    },
    scale: (workload, replicas) =>
      applyObjects(kubectl, [createNodes(workload, 'original', replicas)]),
    assertUpgradeAccepted: () =>
      applyObjects(kubectl, listChanges('upgraded'), ['--dry-run=server']),
    setVersion: (version) =>
      serialize(async () => {
        if (version !== current) await applyObjects(kubectl, listChanges(version));
        current = version;
      }),
  };
}

/** Whether each pod of a workload is created only when its predecessor is ready. */
export function startsInOrder({ object }: Workload): boolean {
  return object.kind === 'StatefulSet' && object.spec.podManagementPolicy !== 'Parallel';
}

/** Kubernetes 1.29 lacks the field, and the Pod Security level or another policy may forbid it. */
export function acceptsUnconfinedSidecar(kubectl: Kubectl, helper: HelperImage): Promise<boolean> {
  const pod = createHelperCheckPod({ helper, linkFaults: false, isUnconfined: true });
  return applyObjects(kubectl, [pod], ['--dry-run=server', '--validate=strict']).then(
    () => true,
    () => false,
  );
}

async function loadManifest(
  { kubectl, source, run }: DeploymentOptions,
  settings: Settings,
): Promise<Manifest> {
  const { nodes } = run;
  const text = await source.render({ namespace: kubectl.namespace, nodes: nodes.length, settings });
  const manifest = readManifest(text, { ...source, nodes, ports: run.system.launch.ports });
  const workloads = manifest.workloads.map(({ object }) => object);
  await assertSafeToDeploy(kubectl, [...workloads, ...manifest.others]);
  return manifest;
}

/** Returns the manifest of the second version, or the original if the run has none. */
async function loadUpgrade(options: DeploymentOptions, original: Manifest): Promise<Manifest> {
  const { upgrade, settings } = options.run;
  if (upgrade === undefined) return original;
  assertUpgradable(original, upgrade.image);
  let upgraded = original;
  if (Object.keys(upgrade.settings).length > 0) {
    const changed = await loadManifest(options, { ...settings, ...upgrade.settings });
    const repeated = await loadManifest(options, settings);
    if (isDeepStrictEqual(changed, original)) {
      throw new Error(
        `expected --upgrade-to to change the manifest, but it does not; use {${Object.keys(upgrade.settings).join('}, {')}} in the manifest or its command, with another value`,
      );
    }
    upgraded = {
      ...changed,
      others: changed.others.map((object) => keepOriginal(object, original, repeated)),
    };
  }
  const { image } = upgrade;
  if (image === undefined) return upgraded;
  return { ...upgraded, workloads: upgraded.workloads.map((each) => replaceImage(each, image)) };
}

function assertUpgradable({ workloads }: Manifest, image: string | undefined): void {
  const names = workloads.map(({ object }) => formatObject(object)).join(', ');
  if (workloads.some(({ object }) => object.kind === 'Deployment')) {
    throw new Error(
      `expected only StatefulSets as the nodes of an upgrade, got ${names}; a Deployment replaces its pods in its own order, so remove --upgrade-to`,
    );
  }
  if (image !== undefined && workloads.length > 1) {
    throw new Error(
      `expected one workload for --upgrade-to image=${image}, got ${names}; make the image a setting, and use --upgrade-to SETTING=VALUE`,
    );
  }
}

/**
 * Returns the original of an object that an upgrade must not change: a Job, which is immutable, or a
 * Secret that a chart generates again each time that it is rendered.
 */
function keepOriginal(
  object: KubernetesObject,
  original: Manifest,
  repeated: Manifest,
): KubernetesObject {
  const findIn = ({ others }: Manifest): KubernetesObject | undefined =>
    others.find((each) => formatObject(each) === formatObject(object));
  const isGenerated =
    object.kind === 'Secret' && !isDeepStrictEqual(findIn(original), findIn(repeated));
  return object.kind === 'Job' || isGenerated ? (findIn(original) ?? object) : object;
}

async function applyObjects(
  kubectl: Kubectl,
  items: readonly KubernetesObject[],
  flags: readonly string[] = [],
): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  try {
    await kubectl.run(['apply', '--filename=-', ...flags], { input });
  } catch (error) {
    throw new Error(`the manifest could not be applied: ${messageOf(error)}`, { cause: error });
  }
}
