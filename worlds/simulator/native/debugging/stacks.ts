// Has GDB say where the threads of a process are.
import { execaSync } from 'execa';
import type { StackFrame, ThreadStack } from '../../../../core/simulation/stacks.ts';
import { fromName } from '../../linux/abi.ts';
import { allowDebugger } from '../../linux/debugging.ts';
import type { Process } from '../../linux/processes/state.ts';
import { type Image, getImage } from '../loader/image.ts';
import { listSymbolCommands, listThreads, readRegisters } from './gdb.ts';
import { readGoStack } from './go-stacks.ts';

const maxFrames = 64;
const timeoutMs = 120_000;
const separator = 'next-thread';
const settings = [
  'set auto-load off',
  'set filename-display absolute',
  'set print frame-arguments presence',
  'set print frame-info location-and-address',
];

/** `#2  0x3f0000001234 in serve (...) at /app/server.c:12`. On arm64, GDB marks an address that the program may have signed. */
const frameLine = /^#\d+ +(0x[\da-f]+)(?: \[PAC\])? in (.+) \((?:\.\.\.)?\)(?: at (.+))?$/gm;
/** The standard libraries of C, C++ and Rust. */
const runtimePaths = /\/lib(?:c|pthread|stdc\+\+|c\+\+)[.-][^/]*$|^\/(?:rustc|usr\/include)\//;
const runtimeNames = /^(?:<?(?:std|core|alloc)::|_start$)/;
const lockNames = /pthread_(?:mutex|rwlock)_\w*lock|::(?:lock|read|write)_contended/;

/** Interpreters and virtual machines. Their frames do not say where the program in their language is. */
const languageRuntimes = /\/(?:java|python|node|ruby|perl|beam\.smp)[\d.]*$/;
const unnamed = '??';
const signalFrame = /^#\d+ +<signal handler called>$/m;

/** `project` is the directory of the user's own code. */
export function readStacks(guest: Process, project: string): ThreadStack[] {
  const image = getImage(guest);
  const threads = listThreads(image);
  const traces = runBacktraces(
    image,
    threads.map(({ selection }) => [selection]),
  );
  const unknown: StackFrame = {
    name: 'its functions need GDB and ptrace',
    location: fromName(guest.executable.program.file.getPath()),
    origin: 'library',
  };
  return threads.map(({ id, call, futex }, index) => {
    const frames = parseFrames(traces[index] ?? '', image, project);
    const waitsForLock = call === 'futex' && frames.some(({ name }) => lockNames.test(name));
    return {
      id: String(id),
      state: waitsForLock ? 'a lock' : call,
      waitsForLock,
      lockHolder: waitsForLock ? findMutexOwner(image, futex, frames) : undefined,
      frames: (frames.length > 0 ? frames : [unknown]).filter(
        (frame) => isNamed(frame) && (!isInterpreted(guest) || frame.origin === 'own'),
      ),
    };
  });
}

/** Returns the stack of a thread that is in a system call. It is empty without GDB, unless the code is Go's. */
export function readCallStack(
  guest: Process,
  caller: number | undefined,
  project: string,
): StackFrame[] {
  const image = getImage(guest);
  const thread = listThreads(image).find(({ id }) => id === caller);
  if (thread === undefined) return [];
  const ofGo = readGoStack(image, readRegisters(image, thread.address), { project, maxFrames });
  if (ofGo !== undefined) return ofGo;
  const [trace = ''] = runBacktraces(image, [[thread.selection]]);
  return parseFrames(trace, image, project).filter(
    (frame) => isNamed(frame) && (!isInterpreted(guest) || frame.origin === 'own'),
  );
}

function isInterpreted({ executable }: Process): boolean {
  return languageRuntimes.test(fromName(executable.program.file.getPath()));
}

/** A mutex of glibc has the ID of its owner at this offset from its futex. Other locks do not say. */
const ownerOffset = 8;

function findMutexOwner(
  { memory }: Image,
  futex: number,
  frames: readonly StackFrame[],
): ThreadStack['lockHolder'] {
  if (futex === 0 || !frames.some(({ name }) => /pthread_mutex_\w*lock/.test(name)))
    return undefined;
  const owner = memory.load(futex + ownerOffset, 4).readInt32LE();
  return owner > 0 ? { id: String(owner) } : undefined;
}

export interface CrashOptions {
  /** The directory of the user's own code. */
  readonly project: string;
  /** Whether the thread is in the program's handler of a crash, which has printed a report and given up. */
  readonly isInHandler: boolean;
}

/** Returns the stack of the thread that ends a process, from the place of its crash. It is empty without GDB. */
export function readCrashStack(
  guest: Process,
  { project, isInHandler }: CrashOptions,
): StackFrame[] {
  const image = getImage(guest);
  const [trace = ''] = runBacktraces(image, [[]]);
  const parts = trace.split(signalFrame);
  return parseFrames(isInHandler ? (parts.at(-1) ?? '') : trace, image, project).filter(isNamed);
}

/** Returns the trace after each list of commands, or no trace if GDB is missing. */
function runBacktraces(image: Image, selections: readonly (readonly string[])[]): string[] {
  const commands = [
    ...settings,
    `attach ${allowDebugger(image.memory)}`,
    ...listSymbolCommands(image),
    ...selections.flatMap((selection) => [
      ...selection,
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
  return exitCode === undefined ? [] : stdout.split(`\n${separator}`).slice(1);
}

/** An offset in a stripped binary tells a reader nothing. */
function isNamed({ name }: StackFrame): boolean {
  return name !== unnamed;
}

/** Leaves out the guest and generated code. */
function parseFrames(trace: string, image: Image, project: string): StackFrame[] {
  return [...trace.matchAll(frameLine)].flatMap(
    ([, address, name = '', source]): StackFrame | [] => {
      const code = image.findCode(Number(address));
      if (code === undefined) return [];
      const location = source ?? code.place;
      // C reserves such names for its runtime, but some programs use them too. Those have a source file.
      const isOfRuntime =
        runtimeNames.test(name) || (name.startsWith('__') && source === undefined);
      if (isOfRuntime || runtimePaths.test(code.place) || runtimePaths.test(location))
        return { name, location, origin: 'runtime' };
      return location.startsWith(`${project}/`)
        ? { name, location: location.slice(project.length + 1), origin: 'own' }
        : { name, location, origin: 'library' };
    },
  );
}
