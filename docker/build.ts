import type Docker from 'dockerode';
import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import type { Build, Container } from '../core/container.ts';
import type { WorldOptions } from '../core/system.ts';
import { tailOf } from './demultiplex.ts';
import { withProgress } from './images/progress.ts';
import { imageId } from './images/pull-and-build.ts';

const buildTimeoutMs = 3_600_000;

/** Builds the images of the containers that have a `build`, each once, in order. */
export async function buildServiceImages(
  docker: Docker,
  containers: readonly Container[],
  { onProgress: report = () => undefined, signal }: Pick<WorldOptions, 'onProgress' | 'signal'>,
): Promise<void> {
  const builds = new Map(containers.flatMap(({ image, build }) => (build ? [[image, build]] : [])));
  for (const [image, build] of builds) {
    if (build.reusesImage && (await imageId(docker, image)) !== undefined) {
      report(`using the existing image ${image}; \`pull_policy: build\` rebuilds it for each run`);
      continue;
    }
    await withProgress(`building image ${image}`, report, () => runBuild(image, build, signal));
  }
}

/**
 * Uses the `docker` command rather than the engine's API, because BuildKit, `.dockerignore` and
 * registry credentials are implemented in the client.
 */
async function runBuild(image: string, build: Build, signal?: AbortSignal): Promise<void> {
  const { context, dockerfile, inline, args, target } = build;
  const isLocal = isAbsolute(context);
  if (isLocal && !existsSync(context)) {
    throw new Error(`Expected the build context of ${image} at ${context}, but found nothing.`);
  }
  const path = isLocal ? resolve(context, dockerfile) : dockerfile;
  const options = [
    '--force-rm',
    `--tag=${image}`,
    `--file=${inline === undefined ? path : '-'}`,
    ...(target === undefined ? [] : [`--target=${target}`]),
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
  ];
  const result = await execa('docker', ['build', ...options, '--', context], {
    input: inline ?? '',
    all: true,
    reject: false,
    timeout: buildTimeoutMs,
    ...(signal && { cancelSignal: signal }),
  });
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
