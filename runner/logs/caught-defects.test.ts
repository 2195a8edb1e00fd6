import { expect, it } from 'vitest';
import { planBundled } from '../../commands/testing/plans.ts';
import { checkExcerpts } from './analyze.ts';
import { createTraits } from '../../core/system/defaults.ts';

async function judgeLog(log: string, expectedExits: string[] = [], wentDown: string[] = []) {
  const plan = { ...planBundled({ nemesis: 'none' }), expectedExits };
  const options = {
    plan,
    system: { traits: createTraits() },
    windows: [],
    crashes: [],
    wentDown,
  } as never;
  const { verdicts } = await checkExcerpts(new Map([['n1', `started\n${log}\nserving`]]), options);
  return verdicts.flatMap(({ findings = [] }) => findings.map(({ status }) => status));
}

const typeError = "TypeError: Cannot read properties of undefined (reading 'id')";
const traceback = 'Traceback (most recent call last):\n  File "a.py", line 9, in save\n    put()\n';

it.each([
  `${typeError}\n    at save (/app/server.js:9:3)`,
  `10:00:01 request failed: ${typeError}`,
  JSON.stringify({ level: 50, err: { stack: `${typeError}\n    at save` } }),
  `ERROR:root:cannot save\n${traceback}KeyError: 'wal'`,
  'WARN [worker-1] cannot save\njava.lang.NullPointerException: log\n\tat Log.save(Log.java:9)',
  'handler failed: called `Option::unwrap()` on a `None` value',
  'recovered: runtime error: index out of range [7] with length 7',
])('a caught programming error is a doubt: %s', async (log) => {
  expect(await judgeLog(log)).toEqual(['doubt']);
});

it.each([
  'cannot reach n2: TypeError: fetch failed',
  'Error: connect ECONNREFUSED 127.0.0.1:80',
  'java.net.SocketException: Connection reset',
  `${traceback}KeyError: 'wal'\n\nDuring handling of the above exception, another exception occurred:\n\n${traceback}OSError: [Errno 32] Broken pipe`,
])('an error of the environment is none: %s', async (log) => {
  expect(await judgeLog(log)).toEqual([]);
});

it.each([
  'handlers installed for SIGSEGV',
  'worker 7 ended by SIGABRT',
  'Segmentation fault (core dumped)',
])('the name of a crash is a doubt while its node stays up: %s', async (log) => {
  expect(await judgeLog(log)).toEqual(['doubt']);
  expect(await judgeLog(log, [], ['n1'])).toEqual(['violation']);
});

it("a sanitizer's error is a violation even without a stack", async () => {
  expect(await judgeLog('==7==ERROR: AddressSanitizer: stack-overflow')).toEqual(['violation']);
});

it('a time of day before a runtime error is not the place of undefined behavior', async () => {
  expect(await judgeLog('2027/01/05 08:36:10: runtime error: index out of range')).toEqual([
    'doubt',
  ]);
});

it('`expectedExits` accepts one', async () => {
  expect(await judgeLog(typeError, ['Cannot read properties'])).toEqual([]);
});

it('a panic that a Rust program survives is quoted with its message', async () => {
  const log = "thread 'worker' (9) panicked at src/db.rs:2:3:\nnot implemented\nserving";
  const options = {
    plan: planBundled({ nemesis: 'none' }),
    system: { traits: createTraits() },
    windows: [],
    crashes: [],
  };
  const { verdicts } = await checkExcerpts(new Map([['n1', log]]), options as never);
  const summaries = verdicts.flatMap((each) => [each, ...(each.findings ?? [])]);
  expect(summaries.map(({ summary }) => summary)).toEqual(
    Array(2).fill(expect.stringContaining('src/db.rs:2:3: not implemented')),
  );
});
