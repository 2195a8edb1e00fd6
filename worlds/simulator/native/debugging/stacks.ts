// Has GDB say where the threads of a process are.
import { execaSync } from 'execa';
import type { StackFrame, ThreadStack } from '../../../../core/simulation/stacks.ts';
import { fromName } from '../../linux/abi.ts';
import { allowDebugger } from '../../linux/debugging.ts';
import type { Process } from '../../linux/processes/state.ts';
import { type Image, getImage } from '../loader/image.ts';
import { listSymbolCommands, listThreads } from './gdb.ts';

const maxFrames = 64;
const timeoutMs = 120_000;
const separator = 'next-thread';
const settings = [
  'set auto-load off',
  'set filename-display absolute',
  'set print frame-arguments presence',
  'set print frame-info location-and-address',
];

/** `#2  0x3f0000001234 in serve (...) at /app/server.c:12` */
const frameLine = /^#\d+ +(0x[\da-f]+) in (.+) \((?:\.\.\.)?\)(?: at (.+))?$/gm;
/** The standard libraries of C, C++ and Rust. */
const runtimePaths = /\/lib(?:c|pthread|stdc\+\+|c\+\+)[.-][^/]*$|^\/(?:rustc|usr\/include)\//;
const runtimeNames = /^(?:<?(?:std|core|alloc)::|__|_start$)/;
const lockNames = /pthread_(?:mutex|rwlock)_\w*lock|::(?:lock|read|write)_contended/;

/** `project` is the directory of the user's own code. */
export function readStacks(guest: Process, project: string): ThreadStack[] {
  const image = getImage(guest);
  const threads = listThreads(image);
  const commands = [
    ...settings,
    `attach ${allowDebugger(image.memory)}`,
    ...listSymbolCommands(image),
    ...threads.flatMap(({ selection }) => [
      selection,
      `echo ${separator}\\n`,
      `backtrace ${maxFrames}`,
    ]),
  ];
  // Without the user's variables, GDB downloads no symbols.
  const { stdout, exitCode } = execaSync(
    'gdb',
    ['--nx', '--batch', ...commands.flatMap((command) => ['-ex', command])],
    {
      reject: false,
      timeout: timeoutMs,
      extendEnv: false,
      env: { PATH: process.env.PATH ?? '', LANG: 'C.UTF-8' },
    },
  );
  const [, ...traces] = exitCode === undefined ? [] : stdout.split(`\n${separator}`);
  const unknown: StackFrame = {
    name: 'its functions need GDB and ptrace',
    location: fromName(guest.executable.program.file.getPath()),
    origin: 'library',
  };
  return threads.map(({ id, call }, index) => {
    const frames = parseFrames(traces[index] ?? '', image, project);
    const waitsForLock = call === 'futex' && frames.some(({ name }) => lockNames.test(name));
    return {
      id: String(id),
      state: waitsForLock ? 'a lock' : call,
      waitsForLock,
      frames: frames.length > 0 ? frames : [unknown],
    };
  });
}

/** Leaves out the guest and generated code. */
function parseFrames(trace: string, image: Image, project: string): StackFrame[] {
  return [...trace.matchAll(frameLine)].flatMap(
    ([, address, name = '', source]): StackFrame | [] => {
      const code = image.findCode(Number(address));
      if (code === undefined) return [];
      const location = source ?? code.place;
      if (runtimeNames.test(name) || runtimePaths.test(code.place) || runtimePaths.test(location))
        return { name, location, origin: 'runtime' };
      return location.startsWith(`${project}/`)
        ? { name, location: location.slice(project.length + 1), origin: 'own' }
        : { name, location, origin: 'library' };
    },
  );
}
