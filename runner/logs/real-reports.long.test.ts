// cspell:ignore ASAN
// Reads what the installed compilers' programs really print. They are built in a directory whose name has
// a space, and each release of a compiler may word its reports differently.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { planBundled } from '../../commands/testing/plans.ts';
import { isLinux } from '../../core/host/platform.ts';
import { createSourceReader } from '../../core/host/source-lines.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { observeExit } from '../testing/crashes.ts';
import { type ObservedCrash, checkCrashes } from '../verdict/crashes.ts';
import { checkExcerpts } from './analyze.ts';

const cwd = join(createSuiteDirectory(), 'my store');

beforeAll(() => cpSync(join(import.meta.dirname, 'testing'), cwd, { recursive: true }));

/** Runs a program that a test has built. Every sanitizer gets the same options. */
async function runProgram(
  command: string,
  options = '',
): Promise<ObservedCrash & { output: string }> {
  const [name = '', ...args] = command.split(' ');
  const env = { ASAN_OPTIONS: options, TSAN_OPTIONS: options, RUST_BACKTRACE: '0' };
  const { stderr, exitCode, signal } = await execa(join(cwd, name), args, { env, reject: false });
  const crash = observeExit({ log: stderr, code: exitCode ?? null, signal: signal ?? null });
  return { ...crash, output: stderr };
}

/** Judges the log of a node that has stayed up. */
async function judgeLog(log: string): Promise<JudgedObservation[]> {
  const system = { traits: createTraits(), readSourceLine: createSourceReader([cwd]) };
  const options = { plan: planBundled({ nemesis: 'none' }), system, windows: [], crashes: [] };
  const { verdicts } = await checkExcerpts(new Map([['n1', log]]), options as never);
  return verdicts.flatMap(({ findings = [] }) => findings);
}

describe.skipIf(!isLinux() || !isInstalled('cc'))('a sanitizer', { tags: 'gate' }, () => {
  beforeAll(async () => {
    for (const name of ['undefined', 'thread', 'address', 'leak'])
      await execa('cc', ['-g', `-fsanitize=${name}`, join(cwd, 'defects.c'), '-o', name], { cwd });
  });

  it.each([
    [
      'undefined overflow',
      'undefined behavior (signed integer overflow) in defects.c `total += argc;`',
    ],
    ['thread race', 'data race in count `total++;`'],
    ['address stale', 'heap-use-after-free in main `free(cache);` and main `total = *cache;`'],
    ['leak leak', 'detected memory leaks in main `cache = malloc(7);`'],
  ])('names the lines of its report: %s', async (command, signature) => {
    const { output } = await runProgram(command);
    expect(await judgeLog(output), output).toMatchObject([{ status: 'violation', signature }]);
  });

  it.each([
    ['leak leak', '', 'detected memory leaks'],
    ['address leak', 'exitcode=9', 'detected memory leaks'],
    ['address stale', 'exitcode=9', 'heap-use-after-free'],
    ['thread race', 'exitcode=9:halt_on_error=1', 'data race'],
    ['thread race', 'exitcode=9', undefined],
  ])(
    'explains an exit only if it has halted the process: %s %s',
    async (command, options, kind) => {
      const { code, detected } = await runProgram(command, options);
      expect([code === 0, detected?.kind]).toEqual([false, kind]);
    },
  );

  it('that only prints notes has found nothing', async () => {
    const { output } = await runProgram('address huge', 'allocator_may_return_null=1:verbosity=1');
    expect(output).toContain('AddressSanitizer failed to allocate');
    expect(await judgeLog(output)).toEqual([]);
  });
});

describe.skipIf(!isInstalled('go'))('a nil dereference of Go', { tags: 'gate' }, () => {
  beforeAll(async () => {
    writeFileSync(join(cwd, 'go.mod'), 'module store\n\ngo 1.27\n');
    await execa('go', ['build', '-o', 'go-panics'], { cwd, env: { CGO_ENABLED: '0' } });
  });

  it.each(['none', 'repeat', 'wrap', 'nest'])(
    'is a defect of its own function, whatever panics again: %s',
    async (handling) => {
      for (const name of ['updateIndex', 'chargeQuota']) {
        const crash = await runProgram(`go-panics ${name} ${handling}`);
        const verdict = checkCrashes([{ ...crash, judgment: { status: 'violation' } }]);
        expect(crash.output).toContain('{route: put}');
        expect(crash.seen.manner).toBe('defect');
        expect(verdict?.findings?.[0]?.signature).toContain(`a node crashed in main.${name}`);
      }
    },
  );
});

describe.skipIf(!isInstalled('rustc'))('a panic of Rust', () => {
  beforeAll(async () => {
    await execa('rustc', [join(cwd, 'panics.rs'), '-o', 'rust-panics'], { cwd });
  });

  it.each(['boundary', 'copy', 'remove', 'split', 'duration', 'null'])(
    'is a defect if its library has raised it: %s',
    async (name) => {
      const { seen, output } = await runProgram(`rust-panics ${name}`);
      expect(seen.manner, output).toBe('defect');
    },
  );

  it.each(['unwrap', 'mapped-unwrap', 'own'])('is deliberate otherwise: %s', async (name) => {
    const { seen, output } = await runProgram(`rust-panics ${name}`);
    expect(seen.manner, output).toBe('abort');
  });
});
