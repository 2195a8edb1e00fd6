// A program can be simulated only on Linux. On a Mac, a command then moves into a container (cli/shared/container/).
import { nodeIds } from '../../core/cluster/node-id.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { getOs } from '../../core/host/platform.ts';
import { defaultOf } from '../../core/options/settings.ts';
import { type ImageSpec, type System, getDefaultNodes } from '../../core/system/system.ts';
import { configureNodes } from '../../worlds/simulator/linux/layout.ts';

/** A campaign tries all of its systems before it throws the first error, and the container needs all of them. */
const refusedSystems = new Map<string, System>();

/** Only the operating system keeps a system out of the simulator. */
export class NeedsLinux extends UsageError {
  constructor(message: string, system: System) {
    super(message);
    refusedSystems.set(system.file?.path ?? system.name, system);
  }

  /** Lists this error's system, and all others that this process has refused for the same reason. */
  listSystems(): System[] {
    return [...refusedSystems.values()];
  }
}

/** Whether a container would let this machine simulate a system. */
export function needsLinux({ launch, existing, constraints }: System): boolean {
  const isProgram = launch.isUserProgram && existing === undefined;
  return getOs() === 'darwin' && isProgram && (constraints?.checkWorld?.('sim') ?? null) === null;
}

/** `bundled` stands for the image that has only Node.js. */
const standardImages = {
  node: { kind: 'bundled' },
  python: { kind: 'packages', packages: ['python3', 'python-is-python3'] },
} as const satisfies Record<string, ImageSpec>;

/** Any other path, such as that of a virtual environment, leads to a Python for macOS. */
const pythonCommands = ['python', 'python3', '/usr/bin/python3'];

/** Chooses the image in which a system's programs can run. Throws `UsageError` if its file must name one. */
export function chooseImage(system: System): ImageSpec {
  const image = chooseProgramImage(system);
  const { hasSetupCommands, startsProcessPerOperation } = system.traits;
  if (!hasSetupCommands && !startsProcessPerOperation) return image;
  // Command lines that were written on a Mac take its curl for granted.
  if (image.kind === 'bundled') return { kind: 'packages', packages: ['curl'] };
  return image.kind === 'packages' ? { ...image, packages: [...image.packages, 'curl'] } : image;
}

function chooseProgramImage(system: System): ImageSpec {
  // A Go program is static, and its own image often lacks even a shell.
  if (!hasNativePrograms(system)) return standardImages.node;
  if (system.launch.image.kind !== 'host') return system.launch.image;
  const others = listNativeCommands(system)
    .map(([program = '']) => program)
    .filter((program) => program !== 'node' && program !== process.execPath);
  const other = others.find((program) => !pythonCommands.includes(program));
  if (other === undefined) return others.length === 0 ? standardImages.node : standardImages.python;
  throw new UsageError(
    `on macOS the simulator runs in a Linux container, and dtest has an image only for Go, node and python3, not for ${other}; ` +
      'add an `image` in which that command works, such as debian:bookworm-slim for a program that you build for Linux, or use --world local',
  );
}

/** Whether the simulator runs any program that dtest does not build, including Bash and Node.js. */
export function needsNativeGuest(system: System): boolean {
  const { hasSetupCommands, simulatesNodeJs } = system.traits;
  return hasSetupCommands || simulatesNodeJs || hasNativePrograms(system);
}

/** Whether a node or the client is a program that dtest does not build. */
function hasNativePrograms(system: System): boolean {
  const { launch, traits } = system;
  const hasNativeClient = traits.hasClientProcesses && launch.goClient === undefined;
  return hasNativeClient || listNativeCommands(system).length > 0;
}

/** Lists the command of each node that dtest does not build. */
export function listNativeCommands(system: System): (readonly string[])[] {
  const { launch, traits } = system;
  const settings: Record<string, string> = {};
  for (const spec of system.settings) settings[spec.name] = defaultOf(spec, settings);
  const isBuilt = (id: string): boolean =>
    (traits.roles === undefined ? launch.go : launch.goByNode?.get(id)) !== undefined;
  return configureNodes(launch, nodeIds(getDefaultNodes(system)), settings)
    .filter(({ id }) => !isBuilt(id))
    .map((config) => launch.command(config, settings));
}

/** Why the container cannot be started for a system, as a clause; null if it can. */
export async function whyNoContainer(system: System): Promise<string | null> {
  const { connectLocalEngine } = await import('../../docker/command-container.ts');
  try {
    chooseImage(system);
    await connectLocalEngine();
    return null;
  } catch (error) {
    return messageOf(error);
  }
}
