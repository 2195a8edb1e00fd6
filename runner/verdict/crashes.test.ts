// cspell:ignore SEGV
import { describe, expect, it } from 'vitest';
import type { NodeExit } from '../../core/cluster/incarnation.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { parseWindow } from '../testing/circumstances.ts';
import { observeExit } from '../testing/crashes.ts';
import { nemeses } from '../testing/finished-run.ts';
import {
  type JudgedCrash,
  type LoggedCrashOptions,
  checkCrashes,
  findLoggedCrashes,
  findNodesThatWentDown,
  observeExits,
} from './crashes.ts';
import type { IncarnationSpan } from './incarnation-spans.ts';

const span: IncarnationSpan = { node: 'n1', startNs: 5e9, respondedNs: 5e9, endNs: 10e9 };
const createExit = (code: number | null, log = ''): NodeExit => ({ code, signal: null, log });
const signals = { abort: 128 + 6, segfault: 128 + 11, illegal: 128 + 4 };
const formatPanic = (message: string): string =>
  `panic: ${message}\n\ngoroutine 1 [running]:\nmain.apply(0x1)\n\t/src/main.go:12 +0x1d\n`;
const nilPanic = formatPanic('runtime error: invalid memory address or nil pointer dereference');
const traceback =
  'Traceback (most recent call last):\n  File "a.py", line 3, in <module>\n    apply()\nException: no quorum\n';

describe('the manner of an end', () => {
  it.each<[string, string, NodeExit]>([
    ['an exit code', 'exit', createExit(1, 'giving up')],
    [
      'an exit after a failed assertion',
      'abort',
      createExit(1, "a.c:3: main: Assertion `x' failed."),
    ],
    ['a panic', 'abort', createExit(2, formatPanic('log is short'))],
    ['a runtime error', 'defect', createExit(2, nilPanic)],
    ['an abort', 'abort', createExit(signals.abort, 'giving up')],
    [
      'an abort of the allocator',
      'defect',
      createExit(signals.abort, 'double free or corruption (out)'),
    ],
    ['a segmentation fault', 'defect', createExit(signals.segfault, 'write: EIO')],
    ['an illegal instruction', 'defect', createExit(signals.illegal)],
    ['a trap after an error of the disk', 'abort', createExit(signals.illegal, 'write: EIO')],
    [
      'an exit long after an exception',
      'exit',
      createExit(1, `${traceback}${'served\n'.repeat(50)}bye`),
    ],
    ['an exit with such an exception', 'abort', createExit(1, traceback)],
  ])('with %s is %s', (_, manner, exit) => {
    expect(observeExit(exit).seen.manner).toBe(manner);
  });

  it.each<[string, string, NodeExit]>([
    ['an exit with an old panic in the log', 'exit', createExit(2, nilPanic)],
    ['an abort', 'abort', createExit(signals.abort)],
    ['a segmentation fault', 'defect', createExit(signals.segfault)],
  ])('during a stop, with %s, is %s', (_, manner, exitAfterStop) => {
    expect(observeExits({ ...span, exitAfterStop })).toMatchObject([
      { seen: { manner, wasStopping: true } },
    ]);
  });
});

describe('the facts of an end', () => {
  it.each<[string, string, boolean]>([
    ['its panic', formatPanic('write: input/output error'), true],
    [
      'the line that announces its panic',
      `cannot save: input/output error\n${formatPanic('cannot save')}`,
      true,
    ],
    [
      'an unrelated earlier line',
      `retrying: input/output error\n${formatPanic('cannot save')}`,
      false,
    ],
  ])('tell whether an error of the disk in %s is its reason', (_, log, namesDiskError) => {
    expect(observeExit({ code: 2, log }).seen).toMatchObject({ namesDiskError });
  });

  it.each<[string, boolean, NodeExit, Partial<IncarnationSpan>]>([
    ['a panic', true, createExit(2, formatPanic('log is short')), {}],
    ['an abort', true, createExit(signals.abort), {}],
    ['an exit', false, createExit(1, 'giving up'), {}],
    [
      'a panic over a port',
      false,
      createExit(2, formatPanic('address already in use')),
      { endNs: 5.1e9 },
    ],
  ])('tell whether %s came in service: %s', (_, expected, exit, changes) => {
    expect(observeExits({ ...span, exit, ...changes })[0]?.seen.hasPanickedInService).toBe(
      expected,
    );
  });

  it.each<[string, boolean, Omit<IncarnationSpan, 'node'>, string]>([
    ['never responded', true, { startNs: 0, endNs: 1e8 }, 'EADDRINUSE\nbye'],
    ['never responded, for another reason', false, { startNs: 0, endNs: 1e8 }, 'bye'],
    ['had just restarted', true, { startNs: 5e9, respondedNs: 5e9, endNs: 5.1e9 }, 'EADDRINUSE'],
    [
      'had just restarted, for another reason',
      false,
      { startNs: 5e9, respondedNs: 5e9, endNs: 5.1e9 },
      'bye',
    ],
    [
      'had just responded in its first start',
      false,
      { startNs: 0, respondedNs: 0, endNs: 1e8 },
      'EADDRINUSE',
    ],
    ['had served', false, span, 'EADDRINUSE'],
  ])('tell whether a process that %s lacked its port: %s', (_, expected, times, log) => {
    const [crash] = observeExits({ node: 'n1', ...times, exit: createExit(1, log) });
    expect(crash?.seen.startObstacle).toBe(expected ? 'its port was in use' : undefined);
  });

  it.each([
    [signals.segfault, [[signals.segfault, undefined]]],
    [
      1,
      [
        [signals.segfault, true],
        [1, undefined],
      ],
    ],
  ])('count the crash of a child once if the shell exits with %i', (code, expected) => {
    const childCrashes = [{ atNs: 9e9, exit: createExit(signals.segfault) }];
    const crashes = observeExits({ ...span, childCrashes, exit: createExit(code) });
    expect(crashes.map((crash) => [crash.code, crash.isChild])).toEqual(expected);
  });
});

describe('the verdict on crashes', () => {
  const stack = [{ name: 'apply', location: 'store.c:7', origin: 'own' }] as const;
  const blame = (exit: Partial<NodeExit>, changes: Partial<JudgedCrash> = {}): JudgedCrash => ({
    ...observeExit(exit),
    judgment: { status: 'violation' },
    ...changes,
  });

  it.each<[string, JudgedCrash]>([
    [
      'n1 exited with code 1 at 10.000 s although dtest did not stop it: bye',
      blame({ log: 'bye' }),
    ],
    [
      'n1 was terminated by SIGKILL at 10.000 s although dtest did not stop it',
      blame({ code: null, signal: 'SIGKILL' }),
    ],
    [
      'n1 exited with code 139 (SIGSEGV) in apply at 10.000 s although dtest did not stop it',
      blame({ code: signals.segfault, stack }),
    ],
    [
      'n1 exited with code 1 before the workload began, although dtest did not stop it',
      blame({}, { atNs: 0 }),
    ],
    ['n1 logged an uncaught exception', blame({}, { atNs: null })],
    [
      'n1 exited with code 1 at 10.000 s while it was shutting down',
      blame({}, { wasStopping: true }),
    ],
    [
      'n1 exited with code 1 at its next start after a kill',
      blame({}, { interruptedStart: 'a kill' }),
    ],
    [
      'n1 exited with code 1 at 10.000 s and did not start again after all faults were healed',
      blame({}, { failedAfterHealing: true }),
    ],
    [
      'a child process of n1 exited with code 1 at 10.000 s although dtest did not stop it',
      blame({}, { isChild: true }),
    ],
  ])('says: %s', (summary, crash) => {
    expect(checkCrashes([crash])).toMatchObject({
      valid: 'invalid',
      summary: `node crash: ${summary}`,
    });
  });

  it('begins with the earliest violation, and counts only violations', () => {
    const at = (latestNs: number, crash: JudgedCrash): JudgedCrash => ({
      ...crash,
      seen: { ...crash.seen, latestNs },
    });
    const excused = blame({ log: 'first' }, { judgment: { status: 'excused', excuse: 'a fault' } });
    const lossy = blame({ log: 'second' }, { hasLostData: true });
    const verdict = checkCrashes([
      at(Infinity, blame({ log: 'third' })),
      at(2, lossy),
      at(1, excused),
    ]);
    expect(verdict?.summary).toMatch(/: second \(crashes: 2\)$/);
    expect(
      verdict?.findings?.map(({ atNs, hasLostData, summary }) => [
        atNs,
        hasLostData,
        summary.includes('although'),
      ]),
    ).toEqual([
      [1, undefined, false],
      [2, true, true],
      [undefined, undefined, true],
    ]);
  });

  it.each<[string, Partial<NodeExit>, object]>([
    ['last words', { log: 'log is short' }, { signature: 'a node crashed: log is short' }],
    ['no words', {}, { signature: 'a node crashed: exited with code 1', isUnnamed: true }],
    [
      'a signal after any line',
      { code: null, signal: 'SIGKILL', log: 'served' },
      { signature: 'a node crashed: was terminated by SIGKILL', isUnnamed: true },
    ],
    [
      'a memory fault without a stack',
      { code: signals.segfault, log: 'served' },
      {
        signature: 'a node crashed: exited with code 139 (SIGSEGV)',
        isUnnamed: true,
        unreadSignal: 'a segmentation fault',
      },
    ],
    [
      'a memory fault with its stack',
      { code: signals.segfault, log: 'served', stack },
      { signature: 'a segmentation fault in apply' },
    ],
    [
      'a failed assertion with its stack',
      { code: signals.abort, log: "Assertion `x' failed.", stack },
      { signature: "a node crashed: Assertion `x' failed." },
    ],
    [
      'an error before an abort',
      { code: signals.abort, log: 'fatal error: log is short', stack },
      { signature: 'a node crashed: fatal error: log is short' },
    ],
    [
      'a panic that ends in a signal',
      { code: null, signal: 'SIGABRT', log: formatPanic('log is short') },
      { signature: 'a node crashed in main.apply: panic: log is short' },
    ],
  ])('has a signature for %s', (_, exit, expected) => {
    const { signature, isUnnamed, unreadSignal } = checkCrashes([blame(exit)])!.findings![0]!;
    expect({ signature, isUnnamed, unreadSignal }).toEqual(expected);
  });
});

describe('an exception in a log', () => {
  const panic = formatPanic('log is short');
  const origin = { earliestNs: 1, latestNs: 2, incarnation: undefined };
  const find = (log: string, options: Partial<LoggedCrashOptions> = {}) =>
    findLoggedCrashes({
      node: 'n1',
      log,
      atStartup: [],
      exits: [],
      wentDown: false,
      locate: () => origin,
      ...options,
    });

  it.each<[string, number, string, Partial<LoggedCrashOptions>]>([
    ['a panic', 1, panic, {}],
    ['a panic from before the workload', 0, panic, { atStartup: ['panic: log is short'] }],
    ['that panic again', 1, panic + panic, { atStartup: ['panic: log is short'] }],
    [
      'a panic beside another from before the workload',
      1,
      panic,
      { atStartup: ['panic: no peer'] },
    ],
    ['the panic of a known exit', 0, panic, { exits: [observeExit({ code: 2, log: panic })] }],
    ['a traceback of a node that went on', 0, traceback, {}],
    ['a traceback of a node that went down', 1, traceback, { wentDown: true }],
  ])('that is %s shows %i crashes', (_, count, log, options) => {
    expect(find(log, options)).toHaveLength(count);
  });

  it.each([
    [nilPanic, { manner: 'defect', startObstacle: undefined }],
    [
      formatPanic('address already in use'),
      { manner: 'abort', startObstacle: 'its port was in use' },
    ],
  ])('has its manner and its obstacle (case %#)', (log, seen) => {
    expect(find(log)).toMatchObject([{ atNs: null, seen }]);
  });
});

describe('a node whose connection is refused at 9 s', () => {
  const refusal: Partial<OpEvent> = { phase: 'fail', reason: 'unreachable', error: 'ECONNREFUSED' };
  interface Story {
    readonly before?: Partial<OpEvent>;
    readonly after?: Partial<OpEvent>;
    readonly faults?: readonly FaultWindow[];
    readonly process?: IncarnationSpan;
  }

  it.each<[string, boolean, Story]>([
    ['it had served', true, {}],
    ['it had refused a request', true, { before: { phase: 'fail', reason: 'refused' } }],
    ['it had reported a mismatch', true, { before: { phase: 'fail', reason: 'mismatch' } }],
    ['it had never responded', false, { before: { phase: 'info', reason: 'timeout' } }],
    ['the error is another', false, { after: { error: 'EHOSTUNREACH' } }],
    [
      'a response quotes that error',
      false,
      { after: { raw: { request: 'GET /', response: '502' } } },
    ],
    ['a refusal quotes it', false, { after: { reason: 'refused' } }],
    ['its process has ended', false, { process: { ...span, endNs: 9e9 } }],
    ['its process is a later one', false, { process: { ...span, startNs: 6e9 } }],
    ['only a process of another node spans that time', false, { process: { ...span, node: 'n2' } }],
    ['a fault hits it', false, { faults: [parseWindow('kill n1 8')] }],
    ['a fault may hit any node', false, { faults: [parseWindow('kill n1 8', { targets: [] })] }],
    ['a fault hits another node', true, { faults: [parseWindow('kill n2 8')] }],
    ['a fault has hit it earlier', true, { faults: [parseWindow('kill n1 1')] }],
    ['a partition cuts it off from its peers', true, { faults: [parseWindow('partition n1 8')] }],
  ])('if %s, has gone down: %s', (_, expected, { before, after, faults = [], process = span }) => {
    const read = { process: 0, op: 'read', value: null, node: 'n1' } as const;
    const history = historyOf([
      { ...read, index: 0, timeNs: 6e9, phase: 'ok', ...before },
      { ...read, index: 1, timeNs: 9e9, phase: 'fail', ...refusal, ...after },
    ]);
    expect(findNodesThatWentDown(history, faults, [process], nemeses).has('n1')).toBe(expected);
  });
});
