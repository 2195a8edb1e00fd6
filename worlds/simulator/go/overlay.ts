// Creates the files for `go build -overlay`: those of guest/, and edited copies of a few files of the
// user's own standard library. Neither the program nor the installation of Go is changed.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import type { GoToolchain } from '../../../core/host/go-build.ts';
import { virtualPaths } from '../linux/files/initial-files.ts';

export const guestDirectory = join(import.meta.dirname, 'guest');

/** Replacements add no line, so stack traces still match the sources. */
type Edit = readonly [pattern: RegExp, replacement: string];

/** Inserts statements at the start of a function. */
function prepend(name: string, statements: string): Edit {
  return [new RegExp(String.raw`^func (?:\([^)]*\) )?${name}\(.*\{$`, 'm'), `$& ${statements};`];
}

/**
 * Imports a package for the other edits of a file, under a name that Go's sources do not use. Patch
 * releases add and remove imports, so an edit can rely neither on an import nor on its absence.
 */
function importAs(name: `sim${string}`, path: string): Edit {
  return [/^package \w+$/m, `$&; import ${name} "${path}"`];
}

const importCallerPc = importAs('simSys', 'internal/runtime/sys');
const importSyscall = importAs('simSyscalls', 'syscall');

function disable(...names: readonly string[]): Edit[] {
  return names.map((name) => prepend(name, 'return'));
}

/** Passes each call of these methods to guest/runtime/sim_locks.go. */
function watchLocks(locks: readonly string[], unlocks: readonly string[]): Edit[] {
  const findMethod = (name: string): RegExp =>
    new RegExp(String.raw`^func \((\w+) \*\w*Mutex\) ${name}\(\) \{$`, 'm');
  return [
    importCallerPc,
    ...locks.map((name): Edit => [
      findMethod(name),
      '$& simBeforeLock(simSys.GetCallerPC(), $1.simAddress());',
    ]),
    ...unlocks.map((name): Edit => [findMethod(name), '$& simBeforeUnlock($1.simAddress());']),
  ];
}

/** Most goroutines of a server would grow a smaller stack, by copying it. */
const stackBytes = 16_384;

/** Instructions that move to the end of `simSystemStack`. */
const stackSwitches: Readonly<Record<string, string>> = {
  amd64: 'LEAQ runtime·simSystemStack+131008(SB), SP',
  arm64: 'MOVD $runtime·simSystemStack+131008(SB), R7; AND $~15, R7; MOVD R7, RSP',
};

type Edits = Record<string, readonly Edit[]>;

function listRuntimeEdits({ minor, arch }: GoToolchain): Edits {
  return {
    'runtime/proc.go': [
      [/^const haveSysmon = .*/m, 'const haveSysmon = false'],
      ...disable(
        'wakep',
        'startTemplateThread',
        'LockOSThread',
        'UnlockOSThread',
        'lockOSThread',
        'unlockOSThread',
      ),
      prepend('newm', 'simRefuse("a second thread")'),
      prepend('findRunnable', 'simCountSwitch()'),
      [/:= beforeIdle\(now, pollUntil\)/, '$&; simIdle(pollUntil); otherReady = true'],
      [/^const randomizeScheduler = .*/m, 'var randomizeScheduler bool'],
      [/malg\(stackMin\)/, `malg(${stackBytes})`],
    ],
    'runtime/select.go': [
      importCallerPc,
      [/^\treturn casi, recvOK$/m, 'simAfterChannel(simSys.GetCallerPC()); $&'],
    ],
    'runtime/chan.go': [
      importCallerPc,
      [/chanrecv\(c, elem, true\)$/gm, '$&; simAfterChannel(simSys.GetCallerPC())'],
      // The compiler calls these for a `select` with one case and a default.
      prepend('selectnbsend', 'simCountPoll()'),
      prepend('selectnbrecv', 'simCountPoll()'),
    ],
    'runtime/stack.go': [
      [/^(var startingStackSize uint32 =) .*/m, `$1 ${stackBytes}`],
      ...disable('gcComputeStartingStackSize', 'shrinkstack'),
    ],
    // Processes live for a fraction of a real second, so page faults are much of their cost.
    'runtime/mem.go': [[/^\tsysMapOS\(.*/m, '$&; madvise(v, n, _MADV_HUGEPAGE)']],
    'runtime/cgo_mmap.go': [prepend('mmap', 'if addr == nil { addr = simPlaceMapping(n) }')],
    [`runtime/asm_${arch}.s`]: [[/^TEXT runtime·rt0_go\(.*/m, `$&; ${stackSwitches[arch] ?? ''}`]],
    'runtime/vdso_linux.go': disable('vdsoauxv'),
    // `racefini` would exit through the C library, which race-detector.ts leaves out.
    'runtime/race.go': [...disable('racefini'), [/if !iscgo\b/, 'if false']],
    'runtime/debug.go': [
      prepend('GOMAXPROCS', 'return 1'),
      ...(minor >= 25 ? disable('SetDefaultGOMAXPROCS') : []),
    ],
    ...(minor >= 25 && { 'runtime/cgroup_linux.go': disable('defaultGOMAXPROCSInit') }),
    'runtime/os_linux.go': [
      prepend(minor >= 25 ? 'getCPUCount' : 'getproccount', 'return 4'),
      prepend('fcntl', 'return simFcntl(fd, cmd, arg)'),
      prepend('getHugePageSize', 'return 0'),
      prepend('syscall_runtime_doAllThreadsSyscall', 'simRefuse("a change of user or privileges")'),
    ],
    'runtime/runtime1.go': [
      [/(argslice\[i\] = gostring)nocopy(.*)/, `$1$2; argslice[0] = "${virtualPaths.program}"`],
    ],
    'runtime/rand.go': [prepend('randinit', 'simStart()')],
    'runtime/vgetrandom_linux.go': disable('vgetrandomInit'),
    'runtime/time_nofake.go': [
      prepend('nanotime', 'return simNanotime()'),
      prepend('write', 'return simWrite(fd, p, n)'),
    ],
    'runtime/time.go': ['time_runtimeNow', 'time_runtimeNano'].map((name) =>
      prepend(name, 'simCountReading()'),
    ),
    'runtime/stubs2.go': [[/^func exit\(/m, 'func realExit(']],
    [`runtime/sys_linux_${arch}.s`]: [[/^TEXT runtime·exit\(/m, 'TEXT runtime·realExit(']],
    'runtime/sigqueue.go': [
      prepend('signal_recv', 'return simReceiveSignal()'),
      ...disable('signalWaitUntilIdle'),
    ],
    'runtime/signal_unix.go': [
      ...disable('sigenable', 'sigdisable', 'sigignore'),
      prepend('dieFromSignal', 'exit(128 + int32(sig))'),
      prepend('sighandler', 'if sig = simFilterSignal(sig, info, ctxt); sig == 0 { return }'),
    ],
    'runtime/cpuprof.go': [prepend('SetCPUProfileRate', 'simRefuse("CPU profiling")')],
    'runtime/trace.go': [prepend('StartTrace', 'simRefuse("execution tracing")')],
  };
}

function listLibraryEdits({ root, minor, arch }: GoToolchain): Edits {
  return {
    'sync/mutex.go': watchLocks(['Lock'], ['Unlock']),
    'sync/rwmutex.go': watchLocks(['Lock', 'RLock'], ['Unlock', 'RUnlock']),
    // The host collects the counters instead, also those of a killed process.
    'internal/coverage/cfile/hooks.go': disable('InitHook'),
    // FIPS mode gathers entropy from the jitter of the clock, and a virtual clock has none.
    ...(minor >= 26 && {
      [findEntropyFile(root)]: [
        importAs('simRandom', 'crypto/internal/sysrand'),
        prepend(
          'getEntropy',
          'var random [SeedSize]byte; simRandom.Read(random[:]); return &random',
        ),
      ],
    }),
    'syscall/syscall_linux.go': [
      prepend('Syscall', 'return simSyscall(trap, a1, a2, a3, 0, 0, 0)'),
      prepend('Syscall6', 'return simSyscall(trap, a1, a2, a3, a4, a5, a6)'),
      prepend('RawSyscall6', 'return simSyscall(trap, a1, a2, a3, a4, a5, a6)'),
    ],
    [`syscall/zsyscall_linux_${arch}.go`]: [[/rawSyscallNoError\(/g, 'simSyscallNoError(']],
    ...(arch === 'amd64' && {
      'syscall/syscall_linux_amd64.go': [[/:= gettimeofday\(/g, ':= simGettimeofday(']],
    }),
    'syscall/exec_unix.go': [prepend('forkExec', 'simRefuse("a subprocess (" + argv0 + ")")')],
    // Go would make four calls to find out that it cannot poll a regular file.
    'os/file_unix.go': [
      importSyscall,
      [/pollable := kind == kindOpenFile/, '$& && simSyscalls.SimIsPollable(fd)'],
    ],
    'os/exec/exec.go': [
      importSyscall,
      prepend('Start', 'simSyscalls.SimRefuse("a subprocess (" + c.Path + ")")'),
    ],
    'net/interface_linux.go': [
      prepend('interfaceTable', 'return simInterfaces(ifindex)'),
      prepend('interfaceAddrTable', 'return simInterfaceAddrs(ifi)'),
    ],
  };
}

const removedFiles = [
  'runtime/netpoll_epoll.go',
  'runtime/timeasm.go',
  'runtime/timestub.go',
  'runtime/time_linux_amd64.s',
];

/** By directory in guest/, the package that gets its files. */
const addedPackages = {
  host: 'internal/runtime/host',
  runtime: 'runtime',
  syscall: 'syscall',
  sync: 'sync',
  net: 'net',
};

/** A patch release of Go 1.26 moved `getEntropy` to a file of its own. */
function findEntropyFile(root: string): string {
  const directory = 'crypto/internal/fips140/drbg';
  const own = `${directory}/entropy_fips140.go`;
  return existsSync(join(root, 'src', own)) ? own : `${directory}/rand.go`;
}

/**
 * Returns the content of each file by its path in GOROOT/src, or null for one that is left out.
 * Throws unless every edit matches.
 */
export function createOverlay(toolchain: GoToolchain): Map<string, string | null> {
  const { root, version, minor } = toolchain;
  const reject = (problem: string): never => {
    throw new UsageError(
      `the simulator does not know the runtime of ${version} in ${root}: ${problem}; use an official release of Go, or --world local`,
    );
  };
  const read = (file: string): string => {
    const path = join(root, 'src', file);
    return existsSync(path) ? readFileSync(path, 'utf8') : reject(`${file} is missing`);
  };
  const overlay = new Map<string, string | null>(removedFiles.map((file) => [file, null]));
  const editsByFile = { ...listRuntimeEdits(toolchain), ...listLibraryEdits(toolchain) };
  for (const [file, edits] of Object.entries(editsByFile)) {
    let text = read(file);
    for (const [pattern, replacement] of edits) {
      if (text.search(pattern) < 0) reject(`${file} has no match for ${String(pattern)}`);
      text = text.replace(pattern, replacement);
    }
    overlay.set(file, text);
  }
  for (const [directory, target] of Object.entries(addedPackages)) {
    for (const name of readdirSync(join(guestDirectory, directory)).sort()) {
      const text = readFileSync(join(guestDirectory, directory, name), 'utf8');
      // Go 1.26 moved this package.
      overlay.set(
        join(target, name),
        minor >= 26 ? text : text.replace('runtime/syscall/linux"', 'runtime/syscall"'),
      );
    }
  }
  return overlay;
}
