// cspell:disable
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { planBundled } from '../../commands/testing/plans.ts';
import { createSourceReader } from '../../core/host/source-lines.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { observeExit } from '../testing/crashes.ts';
import { checkExcerpts } from './analyze.ts';
import { LogExcerpt } from './excerpt.ts';

const directory = createSuiteDirectory();
const plan = planBundled({ nemesis: 'none' });
let projects = 0;

/** Judges a log in a project with these files. */
async function judgeLog(log: string, files: Record<string, string> = {}, crashes: unknown[] = []) {
  const project = join(directory, String(projects++));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
  const system = { traits: createTraits(), readSourceLine: createSourceReader([project]) };
  const options = { plan, system, windows: [], crashes } as never;
  const { verdicts } = await checkExcerpts(new Map([['n1', log]]), options);
  return verdicts.flatMap(({ findings = [] }) => findings);
}

const goFrames = (...frames: readonly string[]): string =>
  frames.map((frame) => `  ${frame.replace(' ', '()\n      ')} +0x5e6\n`).join('');

const goRace = (first: string, second: string): string => `==================
WARNING: DATA RACE
Read at 0x0000006cbee8 by goroutine 19:
${first}
Previous write at 0x0000006cbee8 by main goroutine:
${second}
Goroutine 19 (running) created at:
${goFrames('main.main kv/main.go:1')}==================
`;

const useAfterFree = `=================================================================
==1687==ERROR: AddressSanitizer: heap-use-after-free on address 0x7b80e2de0010 at pc 0x5597dfc7262b bp 0x7fff398b06d0 sp 0x7fff398afe98
READ of size 2 at 0x7b80e2de0010 thread T0
    #0 0x5597dfc7262a in strlen (/app/server+0x4762a) (BuildId: ecc57847)
    #1 0x5597dfd40afc in Table::send(int, char const*) const /app/table.cc:2:80
    #2 0x7f60e3c03249 in __libc_start_call_main csu/../sysdeps/nptl/libc_start_call_main.h:58:16

0x7b80e2de0010 is located 0 bytes inside of 6-byte region [0x7b80e2de0010,0x7b80e2de0016)
freed by thread T0 here:
    #0 0x7fef2e324b4f in free ../../../../libsanitizer/asan/asan_malloc_linux.cpp:51
    #1 0x5597dfd40af3 in drop /app/table.cc:1:64

previously allocated by thread T0 here:
    #0 0x5597dfd40ae6 in main /app/table.cc:3:47

SUMMARY: AddressSanitizer: heap-use-after-free (/app/server+0x4762a) (BuildId: ecc57847) in strlen
Shadow byte legend (one shadow byte represents 8 application bytes):
==1687==ABORTING
`;

const threadRace = `==================
WARNING: ThreadSanitizer: data race (pid=1606)
  Write of size 3 at 0x5590f099b128 by thread T2 (mutexes: write M0):
    #0 memcpy <null> (server+0x8be29) (BuildId: a827724e)
a line of another thread
    #1 put /app/table.cc:1:39 (server+0xe94ce) (BuildId: a827724e)

  Previous atomic read of size 3 at 0x5590f099b128 by thread T1:
    #0 get /app/table.cc:2 (server+0x1289)

  Thread T2 (tid=1612, running) created by main thread at:
    #0 pthread_create ../../../../libsanitizer/tsan/tsan_interceptors_posix.cpp:1078 (libtsan.so.2+0x5de76)
    #1 main /app/table.cc:3 (server+0x131d)

SUMMARY: ThreadSanitizer: data race /app/table.cc:1 in put
==================
`;

const overflow =
  "table.cc:2:27: runtime error: signed integer overflow: 2 + 2147483646 cannot be represented in type 'int'\n";

describe("a detector's report", () => {
  it.each([
    [
      useAfterFree,
      'heap-use-after-free: read in Table::send at table.cc:2, free in drop at table.cc:1',
      'heap-use-after-free in Table::send `two` and drop `one`',
    ],
    [
      threadRace,
      'data race: write in put at table.cc:1, previous atomic read in get at table.cc:2',
      'data race in get `two` and put `one`',
    ],
    [
      `${overflow}SUMMARY: UndefinedBehaviorSanitizer: undefined-behavior table.cc:2:27\n`,
      'undefined behavior (signed integer overflow): at table.cc:2',
      'undefined behavior (signed integer overflow) in table.cc `two`',
    ],
    [
      goRace(
        goFrames('net/http.(*conn).serve net/http/server.go:1', 'kv/db.Get[...] kv/db/server.go:1'),
        goFrames(
          'x.org/wal.(*Log).read x.org/wal@v1.0.0/server.go:1',
          'main.put.func2 kv/server.go:1',
        ),
      ),
      'data race: read in db.Get at db/server.go:1, previous write in main.put.func2 at server.go:1 (within wal.(*Log).read at x.org/wal@v1.0.0/server.go:1)',
      'data race in db.Get `get` and main.put `put` at wal.(*Log).read',
    ],
  ])('is one violation with the lines of its accesses (%#)', async (log, summary, cause) => {
    const files = { 'table.cc': 'one\n  two\nthree', 'server.go': 'put', 'db/server.go': 'get' };
    expect(await judgeLog(log, files)).toMatchObject([
      { status: 'violation', summary: `n1 reported ${summary}`, signature: cause },
    ]);
  });

  it('is the same bug after an edit and in the other order, but not on another line', async () => {
    const identify = async (source: string, ...lines: readonly number[]) => {
      const [first = '', second = ''] = lines.map((line) =>
        goFrames(`main.serve kv/main.go:${line}`),
      );
      return (await judgeLog(goRace(first, second), { 'main.go': source }))[0]!.signature;
    };
    const known = await identify('n++\nuse(n)\nbytes++', 1, 2);
    expect(await identify('// New.\nn++\nuse(n)', 3, 2)).toBe(known);
    expect(await identify('n++\nuse(n)\nbytes++', 3, 2)).not.toBe(known);
  });

  it('quotes no file outside the project', async () => {
    const path = join(directory, 'secret.go');
    writeFileSync(path, 'secret');
    const frames = [path, '../secret.go'].map((each) => goFrames(`main.serve ${each}:1`));
    const [finding] = await judgeLog(goRace(frames[0]!, frames[1]!), { 'main.go': '' });
    expect(finding!.signature).toBe('data race in main.serve secret.go:1');
  });

  it('hides no failure that another thread logs within it', async () => {
    const log = threadRace.replace('a line of another thread', 'PANIC: lost the log');
    expect(await judgeLog(log)).toHaveLength(2);
  });

  it.each([1, 500])('with %i calls is kept from the beginning of a long log', async (calls) => {
    const deep = goFrames('main.get kv/main.go:1').repeat(calls);
    const excerpt = new LogExcerpt({ plan, system: { traits: createTraits() } }, 50_000);
    const log = goRace(deep, goFrames('main.put kv/main.go:2')) + 'serving\n'.repeat(20_000);
    for (const line of `${'serving\n'.repeat(11_000)}${log}`.split('\n')) excerpt.add(`${line}\n`);
    const text = excerpt.finish();
    expect(text.length).toBeLessThan(100_000);
    expect(await judgeLog(text)).toMatchObject([
      { signature: 'data race in main.get main.go:1 and main.put main.go:2' },
    ]);
  });

  it('is one finding with the crash that it has caused', async () => {
    const crash = { ...observeExit({ log: useAfterFree }), judgment: { status: 'violation' } };
    expect(crash.seen.manner).toBe('defect');
    expect(await judgeLog(useAfterFree, {}, [crash])).toEqual([]);
  });

  it('that a process has survived does not take the place of its last words', () => {
    const words = 'cannot sync: Input/output error';
    const log = `${words}\n${threadRace}ThreadSanitizer: reported 1 warnings\n`;
    expect(observeExit({ log, code: 66 })).toMatchObject({
      lastMessage: words,
      seen: { manner: 'exit', namesDiskError: true },
    });
  });

  it.each([
    [threadRace, 66, true],
    [overflow, 1, true],
    [threadRace, 139, false],
    [overflow, 2, false],
    [`${threadRace}ThreadSanitizer: reported 1 warnings\n`, 66, false],
  ])('explains an exit only if the detector has halted the process (%#)', (log, code, isCause) => {
    expect(observeExit({ log, code }).detected !== undefined).toBe(isCause);
  });
});
