// cspell:ignore SEGV ABRT
import { expect, it } from 'vitest';
import { observeExit } from '../testing/crashes.ts';

const go = (message: string) => `${message}\n\ngoroutine 7 [running]:\nmain.save()\n\tmain.go:9`;
const node = (message: string) =>
  `a.js:1\nsave()\n^\n\n${message}\n    at a.js:1\n\nNode.js v24.1.0`;
const java = (message: string) =>
  `Exception in thread "main" ${message}\n\tat Log.save(Log.java:9)`;
const rust = (message: string) => `thread 'main' panicked at src/log.rs:9:5:\n${message}`;
const python = (message: string) =>
  `Traceback (most recent call last):\n  File "a.py", line 9, in <module>\n${message}`;
const cpp = (type: string) => `terminate called after throwing an instance of '${type}'`;

it.each([
  ['defect', go('panic: runtime error: slice bounds out of range [:9] with capacity 4')],
  ['defect', go('panic: sync wal: input/output error\n\tpanic: close of closed channel')],
  ['defect', go('fatal error: concurrent map writes')],
  ['abort', go('fatal error: runtime: out of memory')],
  ['abort', go('panic: write wal: no space left on device')],
  ['defect', node("TypeError: Cannot read properties of undefined (reading 'fd')")],
  ['abort', node('TypeError: fetch failed')],
  ['abort', node('Error: ENOSPC: no space left on device, write')],
  ['defect', java('java.lang.ArrayIndexOutOfBoundsException: 4')],
  ['defect', `${java('java.lang.RuntimeException')}\nCaused by: java.lang.NullPointerException`],
  ['abort', java('java.io.UncheckedIOException: Sync failed')],
  ['defect', rust('called `Option::unwrap()` on a `None` value')],
  ['abort', rust('called `Result::unwrap()` on an `Err` value: Os { code: 5 }')],
  ['defect', python("AttributeError: 'NoneType' object has no attribute 'close'")],
  ['abort', python('OSError: [Errno 28] No space left on device')],
  ['defect', cpp('std::out_of_range')],
  ['abort', cpp('std::system_error')],
  ['exit', 'fatal error: cannot save the log'],
])('a process ends with a %s after: %s', (manner, log) => {
  expect(observeExit({ log }).seen.manner).toBe(manner);
});

it.each([
  ['defect', { code: null, signal: 'SIGSEGV' }],
  ['defect', { code: 128 + 8 }],
  ['defect', { code: 128 + 6, log: 'free(): invalid pointer' }],
  ['abort', { code: 128 + 6, log: "save: Assertion `written == length' failed." }],
  ['exit', { code: null, signal: 'SIGKILL' }],
])('a process ends with a %s at %j', (manner, exit) => {
  expect(observeExit(exit).seen.manner).toBe(manner);
});

it('an exit does not cover a report that merely precedes it', () => {
  const thread = 'Exception in thread "pool-1" java.lang.NullPointerException\n\tat A.b(A.java:1)';
  expect(observeExit({ log: `${thread}\nshutting down` }).report).toEqual(['shutting down']);
  expect(observeExit({ log: 'WARNING: DATA RACE' }).report).toEqual([]);
});

it('a panic with a long message is still the cause of its exit', () => {
  const log = go(`panic: save failed${'\n\twraps: another error'.repeat(60)}`);
  const crash = observeExit({ log });
  expect(crash.cause).toBe('panic: save failed');
  expect(crash.log).toContain('main.save()');
});

it('a panic covers the line with which a logger announced it', () => {
  const announcement = '{"level":"panic","msg":"lost the lease"}';
  const { report } = observeExit({ log: `${announcement}\n${go('panic: lost the lease')}` });
  expect(report).toContain(announcement);
});
