// Gets everything that the simulator needs into the container: an image, Node.js, and the programs for Linux.
import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { buildEach, listSimulatedPackages } from '../../../plan/program.ts';
import { chooseImage, needsNativeGuest } from '../../../plan/worlds/needs-linux.ts';
import { entryUrl } from '../../../core/entry-point.ts';
import { UsageError } from '../../../core/failure.ts';
import { getCacheDirectory } from '../../../core/host/platform.ts';
import type { ImageSpec, System } from '../../../core/system/system.ts';
import { type ContainerCommand, runInContainer } from '../../../docker/command-container.ts';
import type { Engine } from '../../../docker/engine.ts';
import { ensureNodeBase, ensureSystem } from '../../../docker/images/index.ts';
import { createContainerBuild } from '../../../worlds/simulator/go/build.ts';
import { needsCompiler } from '../../../worlds/simulator/native/build.ts';
import { processors } from '../../../worlds/simulator/native/processors.ts';
import { createDraftInside } from '../../../core/host/files.ts';

/** What all containers of one command have in common. */
export interface ContainerContext extends Pick<
  ContainerCommand,
  'runId' | 'owner' | 'cwd' | 'directories'
> {
  readonly engine: Engine;
  readonly onNote: (line: string) => void;
}

export interface LinuxImage {
  readonly reference: string;
  /** The path of the Node.js that runs dtest. */
  readonly node: string;
  readonly environment: Readonly<Record<string, string>>;
}

const nodeInImage = '/usr/local/bin/node';
/** Node.js needs this library, which slim images lack. */
const atomicLibrary = '/usr/lib/*-linux-gnu/libatomic.so.1';
const compilerImage: ImageSpec = { kind: 'packages', packages: ['gcc', 'libc6-dev'] };

/** Chooses the image for all systems of a command. Throws `UsageError` if there is none. */
export function chooseCommonImage(systems: readonly System[]): ImageSpec {
  // Every image gets Node.js, so the one that has nothing else fits with any other.
  const [first, ...others] = systems.map(chooseImage).filter(({ kind }) => kind !== 'bundled');
  if (others.every((other) => isDeepStrictEqual(other, first))) return first ?? { kind: 'bundled' };
  throw new UsageError(
    `expected systems that can share one Linux container, but ${systems.map(({ name }) => name).join(', ')} need different images; run a command for each`,
  );
}

/** Gets the image, and builds the systems' programs for the engine's processor. */
export async function prepareLinux(
  systems: readonly System[],
  spec: ImageSpec,
  context: ContainerContext,
): Promise<LinuxImage> {
  const { Arch: arch } = await context.engine.docker.version();
  const image = await prepareImage(spec, arch, context);
  const packages = systems.flatMap(({ launch }) => listSimulatedPackages(launch));
  await buildEach(packages, (source) => createContainerBuild(source, arch), context.onNote);
  const processor = arch === 'amd64' ? processors.x64 : processors[arch as NodeJS.Architecture];
  if (processor !== undefined && systems.some(needsNativeGuest) && needsCompiler(processor))
    await compileGuest(arch, context);
  return image;
}

async function prepareImage(
  spec: ImageSpec,
  arch: string,
  context: ContainerContext,
): Promise<LinuxImage> {
  const { engine, onNote } = context;
  const nodeImage = await ensureNodeBase(engine.streams, onNote);
  const { reference } =
    spec.kind === 'bundled'
      ? { reference: nodeImage }
      : await ensureSystem(engine.streams, spec, onNote);
  const { Architecture: imageArch, Config: config } = await engine.docker
    .getImage(reference)
    .inspect();
  if (imageArch !== arch) {
    throw new UsageError(
      `expected the image ${reference} for ${arch}, got one for ${imageArch}, and the simulator does not work under an emulator; pull or build it with --platform linux/${arch}`,
    );
  }
  const environment = parseVariables(config.Env);
  if (reference === nodeImage) return { reference, node: nodeInImage, environment };
  const node = await copyFromImage(nodeImage, nodeInImage, context);
  const library = await copyFromImage(nodeImage, atomicLibrary, context);
  const libraryPath = [environment.LD_LIBRARY_PATH, dirname(library)].filter(Boolean).join(':');
  const searchPath = `${environment.PATH ?? '/usr/local/bin:/usr/bin:/bin'}:${dirname(node)}`;
  return {
    reference,
    node,
    environment: { ...environment, PATH: searchPath, LD_LIBRARY_PATH: libraryPath },
  };
}

function parseVariables(entries: readonly string[] | null): Record<string, string> {
  const pairs = (entries ?? []).map((entry) => {
    const [name = '', ...value] = entry.split('=');
    return [name, value.join('=')] as const;
  });
  return Object.fromEntries(pairs);
}

/** Keeps a file of Node.js for Linux in the cache. An image that added it to the user's would remain after each of their builds. */
async function copyFromImage(
  image: string,
  pattern: string,
  context: ContainerContext,
): Promise<string> {
  const { Id: id } = await context.engine.docker.getImage(image).inspect();
  const path = join(getCacheDirectory(), 'linux-node', id.slice(-16), basename(pattern));
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  // Another process may be doing the same.
  using draft = createDraftInside(dirname(path));
  await runTool(image, ['sh', '-c', `cp ${pattern} "$0"`, draft.path], context);
  return draft.publish(basename(path));
}

/** A package that was built on a Mac, as one from git is, has no prebuilt guest. */
async function compileGuest(arch: string, context: ContainerContext): Promise<void> {
  const { reference, node } = await prepareImage(compilerImage, arch, context);
  context.onNote("compiling the simulator's guest for Linux, which happens only once");
  const program = fileURLToPath(entryUrl('worlds/simulator/native/build-main.ts'));
  await runTool(reference, [node, program], context);
}

async function runTool(
  image: string,
  command: readonly string[],
  context: ContainerContext,
): Promise<void> {
  const chunks: Buffer[] = [];
  const output = new Writable({
    write(chunk: Buffer, _, done) {
      chunks.push(chunk);
      done();
    },
  });
  const environment = { XDG_CACHE_HOME: dirname(getCacheDirectory()), TMPDIR: '/dev/shm' };
  const streams = { stdout: output, stderr: output };
  const code = await runInContainer(context.engine, {
    ...context,
    ...streams,
    image,
    command,
    environment,
  });
  if (code === 0) return;
  throw new Error(
    `expected ${command.join(' ')} to succeed in the image ${image}, got the exit code ${code}:\n${Buffer.concat(chunks).toString()}`,
  );
}
