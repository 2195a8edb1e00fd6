import type Docker from 'dockerode';
import { execa } from 'execa';
import { readFile } from 'node:fs/promises';
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { messageOf } from '../../core/message-of.ts';
import { getArch } from '../../core/host/platform.ts';
import type { ImageSpec } from '../../core/system/system.ts';
import { bundledFiles } from './bundle.ts';
import { debianReference, ensureDebian } from './debian.ts';
import type { Report } from './events.ts';
import { type Build, buildImage, imageId, imageLabel, pullImage } from './pull-and-build.ts';
import { contentTag } from './tags.ts';

/** The base images to use if a registry is reachable. */
const publicBase = { debian: 'debian:bookworm-slim', bundled: 'node:26-slim' };

export interface ReadyImage {
  readonly reference: string;
  /** The image's content digest. */
  readonly id: string;
  /** Why this image is used instead of the system's public one, if it is. */
  readonly fallback?: string;
}

export interface ReadyImages {
  /** Runs each node's holder. */
  readonly helper: ReadyImage;
  /** Runs the system under test. */
  readonly system: ReadyImage;
  /** The images of the nodes that do not run in the system's, such as databases. */
  readonly byNode?: ReadonlyMap<string, string>;
}

/**
 * Ensures that Docker has the images that a system needs, by reusing, pulling or building them.
 * Rejects with the reason and the remedy if that is impossible.
 */
export async function ensureImages(
  docker: Docker,
  spec: ImageSpec,
  report: Report,
): Promise<ReadyImages> {
  const helper = await ensureHelper(docker, report);
  return { helper, system: await ensureSystem(docker, spec, report) };
}

export async function ensureSystem(
  docker: Docker,
  spec: ImageSpec,
  report: Report,
): Promise<ReadyImage> {
  switch (spec.kind) {
    case 'bundled':
      return ensureBundled(docker, report);
    case 'host':
      return ensureHelper(docker, report);
    case 'packages':
      return ensureOnDebian(docker, await packagedRecipe(spec.packages), report);
    case 'registry':
      return ensureThirdParty(docker, spec, report);
  }
}

/** Returns the references of this package's images, whether or not they exist. */
export async function getImageReferences(): Promise<{
  readonly helper: string;
  readonly bundled: string;
}> {
  const helper = await readRecipe('helper');
  const bundled = await bundledContext();
  return { helper: helper.tag, bundled: bundled.tag };
}

async function ensureHelper(docker: Docker, report: Report): Promise<ReadyImage> {
  return ensureOnDebian(docker, await readRecipe('helper'), report);
}

function ensureOnDebian(docker: Docker, recipe: Recipe, report: Report): Promise<ReadyImage> {
  return ensureBuilt(docker, recipe.tag, async () => {
    const base = await ensureDebianBase(docker, report);
    await build(docker, { ...recipe, base }, report);
  });
}

/** Resolves with the reference of the public Debian image, or else of the bootstrapped one. */
export function ensureDebianBase(docker: Docker, report: Report): Promise<string> {
  return chooseBaseImage(docker, publicBase.debian, report, () => ensureDebian(docker, report));
}

async function ensureBundled(docker: Docker, report: Report): Promise<ReadyImage> {
  const recipe = await bundledContext();
  return ensureBuilt(docker, recipe.tag, async () => {
    const base = await ensureNodeBase(docker, report);
    await build(docker, { ...recipe, base }, report);
    await removeOldBundles(docker);
  });
}

/** Resolves with the reference of an image that has Node.js as /usr/local/bin/node. */
export function ensureNodeBase(docker: Docker, report: Report): Promise<string> {
  return chooseBaseImage(docker, publicBase.bundled, report, () => ensureNode(docker, report));
}

const hourSeconds = 3600;

/**
 * Every code change produces a new image of a few megabytes, so these are removed after a week. If
 * two runs build the same image, the slower one's is left untagged. An image that is still being
 * built is untagged too, so untagged ones are removed only after an hour.
 */
async function removeOldBundles(docker: Docker): Promise<void> {
  const images = await docker.listImages({ filters: { label: [`${imageLabel}=bundled`] } });
  const nowSeconds = Date.now() / 1000;
  const unwanted = images.filter(({ Created: created, RepoTags: tags }) => {
    const isNamed = (tags ?? []).some((tag) => tag !== '<none>:<none>');
    return nowSeconds - created > (isNamed ? 7 * 24 * hourSeconds : hourSeconds);
  });
  // Docker refuses to remove an image that is in use, as intended.
  await Promise.allSettled(unwanted.map(({ Id: id }) => docker.getImage(id).remove()));
}

/**
 * Builds a Node.js image on the bootstrapped Debian from the binary that runs dtest, which needs no
 * download.
 */
async function ensureNode(docker: Docker, report: Report): Promise<string> {
  const recipe = await readRecipe('node');
  const binary = nodeBinary();
  const { stdout: version } = await execa(binary, ['--version'], { timeout: 10_000 });
  const reference = `dtest/node:${version.replace(/^v/, '')}`;
  await ensureBuilt(docker, reference, async () => {
    const base = await ensureDebian(docker, report);
    await build(docker, { ...recipe, tag: reference, base, copies: { node: binary } }, report);
  });
  return reference;
}

/**
 * Uses a public image, or one built from packages. Once built, that one is used without contacting
 * a registry.
 */
async function ensureThirdParty(
  docker: Docker,
  { reference, packages, remedy }: RegistryImage,
  report: Report,
): Promise<ReadyImage> {
  if (packages === undefined) return ensurePulled(docker, { reference, remedy }, report);
  const id = await imageId(docker, reference);
  if (id !== undefined) return { reference, id };
  const hasPackages = packages.length > 0;
  let reason = hasPackages ? await explainSkippedPull(docker, packages) : null;
  if (reason === null) {
    try {
      return await ensureBuilt(docker, reference, () => pull(docker, reference, report));
    } catch (error) {
      reason = `it could not be pulled (${messageOf(error)})`;
    }
  }
  const substitute = hasPackages ? `Debian's ${packages.join(', ')}` : "this machine's program";
  const fallback = `using ${substitute} instead of ${reference}, because ${reason}; to use that image, run docker pull ${reference}`;
  report(fallback);
  const recipe = await (hasPackages ? packagedRecipe(packages) : readRecipe('helper'));
  return { ...(await ensureOnDebian(docker, recipe, report)), fallback };
}

/** Returns why a pull of the public image is not even attempted, as a clause, or null. */
async function explainSkippedPull(
  docker: Docker,
  packages: readonly string[],
): Promise<string | null> {
  const { tag: packaged } = await packagedRecipe(packages);
  // If even the base image had to be bootstrapped, there is no registry.
  for (const substitute of [packaged, debianReference]) {
    if ((await imageId(docker, substitute)) !== undefined) {
      return `an earlier pull failed and ${substitute} was built`;
    }
  }
  return null;
}

function pull(docker: Docker, reference: string, report: Report): Promise<void> {
  report(`pulling image ${reference} …`);
  return pullImage(docker, reference);
}

function build(docker: Docker, image: Build, report: Report): Promise<void> {
  report(`building image ${image.tag} …`);
  return buildImage(docker, image);
}

type RegistryImage = Extract<ImageSpec, { readonly kind: 'registry' }>;

/** Ensures that a third-party image is present, pulling it if necessary. */
export async function ensurePulled(
  docker: Docker,
  {
    reference,
    remedy = 'Check the name, connect to a registry, or load it with docker load.',
  }: { readonly reference: string; readonly remedy?: string | undefined },
  report: Report,
): Promise<ReadyImage> {
  return ensureBuilt(docker, reference, async () => {
    try {
      await pull(docker, reference, report);
    } catch (cause) {
      throw new Error(
        `Expected the image ${reference}, which is not on this machine and could not be pulled: ` +
          `${messageOf(cause)} ${remedy}`,
        { cause },
      );
    }
  });
}

async function ensureBuilt(
  docker: Docker,
  reference: string,
  make: () => Promise<void>,
): Promise<ReadyImage> {
  const found = await imageId(docker, reference);
  if (found !== undefined) return { reference, id: found };
  await make();
  const id = await imageId(docker, reference);
  if (id === undefined) {
    throw new Error(
      `Expected Docker to have the image ${reference} now, but it is missing. Check the daemon's log.`,
    );
  }
  return { reference, id };
}

/**
 * Chooses a base image: the public one if it is present or can be pulled, and otherwise one built
 * from Debian packages. Once a base has been bootstrapped, the registry is not tried again.
 */
async function chooseBaseImage(
  docker: Docker,
  publicImage: string,
  report: Report,
  fromPackages: () => Promise<string>,
): Promise<string> {
  if ((await imageId(docker, publicImage)) !== undefined) return publicImage;
  if ((await imageId(docker, debianReference)) !== undefined) return fromPackages();
  try {
    await pull(docker, publicImage, report);
    return publicImage;
  } catch (pulling) {
    report(`could not pull ${publicImage}; trying Debian's packages instead`);
    return fromPackages().catch((building: unknown) => {
      throw new Error(
        `Could not pull or build a base image. Get ${Object.values(publicBase).join(' and ')} with docker pull or docker load.\n` +
          `From a registry: ${messageOf(pulling).trim()}\nFrom Debian's packages: ${messageOf(building)}`,
        { cause: building },
      );
    });
  }
}

type Recipe = Omit<Build, 'base'>;

async function readRecipe(name: string, files: Recipe['files'] = []): Promise<Recipe> {
  const recipe = await readFile(join(import.meta.dirname, name, 'Dockerfile'), 'utf8');
  const tag = contentTag([...files, { path: 'Dockerfile', content: Buffer.from(recipe) }]);
  return { tag: `dtest/${name}:${tag}`, recipe, files };
}

export async function packagedRecipe(packages: readonly string[]): Promise<Recipe> {
  const { recipe } = await readRecipe('packages');
  const tag = contentTag([
    { path: 'Dockerfile', content: Buffer.from(recipe) },
    { path: 'packages', content: Buffer.from(packages.join('\n')) },
  ]);
  const buildArguments = { PACKAGES: packages.join(' ') };
  return {
    tag: `dtest/${packages.join('-')}:${tag}`,
    recipe,
    files: [],
    arguments: buildArguments,
  };
}

async function bundledContext(): Promise<Recipe> {
  const files = bundledFiles(join(import.meta.dirname, '..', '..')).map((file) => ({
    ...file,
    path: `dtest/${file.path}`,
  }));
  return readRecipe('bundled', files);
}

/**
 * Prefers the binary from an npm package, because a distribution's `node` may depend on the host's
 * libraries.
 */
function nodeBinary(): string {
  for (const name of [`node-linux-${getArch()}`, 'node']) {
    try {
      return realpathSync(createRequire(import.meta.url).resolve(`${name}/bin/node`));
    } catch {
      // It is not installed.
    }
  }
  return realpathSync(process.execPath);
}
