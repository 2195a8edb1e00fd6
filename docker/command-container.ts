// Runs one command in a container that shares directories with this machine, as `docker run --rm` does.
import type Docker from 'dockerode';
import { randomBytes } from 'node:crypto';
import type { Duplex, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { UsageError, messageOf } from '../core/failure.ts';
import { getGroupId, getUserId } from '../core/host/platform.ts';
import { engineHost, findRemoteMachine } from './endpoint.ts';
import { type Engine, connectEngine } from './engine.ts';
import { resourceName, toLabels } from './labels.ts';
import { listResources, removeAll } from './remove.ts';

/** A directory of this machine, and where the container sees it. */
export interface SharedDirectory {
  readonly source: string;
  readonly target: string;
}

export interface ContainerCommand {
  readonly runId: string;
  readonly owner: string;
  readonly image: string;
  /** It replaces the image's entry point too. */
  readonly command: readonly string[];
  readonly cwd: string;
  /** These add to the image's variables. */
  readonly environment: Readonly<Record<string, string>>;
  readonly directories: readonly SharedDirectory[];
  readonly stdout: Writable;
  readonly stderr: Writable;
  /** With one, the command has a terminal of its size, and all output goes to `stdout`. */
  readonly terminal?: NodeJS.WriteStream | undefined;
  /** Default: no input. */
  readonly stdin?: NodeJS.ReadStream | undefined;
  /** The signals of this process that the command gets too. Default: none. */
  readonly signals?: readonly NodeJS.Signals[];
}

/** The simulator keeps the files of its nodes there. Only what they use takes memory. */
const sharedMemoryBytes = 8 * 2 ** 30;

/** Connects to an engine that can mount this machine's directories. Throws `UsageError` if there is none. */
export async function connectLocalEngine(): Promise<Engine> {
  const need = 'on macOS the simulator runs programs in a Linux container';
  const remote = findRemoteMachine(engineHost());
  if (remote !== undefined) {
    throw new UsageError(
      `${need} that mounts your project, so expected a Docker engine on this machine, got one on ${remote}; unset DOCKER_HOST, or use --world local`,
    );
  }
  return connectEngine().catch((error: unknown) => {
    throw new UsageError(
      `${need}; install and start Docker Desktop, OrbStack or Colima. ${messageOf(error)}`,
    );
  });
}

/**
 * Runs a command as this user, and resolves with its exit code once the container is removed. Only the
 * shared directories and /dev/shm are writable, so that no file is written where it would be lost.
 */
export async function runInContainer(engine: Engine, options: ContainerCommand): Promise<number> {
  const { stdout, stderr, terminal, stdin, signals = [] } = options;
  await using undo = new AsyncDisposableStack();
  const cluster = randomBytes(6).toString('hex');
  undo.defer(async () => {
    await removeAll(() => listResources(engine.docker, cluster));
  });
  const container = await createContainer(engine.docker, cluster, options);
  // A command can be silent for longer than a request may take.
  const patient = engine.streams.getContainer(container.id);
  const stream = await attach(patient, stdin !== undefined);
  undo.defer(() => void stream.destroy());
  if (terminal === undefined)
    (patient.modem as Docker['modem']).demuxStream(stream, stdout, stderr);
  else stream.on('data', (chunk: Buffer) => stdout.write(chunk));
  const output = finished(stream, { writable: false }).catch(() => undefined);
  await container.start();

  // These fail only if the container has just ended.
  const ignore = (): void => undefined;
  const forward = (signal: NodeJS.Signals): void => void container.kill({ signal }).catch(ignore);
  for (const signal of signals) {
    process.on(signal, forward);
    undo.defer(() => void process.off(signal, forward));
  }
  if (terminal !== undefined) {
    const resize = (): void =>
      void container.resize({ w: terminal.columns, h: terminal.rows }).catch(ignore);
    terminal.on('resize', resize);
    undo.defer(() => void terminal.off('resize', resize));
    resize();
  }
  if (stdin !== undefined) undo.use(pipeInput(stdin, stream, terminal !== undefined));
  const { StatusCode: code } = (await patient.wait()) as { readonly StatusCode: number };
  await output;
  return code;
}

async function createContainer(
  docker: Docker,
  cluster: string,
  options: ContainerCommand,
): Promise<Docker.Container> {
  const { runId, owner, image, command, cwd, environment, directories, terminal, stdin } = options;
  try {
    return await docker.createContainer({
      name: resourceName(runId, cluster),
      Image: image,
      Entrypoint: [...command],
      Cmd: [],
      WorkingDir: cwd,
      User: `${getUserId()}:${getGroupId()}`,
      // A name that differs each time would reach the variables, by which measurements are cached.
      Hostname: 'dtest',
      Env: Object.entries(environment).map((entry) => entry.join('=')),
      Labels: toLabels({ runId, owner, cluster, keep: false }),
      Healthcheck: { Test: ['NONE'] },
      Tty: terminal !== undefined,
      OpenStdin: stdin !== undefined,
      StdinOnce: stdin !== undefined,
      HostConfig: {
        Init: true,
        ReadonlyRootfs: true,
        ShmSize: sharedMemoryBytes,
        LogConfig: { Type: 'none', Config: {} },
        Mounts: directories.map(({ source, target }) => ({
          Type: 'bind',
          Source: source,
          Target: target,
        })),
      },
    });
  } catch (cause) {
    const sources = [...new Set(directories.map(({ source }) => source))].join(', ');
    throw new Error(
      `Expected Docker to create a container that mounts ${sources}. Check that its settings for file sharing include these directories.`,
      { cause },
    );
  }
}

async function attach(container: Docker.Container, hasInput: boolean): Promise<Duplex> {
  // With plain options, dockerode sends them as a body too, which the command could read as its input.
  const options = {
    _query: { stream: true, stdout: true, stderr: true, stdin: hasInput },
    _body: {},
    hijack: true,
  };
  return (await container.attach(options)) as Duplex;
}

function pipeInput(stdin: NodeJS.ReadStream, stream: Writable, hasTerminal: boolean): Disposable {
  // The container's terminal then echoes the input, and turns Ctrl-C into a signal.
  const isRaw = hasTerminal && stdin.isTTY;
  if (isRaw) stdin.setRawMode(true);
  stdin.pipe(stream);
  return {
    [Symbol.dispose]() {
      stdin.unpipe(stream).pause();
      if (isRaw) stdin.setRawMode(false);
    },
  };
}
