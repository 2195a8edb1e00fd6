// cspell:ignore SEGV ABRT
import { expect, it } from 'vitest';
import type { NodeExit } from '../../core/cluster/incarnation.ts';
import type { StackFrame } from '../../core/simulation/stacks.ts';
import { judge } from '../findings/judge.ts';
import { observeExit } from '../testing/crashes.ts';
import { checkCrashes } from '../verdict/crashes.ts';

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

const traceback = (name: string, source: string, message: string) =>
  `Traceback (most recent call last):\n  File "a.py", line 9, in ${name}\n    ${source}\n${message}`;
const failedSync = traceback('<module>', 'os.fsync(fd)', 'OSError: [Errno 5] Input/output error');
const missingKey = traceback('<module>', 'files[name]', "KeyError: 'wal'");
const during = '\n\nDuring handling of the above exception, another exception occurred:\n\n';
const because = '\n\nThe above exception was the direct cause of the following exception:\n\n';
const stopping = traceback('<module>', 'raise Stop()', 'Stop');
const group = (message: string) => `  + Exception Group Traceback (most recent call last):
  |   File "a.py", line 9, in <module>
  | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)
  +-+---------------- 1 ----------------
    | ${message}
    +------------------------------------`;
const deepJava = `${java('app.Stop')}${'\n\tat Log.save(Log.java:9)'.repeat(50)}`;
const aborted = 128 + 6;

it.each<[status: string, what: string, log: string, code?: number]>([
  ['excused', 'a silent exit', ''],
  ['excused', 'a wrapped error of Go', go('panic: sync: sync wal: input/output error')],
  ['violation', 'a misused WaitGroup', go('panic: sync: negative WaitGroup counter')],
  ['doubt', 'an unknown panic', go('panic: strings: negative Repeat count')],
  ['doubt', 'a panic during a panic', go('panic: input/output error\n\tpanic: bad state')],
  [
    'excused',
    'an announced panic',
    `{"msg":"cannot save","error":"EIO"}\n${go('panic: cannot save')}`,
  ],
  ['excused', 'a cause in Node.js', node('Error: stop\n  [cause]: Error: EIO: i/o error, fsync')],
  [
    'violation',
    'a defect as a cause',
    node('Error: EIO\n  [cause]: TypeError: f is not a function'),
  ],
  ['doubt', 'a lack of memory', node('RangeError: Array buffer allocation failed')],
  [
    'excused',
    'a distant cause',
    `${deepJava}\nCaused by: java.io.IOException: No space left on device`,
  ],
  ['violation', 'a distant defect', `${deepJava}\nCaused by: java.lang.NullPointerException`],
  ['doubt', 'an error in a frame', `${java('app.Stop')}\n\tat Errors.EIO(Errors.java:5)`],
  ['doubt', 'an unknown panic of Rust', rust('chunk size must be non-zero')],
  ['excused', 'a poisoned lock', `${rust('Input/output error')}\n${rust('PoisonError { .. }')}`],
  ['excused', 'an error after a handled one', missingKey + during + failedSync],
  ['excused', 'a cause in Python', failedSync + because + stopping],
  ['excused', 'a raise in the handler', failedSync + during + stopping],
  [
    'doubt',
    'a failure of the handler',
    failedSync + during + traceback('<module>', 'int(x)', 'ValueError'),
  ],
  ['violation', 'a defect in the handler', failedSync + during + missingKey],
  ['violation', 'a wrapped defect', missingKey + because + stopping],
  ['violation', 'a defect in a group', group("KeyError: 'wal'")],
  ['excused', 'an error in a group', group('OSError: [Errno 28] No space left on device')],
  ['excused', 'an error of Erlang', 'Kernel pid terminated (kv) ({{badmatch,{error,enospc}},[]})'],
  ['violation', 'a defect of Erlang', 'Kernel pid terminated (kv) ({badarith,[]})'],
  ['excused', 'an abort with a number', 'fdatasync() returned 5\nstack:\nsave()', aborted],
  ['excused', 'a labeled abort', 'runtime error: fsync: Input/output error', aborted],
  ['doubt', 'an assertion after the error', "write: ENOSPC\nkv: Assertion `ok' failed.", aborted],
  ['doubt', 'an assertion and an exit', 'assertion failed: index < count'],
  [
    'doubt',
    'an abort long after the error',
    '1.000000 | EIO\n3.000000 | [dtest] signal 6',
    aborted,
  ],
  ['excused', 'a trap after the error', 'fsync: Input/output error', 128 + 4],
  ['violation', 'a silent illegal instruction', '', 128 + 4],
  ['violation', 'a segmentation fault after the error', 'fsync: Input/output error', 128 + 11],
])('after a failed call, the status is %s for %s', (...[status, , log, code = 1]) => {
  const { seen } = observeExit({ code, log, failedCall: 'fsync of /data/wal failed with EIO' });
  expect(judge(seen).status).toBe(status);
});

const handled = 'cannot append: No space left on device';

it.each<
  [status: string, what: string, NodeExit['workAfterFailedCall'], log: string, code?: number]
>([
  ['excused', 'a silent exit after a rollback', 'cleanup', ''],
  ['doubt', 'a silent exit after further requests', 'service', ''],
  ['excused', 'a late exit that names the error', 'service', `serving\n${handled}`],
  ['excused', 'a late exit with indented causes', 'service', `Caused by:\n    ${handled}`],
  ['excused', 'a late shutdown', 'service', `[ERROR] ${handled}\n[INFO] closing\n[INFO] closed`],
  ['doubt', 'a late exit for another reason', 'service', `${handled}\nthe index is too long`],
  ['doubt', 'an exit before a notice', 'service', `[ERROR] bad index\n[INFO] ${handled}`],
  ['doubt', 'an abort after a rollback', 'cleanup', `${handled}\nthe index is too long`, aborted],
  ['doubt', 'a fatal check at once', undefined, `[WARN] ${handled}\n[FATAL] bad index`, aborted],
  ['excused', 'a second level', 'service', `[ERROR] [FATAL] ${handled}\nRegisters:`, aborted],
  ['excused', 'a late fatal error', 'service', `[FATAL] ${handled}\nRegisters:\nrip 4`, aborted],
])('the status is %s for %s', (...[status, , workAfterFailedCall, log, code = 1]) => {
  const failedCall = 'write to /data/wal failed with ENOSPC';
  expect(judge(observeExit({ code, log, failedCall, workAfterFailedCall }).seen).status).toBe(
    status,
  );
});

it.each([
  ['an indented error', ['  10:00:01 [ERROR] no identity', '  10:00:01 [INFO] exit code 1']],
  ['the first of its errors', ['[ERROR] no identity', '[Note] closing', '[ERROR] Aborting']],
  ['an error before a report', ['[ERROR] no identity', 'Limits:', 'Kernel version: 6.1']],
  ['a fatal error', ['[ERROR] lost a peer', '[FATAL] no identity', '[ERROR] cannot close']],
  ['an error that is new', ['[ERROR] lost n2', '[ERROR] lost n3', '[ERROR] no identity', 'bye']],
  ['a last error without a level', ['[ERROR] lost a peer', 'panic in main: no identity']],
  ['its last line, if the error is old', ['1.000000 | [ERROR] lost n2', '2.000000 | no identity']],
])('a crash is named after %s', (_, lines) => {
  expect(observeExit({ log: lines.join('\n') }).lastMessage).toMatch(/no identity$/);
});

it.each<[cause: string, code: number, log: string, names: string[]]>([
  [
    'a segmentation fault in flush',
    128 + 11,
    'serving',
    ['runtime strlen', 'own flush', 'own main'],
  ],
  ['a segmentation fault in flush', 128 + 11, '', ['own flush.part.0']],
  ['a segmentation fault in Log::flush', 128 + 11, '', ['own Log::flush(int)']],
  ['a bus error in save, at db_put', 128 + 7, '', ['library db_put', 'own save']],
  ['an abort in flush', aborted, 'serving key 7', ['runtime abort', 'own flush']],
  ['a node crashed: error: bad record', aborted, 'error: bad record', ['own flush']],
  ['a node crashed: exited with code 139 (SIGSEGV)', 128 + 11, '', []],
])('the cause of a crash with a stack is: %s', (...[cause, code, log, names]) => {
  const stack = names.map((each) => {
    const [origin, name = ''] = each.split(' ');
    return { name, location: 'log.c:9', origin: origin as StackFrame['origin'] };
  });
  const crash = {
    ...observeExit({ code, log, stack }),
    judgment: { status: 'violation' },
  } as const;
  expect(checkCrashes([crash])?.findings).toMatchObject([{ signature: cause }]);
});

it('an exit does not cover a report that merely precedes it', () => {
  const thread = 'Exception in thread "pool-1" java.lang.NullPointerException\n\tat A.b(A.java:1)';
  expect(observeExit({ log: `${thread}\nshutting down` }).report).toEqual(['shutting down']);
  expect(observeExit({ log: 'WARNING: DATA RACE' }).report).toEqual([]);
});

it('a panic with a long message is still the cause of its exit', () => {
  const log = go(`panic: save failed${'\n\twraps: another error'.repeat(60)}`);
  const crash = observeExit({ log });
  expect(crash.lastMessage).toBe('panic: save failed');
  expect(crash.log).toContain('main.save()');
});

it('a panic covers the line with which a logger announced it', () => {
  const announcement = '{"level":"panic","msg":"lost the lease"}';
  const { report } = observeExit({ log: `${announcement}\n${go('panic: lost the lease')}` });
  expect(report).toContain(announcement);
});
