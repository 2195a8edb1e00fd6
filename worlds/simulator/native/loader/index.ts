// The kernel's `Loader` for the native guest.
import { encodeLongs } from '../../linux/abi.ts';
import { drawBytes } from '../../linux/files/devices.ts';
import type { LoadOptions, Loader } from '../../linux/processes/loader.ts';
import { routes } from '../routes.ts';
import { type ElfExecutable, findExecutable } from './executable.ts';
import { Image, type ImageOptions } from './image.ts';
import { loadProgram } from './load.ts';
import { prepareSanitizer } from './sanitizers.ts';

export interface LoaderOptions extends ImageOptions {
  /** A thread yields after one in this many steps. With 0, threads run in a fixed order. */
  readonly stepsPerYield: number;
}

export function createLoader(options: LoaderOptions): Loader {
  return {
    findExecutable,
    adaptEnvironment: ({ executable, environment }) =>
      prepareSanitizer(executable as ElfExecutable, environment),
    createImage: () => Image.start(options),
    load: (image, load) => setUp(image as Image, load, options.stepsPerYield),
    noteOpened: (file) => options.programFiles.addOpened(file),
  };
}

/** Maps the program, and fills the guest's `Setup`. */
function setUp(image: Image, options: LoadOptions, stepsPerYield: number): void {
  const { executable, environment, signalSets, pid, stackBytes, rng } = options;
  const { entry, stackPointer } = loadProgram(image, {
    ...(executable as ElfExecutable),
    environment,
    stackBytes,
    rng,
  });
  const { binary } = (executable as ElfExecutable).program;
  const hasSanitizer = binary.hasLeakSanitizer || binary.hasThreadSanitizer;
  image.memory.store(
    image.symbols.setup,
    Buffer.concat([
      encodeLongs(entry, stackPointer, pid, stepsPerYield, Number(hasSanitizer)),
      drawBytes(8, rng),
      signalSets,
      routes,
    ]),
  );
  image.reply(0);
  // The guest's `wait`.
  image.channel.read();
}
