import type Docker from 'dockerode';
import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import type { Build, Container } from '../core/system/container.ts';
import { messageOf } from '../core/message-of.ts';
import type { Launch } from '../core/system/system.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { tailOf } from './demultiplex.ts';
import { getStatusCode } from './errors.ts';
import type { Report } from './images/events.ts';
import { pullImage } from './images/pull-and-build.ts';
import { contentTag } from './images/tags.ts';
import type { Labels } from './labels.ts';
import { killAfterExit } from '../core/host/watchdog.ts';

const buildTimeoutMs = 3_600_000;

/**
 * Builds the images of the containers that have a `build`, in order, and pulls those that have a
 * `platform`. Returns the options with the names under which the images were built. `labels` mark
 * temporary containers.
 */
export async function prepareServiceImages(
  docker: Docker,
  options: WorldOptions,
  labels: Labels,
): Promise<WorldOptions> {
  const { system, onProgress: report = () => undefined, signal } = options;
  const { launch } = system;
  const containers = [
    ...options.nodes.flatMap((id) => launch.container?.(id) ?? []),
    ...(launch.companions ?? []),
  ];
  const context = { docker, labels, report, signal };
  const builds = new Map(
    containers.flatMap(({ build, ...each }) => (build ? [[each.image, { ...each, build }]] : [])),
  );
  const tags = new Map<string, string>();
  for (const [image, service] of builds) tags.set(image, await buildImage(service, context));
  for (const container of containers) {
    if (!builds.has(container.image)) await ensurePlatform(container, context);
  }
  if (tags.size === 0) return options;
  return { ...options, system: { ...system, launch: renameImages(launch, tags) } };
}

interface ImageContext {
  readonly docker: Docker;
  readonly labels: Labels;
  readonly report: Report;
  readonly signal: AbortSignal | undefined;
}

type BuiltService = Container & { readonly build: Build };

/**
 * Returns the image to run. A build never moves a tag of the user's: the next `docker compose up` or
 * `docker push` would use what dtest happened to build.
 */
async function buildImage(
  service: BuiltService,
  { report, signal }: ImageContext,
): Promise<string> {
  const tag = createPrivateTag(service);
  report(`building image ${service.image} as ${tag} …`);
  await runBuild(service, tag, signal);
  return tag;
}

/** Two checkouts of a project get different tags, so that their runs can overlap. */
function createPrivateTag({ image, platform, build }: BuiltService): string {
  const inputs = Buffer.from(JSON.stringify([image, platform, build]));
  return `dtest/compose:${contentTag([{ path: 'inputs', content: inputs }])}`;
}

/** Other services may name the image that one of them builds. */
function renameImages(launch: Launch, tags: ReadonlyMap<string, string>): Launch {
  const rename = <Given extends Container>(container: Given): Given => ({
    ...container,
    image: tags.get(container.image) ?? container.image,
  });
  const { image, companions = [] } = launch;
  return {
    ...launch,
    image:
      image.kind === 'registry'
        ? { ...image, reference: tags.get(image.reference) ?? image.reference }
        : image,
    container(id) {
      const container = launch.container?.(id);
      return container && rename(container);
    },
    companions: companions.map(rename),
  };
}

async function ensurePlatform(container: Container, context: ImageContext): Promise<void> {
  if (await hasPlatform(container, context)) return;
  const { image, platform = '' } = container;
  try {
    context.report(`pulling image ${image} for ${platform} …`);
    await pullImage(context.docker, image, platform);
  } catch (cause) {
    throw new Error(
      `Expected the image ${image} for ${platform}, which is not on this machine and could not be pulled: ` +
        `${messageOf(cause)} Check the service's \`image\` and \`platform\`, or load the image with docker load.`,
      { cause },
    );
  }
}

/**
 * Whether the image is present for the container's platform, if it has one. As in `docker run`, an
 * attempt to create a container decides: only the daemon knows which platforms match.
 */
async function hasPlatform(
  { image, platform }: Container,
  { docker, labels }: ImageContext,
): Promise<boolean> {
  if (platform === undefined) return true;
  try {
    const options = { Image: image, platform, Labels: labels, Entrypoint: ['never-started'] };
    await (await docker.createContainer(options)).remove({ v: true });
    return true;
  } catch (error) {
    if (getStatusCode(error) === 404) return false;
    throw error;
  }
}

/**
 * Uses the `docker` command rather than the engine's API, because BuildKit, `.dockerignore` and
 * registry credentials are implemented in the client.
 */
async function runBuild(
  { image, platform, build }: BuiltService,
  tag: string,
  signal?: AbortSignal,
): Promise<void> {
  const { context, dockerfile, inline, args, target } = build;
  const isLocal = isAbsolute(context);
  if (isLocal && !existsSync(context)) {
    throw new Error(`Expected the build context of ${image} at ${context}, but found nothing.`);
  }
  const path = isLocal ? resolve(context, dockerfile) : dockerfile;
  const options = [
    '--force-rm',
    `--tag=${tag}`,
    ...(platform === undefined ? [] : [`--platform=${platform}`]),
    `--file=${inline === undefined ? path : '-'}`,
    ...(target === undefined ? [] : [`--target=${target}`]),
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
  ];
  const child = execa('docker', ['build', ...options, '--', context], {
    input: inline ?? '',
    all: true,
    reject: false,
    timeout: buildTimeoutMs,
    ...(signal && { cancelSignal: signal }),
  });
  killAfterExit(child.nodeChildProcess, 'TERM');
  const result = await child;
  signal?.throwIfAborted();
  if (!result.failed) return;
  if (result.code === 'ENOENT') {
    throw new Error(
      `Expected the docker command, to build ${image}, but it is not on the PATH. ` +
        'Install it, or build the image elsewhere and name it in `image`.',
    );
  }
  throw new Error(
    `Expected to build ${image} from ${context}, but docker build failed:\n${tailOf(result.all, 2000)}`,
  );
}
