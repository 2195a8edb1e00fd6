import type Docker from 'dockerode';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../core/message-of.ts';
import { readProxyArguments } from '../client-config.ts';
import { engineHost } from '../endpoint.ts';
import { getStatusCode } from '../errors.ts';
import { type EngineEvent, createTranscript } from './events.ts';
import { type Credentials, findLogin } from './login.ts';
import type { ContextFile } from './tags.ts';
import { runAfterExit } from '../../core/host/watchdog.ts';
import { createCopy, overwriteInside } from '../../core/host/files.ts';

/**
 * The maximum time without output. apt-get in a build step can be quiet for a long time. The engine
 * gives up on a registry sooner, so a pull succeeds whenever `docker pull` does.
 */
const maxSilenceMs = 300_000;

/** Identifies a dtest image even after it has lost its tag. */
export const imageLabel = 'dtest.image';

export interface Build {
  readonly tag: string;
  /** The contents of the Dockerfile. */
  readonly recipe: string;
  readonly base: string;
  /** Build arguments other than `BASE`. */
  readonly arguments?: Readonly<Record<string, string>>;
  /** The files of the build context. */
  readonly files: readonly ContextFile[];
  /**
   * Large files to copy without reading them into memory, as a map from context path to source
   * path.
   */
  readonly copies?: Readonly<Record<string, string>>;
}

/** Returns the ID of a local image, or undefined if it does not exist. */
export async function imageId(docker: Docker, reference: string): Promise<string | undefined> {
  try {
    const image = await docker.getImage(reference).inspect();
    return image.Id;
  } catch (error) {
    if (getStatusCode(error) === 404) return undefined;
    throw error;
  }
}

/** Builds an image. Rejects with the tail of the output if a step fails. */
export async function buildImage(docker: Docker, build: Build): Promise<void> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-build-'));
  const context = directory.path;
  using _ = runAfterExit(['rm', '-rf', context]);
  overwriteInside(context, 'Dockerfile', build.recipe);
  for (const { path, content } of build.files) overwriteInside(context, path, content);
  for (const [path, from] of Object.entries(build.copies ?? {})) {
    await createCopy(from, join(context, path));
  }
  // Without forcerm a failed step leaves its container behind.
  const options = {
    t: build.tag,
    forcerm: true,
    buildargs: { ...readProxyArguments(engineHost()), BASE: build.base, ...build.arguments },
    labels: { [imageLabel]: /([^/:]+)(?::[^/]*)?$/.exec(build.tag)?.[1] ?? '' },
  };
  const stream = await docker.buildImage({ context, src: ['.'] }, options);
  await follow(docker, stream, `building ${build.tag}`);
}

/** Pulls an image with the user's login, by default for the daemon's platform. */
export async function pullImage(
  docker: Docker,
  reference: string,
  platform?: string,
): Promise<void> {
  const { credentials, advice } = await findLogin(reference);
  try {
    await pullAs(docker, reference, { credentials, platform });
  } catch (cause) {
    if (!refusal.test(messageOf(cause))) throw cause;
    const refused = new Error(`${messageOf(cause).trim().replace(/\.?$/, '.')} ${advice}`, {
      cause,
    });
    if (credentials === undefined) throw refused;
    // Registries reject an expired login even for a public image.
    await pullAs(docker, reference, { platform }).catch(() => Promise.reject(refused));
  }
}

/** How registries and Docker say that a login is missing or wrong, or that a rate limit is reached. */
const refusal =
  /authorized|authorization|authentication|denied|forbidden|credentials|password|toomanyrequests|too many requests/i;

async function pullAs(
  docker: Docker,
  reference: string,
  {
    credentials,
    platform,
  }: { credentials?: Credentials | undefined; platform: string | undefined },
): Promise<void> {
  const what = `pulling ${reference}`;
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), maxSilenceMs);
  try {
    const pulled: unknown = await docker.pull(reference, {
      abortSignal: abort.signal,
      ...(platform !== undefined && { platform }),
      ...(credentials && { authconfig: credentials }),
    });
    clearTimeout(timer);
    await follow(docker, pulled as NodeJS.ReadableStream, what);
  } catch (error) {
    if (!abort.signal.aborted) throw error;
    throw new Error(`${what}: no registry answered within ${String(maxSilenceMs / 1000)} s.`);
  } finally {
    clearTimeout(timer);
  }
}

export async function importImage(docker: Docker, tarPath: string, tag: string): Promise<void> {
  const [repo, version] = tag.split(':');
  const stream = await docker.importImage(tarPath, { repo, tag: version });
  await follow(docker, stream, `importing ${tag}`);
}

async function follow(docker: Docker, stream: NodeJS.ReadableStream, what: string): Promise<void> {
  const transcript = createTranscript();
  const silence = Promise.withResolvers<never>();
  const onSilence = () =>
    silence.reject(
      new Error(
        `${what}: no output from Docker for ${String(maxSilenceMs / 1000)} s; check the daemon's log.`,
      ),
    );
  const timer = setTimeout(onSilence, maxSilenceMs);
  const finished = new Promise<void>((resolve, reject) => {
    docker.modem.followProgress(
      stream,
      (error: Error | null) => (error === null ? resolve() : reject(error)),
      (event: EngineEvent) => {
        timer.refresh();
        transcript.add(event);
      },
    );
  });
  try {
    await Promise.race([finished, silence.promise]);
  } finally {
    clearTimeout(timer);
    (stream as Partial<{ destroy(): void }>).destroy?.();
  }
  const failure = transcript.failure();
  if (failure !== undefined) throw new Error(`${what} failed: ${failure}`);
}
