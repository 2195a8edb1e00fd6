// @module-tag gate
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { procPath } from '../../../core/host/platform.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { type StackFrame, type ThreadStack, groupStacks } from '../../../core/simulation/stacks.ts';
import { isInstalled } from '../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { defaultEnvironment } from '../environment.ts';
import { isArm64 } from '../linux/abi.ts';
import type { Guest, Program } from '../linux/guest.ts';
import { runAlone } from '../linux/run-alone.ts';
import { sequences } from '../linux/testing/call-scripts.ts';
import { compareWithLinux } from '../linux/testing/compare-with-linux.ts';
import { compileGuest, listSources } from './build.ts';
import { createNativeGuest } from './guest.ts';
import { processors } from './processors.ts';
import { ProgramFiles, listChangedFiles } from './program-files.ts';
import { whyMachineUnsupported } from './support.ts';

const cwd = createSuiteDirectory();
const programs = ['calls', 'spins', 'unusual'];
const idioms = join(import.meta.dirname, '../linux/testing/idioms');
const idiomFiles = readdirSync(idioms).map((name) => join(idioms, name));
const getSource = (name: string): string => join(import.meta.dirname, `testing/${name}.c`);
const goroutines = { stallingLocks: 1, maxStallMs: 1 };
/** An emulated processor gets fewer, because it is 30 times slower. */
const sequenceCount = process.env.DTEST_EMULATED === undefined ? 60 : 6;
/** What `unusual entropy` prints about the processor, one of its features, and the signal of `__builtin_trap`. */
const expected = isArm64
  ? {
      processor: 'model f0000, 1000000000 Hz, capabilities 1fb, signed 1234',
      feature: 'asimd',
      trap: 5,
    }
  : { processor: 'core 0, rdrand 0', feature: 'sse2', trap: 4 };

/** Even seeds have a random schedule, with stalls. */
function simulate(command: readonly string[], seed = 1) {
  const guest = createNativeGuest({ stalls: { ...goroutines, sites: rngOf(seed) } });
  const conditions = { ...defaultEnvironment, ...(seed % 2 === 0 && { goroutines }) };
  const { code, log } = runAlone(guest, seed, { cwd, command: () => command }, conditions);
  return { code, log, output: log.replaceAll(/^[\d.]+ \| (?:\[dtest\].*\n)?/gm, '').trimEnd() };
}

async function expectSameAsLinux(program: string, ...args: readonly string[]): Promise<void> {
  const { stdout } = await execa(program, args, { cwd });
  expect(stdout).not.toBe('');
  for (const seed of [1, 2])
    expect(simulate([program, ...args], seed)).toMatchObject({ code: 0, output: stdout });
}

function expectRepeatable(...command: readonly string[]): string {
  const first = simulate(command, 2);
  expect(first).toMatchObject({ code: 0, log: simulate(command, 2).log });
  expect(simulate(command, 4).output).not.toBe(first.output);
  return first.output;
}

/** Acts on a program after a second, and returns its log. */
function actOnProgram(args: readonly string[], act: (program: Program) => void): string {
  const guest = createNativeGuest();
  const start: Guest['start'] = (options) => {
    const program = guest.start(options);
    options.time.after(1e9, () => act(program));
    return program;
  };
  const command = (): string[] => ['stdbuf', '-oL', join(cwd, 'unusual'), ...args];
  return runAlone({ ...guest, start }, 1, { cwd: import.meta.dirname, command }).log;
}

/** Acts while one thread sleeps with a lock and another waits for it. */
function interruptWait(act: (program: Program) => void): string {
  return actOnProgram(['wait'], act);
}

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))('the native guest', () => {
  beforeAll(async () => {
    const flags = ['-std=gnu2x', '-D_GNU_SOURCE', '-g', '-pthread', '-Wall', '-Wextra', '-Werror'];
    for (const name of programs)
      await execa('cc', [...flags, getSource(name), '-o', name], { cwd });
    const idiomSources = idiomFiles.filter((path) => path.endsWith('.c'));
    await execa('cc', [...flags, ...idiomSources, '-o', 'idioms'], { cwd });
    await execa('cc', [...flags, '-static', '-s', getSource('unusual'), '-o', 'static'], { cwd });
  });

  it.each(Object.keys(sequences) as (keyof typeof sequences)[])(
    'gives random system calls the results of Linux: %s',
    (kind) => {
      const first = 100 * Number(process.env.DTEST_PROPERTY_SEED ?? 0);
      const seeds = Array.from({ length: sequenceCount }, (_, index) => first + index);
      const executable = join(cwd, 'calls');
      const interpreter = { executable, guest: createNativeGuest({ executable }), canPoll: true };
      expect(compareWithLinux(interpreter, kind, seeds)[0]).toBeUndefined();
    },
  );

  it.each(
    idiomFiles.flatMap((path) => readFileSync(path, 'utf8').match(/(?<=^IDIOM\()\w+/gm) ?? []),
  )('behaves as Linux does: %s', (name) => expectSameAsLinux('./idioms', name));

  it.each([
    'seq 50000 | sort -rn | head -2; echo ${PIPESTATUS[@]}',
    'stat -c %d / /dev/shm | uniq | wc -l',
    'timeout 0.05 sleep 100; echo $?',
    'mkfifo queue; echo sent > queue & cat queue; wait; rm queue',
    'cat <(echo one) - <<< two; trap "echo caught" USR1; kill -USR1 $$',
    "printf '#!/usr/bin/env sh\\necho $0 $1' > script; chmod +x script; ./script a; rm script",
    'ln -s /bin/true alias; LD_SHOW_AUXV=1 ./alias | grep alias; rm alias', // cspell:ignore AUXV
    'cp /bin/echo copy; ./copy copied; rm copy',
  ])('runs the script %s', (script) => expectSameAsLinux('bash', '-c', script));

  it.each(['./unusual', './static'])('takes all entropy of %s from the seed', (program) => {
    expect(expectRepeatable(program, 'entropy')).toContain(expected.processor);
  });

  it('repeats Node.js', () => {
    const script =
      'crypto.randomBytes(8, (_, bytes) => setTimeout(() => console.log(bytes, Math.random(), Date.now()), 60000))';
    expect(expectRepeatable(process.execPath, '-e', script)).toContain('<Buffer');
  });

  it.skipIf(!existsSync('/usr/bin/python3'))('repeats Python', () => {
    const script =
      'import random, threading; threading.Timer(60, print, [random.random(), hash("a"), object()]).start()';
    expect(expectRepeatable('/usr/bin/python3', '-c', script)).toContain('<object');
  });

  it('lets another thread run between two critical sections', () => {
    expect(simulate(['./unusual', 'race'], 1).output).toBe('40');
    const counts = Array.from({ length: 20 }, (_, index) =>
      Number(simulate(['./unusual', 'race'], 2 * index).output),
    );
    expect(Math.min(...counts)).toBeLessThan(40);
  });

  it('takes little virtual time for a backoff of pause instructions', () => {
    expect(simulate(['./unusual', 'backoff']).output).toMatch(/^\d$/);
  });

  it.each(['load', 'call', 'exchange', 'rotate', 'thread-local', 'signal', 'process', 'count'])(
    'preempts a spinning thread, or lets it finish, whenever the real timer fires: %s',
    (loop) => {
      for (const seed of [1, 2]) {
        const { code, log } = simulate(['./spins', loop], seed);
        expect(log).toContain('round 5');
        expect(code).toBe(0);
        expect(simulate(['./spins', loop], seed).log).toBe(log);
      }
    },
  );

  it('lets a program store to shared memory without a request for each page', () => {
    const counts: (number | undefined)[] = [];
    for (const pages of ['1', '500'])
      actOnProgram(['share', pages], (program) => void counts.push(program.countRequests?.()));
    expect(counts[0]).toBeGreaterThan(0);
    expect(counts).toEqual([counts[0], counts[0]]);
  });

  it('lacks MADV_FREE only on arm64, where Redis would test it in /proc', () => {
    expect(simulate(['./unusual', 'free']).output).toBe(isArm64 ? 'Invalid argument' : 'freed');
  });

  it('fails io_uring as a kernel without it does, and the program continues', () => {
    expect(simulate(['./unusual', 'ring'])).toMatchObject({
      code: 0,
      output: 'Function not implemented',
    });
  });

  it.skipIf(!existsSync('/usr/include/libaio.h'))(
    'has direct requests of libaio in flight after their submission, and in any order',
    async () => {
      await execa('cc', ['-D_GNU_SOURCE', getSource('libaio'), '-laio', '-o', 'libaio'], { cwd });
      const outputs = Array.from({ length: 12 }, (_, seed) => simulate(['./libaio'], seed).output);
      expect(new Set(outputs)).toEqual(new Set(['0 changed', '1 changed']));
    },
  );

  it('shows the real files, and keeps changes private', () => {
    mkdirSync(join(cwd, 'real'));
    for (const name of ['a', 'b']) writeFileSync(join(cwd, 'real', name), `${name}\n`);
    const script = `cd real; echo more >> a; mv b c; cat ${cwd}/real/*; ls`;
    expect(simulate(['sh', '-c', script]).output).toBe('a\nmore\nb\na\nc');
    expect(readFileSync(join(cwd, 'real/a'), 'utf8')).toBe('a\n');
    expect(existsSync(join(cwd, 'real/c'))).toBe(false);
  });

  it('records the files of a program, and notices their changes', () => {
    const programFiles = new ProgramFiles(cwd);
    writeFileSync(join(cwd, 'start.sh'), './unusual race');
    runAlone(createNativeGuest({ programFiles }), 1, { cwd, command: () => ['sh', 'start.sh'] });
    const facts = programFiles.toFacts();
    expect(JSON.stringify(facts)).toMatch(/"unusual":"[\da-f]{64}"/);
    expect(facts.processorFeatures).toContain(expected.feature);
    expect(JSON.stringify(facts)).toContain('libc.so');
    expect(listChangedFiles(facts, cwd)).toEqual([]);
    writeFileSync(join(cwd, 'start.sh'), '');
    expect(listChangedFiles(facts, cwd)).toEqual(['start.sh']);
  });

  it.each([
    [['./unusual', 'queue'], /the system call msgget, which .*unusual on n1 needs/],
    [['./unusual', 'spin'], /a thread that spins .*spin_forever at .*unusual\+0x/],
    [['./missing'], /to name an executable file, got ".\/missing"/],
  ])('refuses %s by name', (command, message) => {
    expect(() => simulate(command)).toThrow(message);
  });

  it('names the gap that a child process has met', () => {
    const { log } = simulate(['sh', '-c', './unusual watch; true']);
    expect(log).toContain('the simulator lacks the system call inotify_init');
  });

  it('says where a program has crashed', () => {
    const { code, log } = simulate(['./unusual', 'crash']);
    expect(code).toBe(128 + expected.trap);
    expect(log).toContain(`signal ${expected.trap} in main`);
  });

  describe.skipIf(!isInstalled('gdb'))('with GDB', () => {
    it('says where each thread waits, without changing the run', () => {
      let descriptions: string[] = [];
      const log = interruptWait((program) => {
        descriptions = groupStacks(program.dumpStacks?.() ?? []).map((each) => each.description);
      });
      expect(descriptions).toEqual([
        expect.stringMatching(
          /^testing.unusual.c:\d+ \(wait_with_lock\) waits in clock_nanosleep, called from .*main/,
        ),
        expect.stringMatching(/^testing.unusual.c:\d+ \(increment_in_two_steps\) waits in a lock$/),
      ]);
      expect(log).toBe(interruptWait(() => undefined));
    });

    it.each(['exec "$0" null', '"$0" null handled; exit $?'])(
      'has the stack of the thread that crashed, from the place of the fault: %s',
      (script) => {
        const guest = createNativeGuest();
        let frames: readonly StackFrame[] = [];
        const start: Guest['start'] = (options) =>
          guest.start({
            ...options,
            onExit(code, stack = []) {
              frames = stack;
              options.onExit(code);
            },
          });
        const command = (): string[] => ['sh', '-c', script, join(cwd, 'unusual')];
        runAlone({ ...guest, start }, 1, { cwd: import.meta.dirname, command });
        const own = frames.filter(({ origin }) => origin !== 'runtime');
        expect(own.map(({ name }) => name)).toEqual(['measure_name', 'crash_in_library']);
        expect(own[0]?.location).toMatch(/^testing.unusual.c:\d+$/);
      },
    );

    it('shows no frame of an interpreter that waits', () => {
      const guest = createNativeGuest();
      let stacks: readonly ThreadStack[] = [];
      const start: Guest['start'] = (options) => {
        const program = guest.start(options);
        options.time.after(1e9, () => void (stacks = program.dumpStacks?.() ?? []));
        return program;
      };
      runAlone({ ...guest, start }, 1, { cwd, command: () => ['perl', '-e', 'sleep 2'] });
      expect(stacks).toMatchObject([{ frames: [] }]);
    });

    it('lists threads, breaks, steps and stops at a crash, without changing the run', async () => {
      const commands = [
        'threads',
        'break print_cycles',
        'continue',
        'next',
        'print length',
        'next',
        'continue',
      ];
      let session: Promise<unknown> | undefined;
      const log = interruptWait((program) => {
        const { pid, command = [] } = program.prepareDebugger?.() ?? {};
        // Nothing reads a pipe while the simulation waits for GDB.
        session = execa({ cwd })('sh', [
          '-c',
          'gdb "$@" > gdb.log 2>&1',
          'sh',
          ...command.slice(1),
          '--nx',
          '--batch',
          ...commands.flatMap((each) => ['-ex', each]),
        ]);
        // The simulation must not continue before GDB has attached.
        const wait = `while grep -q 'TracerPid:.0' ${procPath(`${pid}/status`)}; do sleep 0.05; done`;
        execaSync('sh', ['-c', wait], { timeout: 60_000 });
      });
      await session;
      expect(readFileSync(join(cwd, 'gdb.log'), 'utf8')).toMatch(
        /Thread \d+:.*increment_in_two_steps.*Breakpoint 2, .*const int length.*\$1 = 8.*ended by a signal.*wait_with_lock/s,
      );
      expect(log).toBe(interruptWait(() => undefined));
    });
  });

  it('compiles without warnings', () => {
    expect(() => compileGuest(join(cwd, 'guest'), { flags: ['-Werror'] })).not.toThrow();
  });

  it.skipIf(!isInstalled('clang-format') || !isInstalled('clang-tidy'))(
    'passes clang-format and clang-tidy',
    async () => {
      const sources = [
        ...new Set(Object.values(processors).flatMap((each) => listSources(/\.[ch]$/, each))),
        join(import.meta.dirname, 'testing/instructions.h'),
        ...[...programs, 'libaio'].map(getSource),
        ...idiomFiles,
      ];
      expect((await execa('clang-format', ['--dry-run', ...sources])).stderr).toBe('');
      expect((await execa('clang-tidy', ['--quiet', ...listSources(/\.c$/)])).stdout).toBe('');
    },
  );
});
