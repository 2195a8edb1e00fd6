// Shows a program to GDB, which by itself would see only the guest and its one real thread.
//
// GDB is told where the host has mapped each binary. The guest's unwind information then leads from its
// wait for the host to the saved registers of `shown_thread`, so looking at a thread changes no register.
import { join } from 'node:path';
import { alignDown, readLong } from '../../linux/abi.ts';
import { getCallName } from '../../linux/calls/numbers.ts';
import { allowDebugger } from '../../linux/debugging.ts';
import type { Debugger } from '../../trace.ts';
import { analyzeBinary } from '../loader/binaries.ts';
import { segmentTypes } from '../loader/elf.ts';
import type { Image } from '../loader/image.ts';
import { processor } from '../processors.ts';
import { maxCalls } from '../protocol.ts';
import { overwriteInside } from '../../../../core/host/files.ts';

/** The offsets in a `Thread` of guest/guest.h. */
const threadFields = { state: 0, id: 4, frame: 8, call: 16, futex: 24 } as const;
/** `CALL_SPIN` in guest/guest.h. */
const spinCall = maxCalls + 3;
const { frameOffsets } = processor;
const liveState = 1;
const executableFlag = 1;

export type Registers = Readonly<Record<keyof typeof frameOffsets, number>>;

export interface GuestThread {
  readonly id: number;
  readonly address: number;
  /** Its latest system call. */
  readonly call: string;
  /** The address of the futex at which it waits, or 0. */
  readonly futex: number;
  /** The command after which GDB shows its stack. */
  readonly selection: string;
}

function describeCall(number: number): string {
  if (number < maxCalls) return getCallName(number);
  return number === spinCall ? 'a busy loop' : 'a stall';
}

/** Lists the threads that have begun to run. */
export function listThreads({ memory, symbols }: Image): GuestThread[] {
  const end = readLong(memory.load(symbols.threadsEnd, 8), 0);
  const threads: GuestThread[] = [];
  for (let address = symbols.threads; address < end; address += symbols.threadBytes) {
    const bytes = memory.load(address, symbols.threadBytes);
    const isLive = bytes.readInt32LE(threadFields.state) === liveState;
    if (!isLive || readLong(bytes, threadFields.frame) === 0) continue;
    const call = readLong(bytes, threadFields.call);
    threads.push({
      id: bytes.readInt32LE(threadFields.id),
      address,
      call: describeCall(call),
      futex: readLong(bytes, threadFields.futex),
      selection: `with language c -- set var {long} ${symbols.shownThread} = ${address}`,
    });
  }
  return threads;
}

/** Returns where the thread is that GDB shows first. At an exit, it is the thread that ends the process. */
export function readShownRegisters(image: Image): Registers {
  return readRegisters(image, readLong(image.memory.load(image.symbols.shownThread, 8), 0));
}

/** Takes the address of a thread. */
export function readRegisters({ memory }: Image, thread: number): Registers {
  const read = (address: number): number => readLong(memory.load(address, 8), 0);
  const frame = read(thread + threadFields.frame);
  // A signal can end a process before its first trap.
  if (frame === 0) return { stackPointer: 0, framePointer: 0, programCounter: 0 };
  return {
    stackPointer: read(frame + frameOffsets.stackPointer),
    framePointer: read(frame + frameOffsets.framePointer),
    programCounter: read(frame + frameOffsets.programCounter),
  };
}

/** Returns the commands that load the symbols of the program and its libraries. */
export function listSymbolCommands({ regions, memory: { pageBytes } }: Image): string[] {
  const commands = regions.flatMap(({ file, from, offset }) => {
    if (file === undefined || file.isReleased()) return [];
    const segment = analyzeBinary(file)?.segments.find(
      (each) =>
        each.type === segmentTypes.load &&
        (each.flags & executableFlag) !== 0 &&
        alignDown(each.offset, pageBytes) === offset,
    );
    if (segment === undefined) return [];
    const path = JSON.stringify(file.content.getOriginalPath() ?? file.content.getPath());
    return `with language c -- add-symbol-file ${path} -o ${from - alignDown(segment.address, pageBytes)}`;
  });
  return [...new Set(commands)];
}

/** Writes the commands for a user's session into the cluster's directory, and returns GDB's command line. */
export function prepareGdb(image: Image, directory: string): Debugger {
  const { threads, threadsEnd, threadBytes, shownThread, waitPoint, crashPoint } = image.symbols;
  const { isDebugged } = image.symbols;
  const name = 'gdb-commands';
  const script = join(directory, name);
  overwriteInside(
    directory,
    name,
    `set confirm off
set auto-load libthread-db off
${listSymbolCommands(image).join('\n')}
# These are the guest's traps.
handle SIGSYS SIGSEGV SIGBUS SIGILL SIGVTALRM nostop noprint pass
with language c -- set var {char} ${isDebugged} = 1
with language c -- break *${crashPoint}
commands
  silent
  echo The program has been ended by a signal.\\n
  backtrace
end
define dtest-threads
  set $thread = ${threads}
  while $thread < {long} ${threadsEnd}
    set $id = {int} ($thread + ${threadFields.id})
    if {int} ($thread + ${threadFields.state}) == ${liveState} && ($arg0 == 0 || $arg0 == $id)
      printf "\\nThread %d:\\n", $id
      set var {long} ${shownThread} = $thread
      with language auto -- backtrace
    end
    set $thread = $thread + ${threadBytes}
  end
end
define threads
  select-frame 0
  if $pc != ${waitPoint} && $pc != ${crashPoint}
    echo Other threads are visible only while the node waits, such as after "continue" and Ctrl-C.\\n
  else
    if $argc == 0
      with language c -- dtest-threads 0
    else
      with language c -- dtest-threads $arg0
    end
  end
end
echo "threads" prints the stack of each thread, and "threads ID" selects one.\\n
`,
  );
  const pid = allowDebugger(image.memory);
  return {
    pid,
    command: ['gdb', '--quiet', `--pid=${pid}`, `--command=${script}`],
    installation: 'apt install gdb',
  };
}
