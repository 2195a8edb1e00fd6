import type { KubernetesOptions } from '../../core/system/kubernetes.ts';
import type { World } from '../../core/cluster/world.ts';
import { cleanNamespaces, waitForDeletions } from './clean.ts';
import { startCluster } from './cluster.ts';
import type { HelperImage } from './instrument.ts';

const noContext =
  'it needs --context NAME, because dtest never uses the current context; see kubectl config get-contexts';

/**
 * Creates the world that deploys a system to the cluster of a kubectl context. `findLocalHelper`
 * returns the name of the helper image that dtest builds on this machine.
 */
export function createKubernetesWorld(
  { context = '', helperImage }: KubernetesOptions,
  findLocalHelper: () => Promise<string>,
): World {
  return {
    name: 'kubernetes',
    flags: { context, ...(helperImage === undefined ? {} : { 'helper-image': helperImage }) },
    unavailable: () => Promise.resolve(context === '' ? noContext : null),
    clean: (options) => cleanNamespaces(context, options),
    waitUntilClean: (options) => waitForDeletions(context, options),
    async start(run) {
      const { kubernetes: source, name } = run.system;
      if (source === undefined)
        throw new Error(`expected a Kubernetes manifest of ${name}, got none`);
      const helper = await chooseHelperImage(helperImage, findLocalHelper);
      return startCluster({ context, helper, source, run });
    },
  };
}

/** Returns the image of `--helper-image`, or else the one that was loaded under its local name. */
export async function chooseHelperImage(
  given: string | undefined,
  findLocalHelper: () => Promise<string>,
): Promise<HelperImage> {
  // The local name belongs to no registry. Pulling it would run a stranger's image with NET_ADMIN.
  return given === undefined
    ? { image: await findLocalHelper(), imagePullPolicy: 'Never' }
    : { image: given, imagePullPolicy: 'IfNotPresent' };
}
