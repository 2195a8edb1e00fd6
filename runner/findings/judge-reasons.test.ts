// Each rule of the judge in both directions: with its reason if it applies, and with the least change that keeps it from applying.
import { describe, expect, it } from 'vitest';
import type { Judgment } from '../../core/verdict/finding.ts';
import {
  type Setting,
  createCircumstances,
  parseWindow,
  withoutEffect,
} from '../testing/circumstances.ts';
import { observeExit } from '../testing/crashes.ts';
import {
  findExemptionToStayDown,
  isRoutine,
  judge,
  judgeSurvivedDefect,
  listNewGaps,
} from './judge.ts';
import type { Observation, ProcessFailure } from './observation.ts';

/** The expectation is `violation`, or the status with a part of its excuse or its remedy. */
type Case = readonly [subject: string, expected: string, seen: Observation, setting?: Setting];

function formatJudgment(judgment: Judgment): string {
  return Object.values(judgment).join(': ');
}

function defineCases(cases: readonly Case[]): void {
  it.for(cases)('%s is judged as "%s"', ([, expected, seen, setting]) => {
    const [status = '', reason = ''] = expected.split(': ');
    const judgment = judge(seen, createCircumstances(setting));
    expect(judgment.status, formatJudgment(judgment)).toBe(status);
    expect(formatJudgment(judgment)).toContain(reason);
  });
}

/** The process has run from 5 s to 10 s. */
const exit = observeExit().seen;
const abort: ProcessFailure = { ...exit, manner: 'abort' };
const defect: ProcessFailure = { ...exit, manner: 'defect' };
const busError: ProcessFailure = { ...defect, signal: 'SIGBUS' };
const gap = { what: 'a system call', atNs: 9e9, isOutlived: false };
const under = (...faults: NonNullable<Setting['faults']>): Setting => ({ faults });
const survivesDisk: Setting = { mustSurvive: ['disk'] };

describe('the end of a process', () => {
  const orderly = { ...exit, code: 0 };
  const mayExit: Setting = { mayBeAskedToExit: true };
  const afterCall = { failedCall: 'fsync failed' };
  const program = { nodeKind: 'program' } as const;
  defineCases([
    ['an exit with code 0', 'violation', orderly],
    ['one that a request may have asked for', 'doubt: `api.without`', orderly, mayExit],
    ['another code there', 'violation', exit, mayExit],
    ['an abort with code 0 there', 'violation', { ...abort, code: 0 }, mayExit],
    ['a start that was not retried', 'doubt: starts later', { ...exit, wasNotRetried: true }],
    ['a defect in such a start', 'violation', { ...defect, wasNotRetried: true }],

    ['a declared code', 'excused: "1" is declared', exit, { expectedExits: [1] }],
    ['another declared code', 'violation', exit, { expectedExits: [2] }],
    ['an empty declaration', 'violation', orderly, { expectedExits: [''] }],
    ['an exit under `any`', 'excused: "any"', exit, { expectedExits: ['any'] }],
    [
      'a logged failure under `any`',
      'violation',
      { ...abort, kind: 'logged-failure' },
      { expectedExits: ['any'] },
    ],

    [
      'an exit under a full disk',
      'excused: it ran under the fault "disk" at 9.0 s',
      exit,
      under('disk:full n1 9'),
    ],
    ['an exit at the first instant of that fault', 'excused', exit, under('disk:full n1 10')],
    ['an exit at its last instant', 'excused', exit, under('disk:full n1 7')],
    ['a later exit', 'doubt: does not name that error', exit, under('disk:full n1 6.9')],
    [
      'the exit of a process that started at its healing',
      'doubt: may be the reason',
      { ...exit, namesDiskError: true },
      under('disk:full n1 3'),
    ],
    ['an exit under the full disk of another node', 'violation', exit, under('disk:full n2 9')],
    [
      'an exit under a fault that was not injected',
      'violation',
      exit,
      under(withoutEffect(parseWindow('disk:full n1 9'))),
    ],
    [
      'an exit under a fault that it must survive',
      'violation',
      exit,
      { ...under('disk:full n1 9'), ...survivesDisk },
    ],
    ['an exit under a partition', 'violation', exit, under('partition n1 9')],
    [
      'an exit of a program without a failed call',
      'violation',
      exit,
      { ...under('disk:full n1 9'), ...program },
    ],
    [
      'an exit of a program under a memory limit',
      'excused',
      exit,
      { ...under('limit:memory n1 9'), ...program },
    ],
    ['an exit after a jump of the clock has ended', 'violation', exit, under('wall-clock n1 1')],
    [
      'an exit with a doubt and an excuse',
      'excused',
      exit,
      under('limit:memory n1 9', 'wall-clock n1 9'),
    ],
    [
      'an exit that may precede a wipe',
      'doubt: cannot tell whether',
      { ...exit, earliestNs: 8e9 },
      under('wipe n2 9'),
    ],
    [
      'an exit that may precede a doubtful fault',
      'doubt: may be the reason',
      { ...exit, earliestNs: 8e9 },
      under('wall-clock n1 9'),
    ],

    [
      'an exit while a write is torn',
      'excused: in the middle of a write',
      exit,
      under('power:torn n1 10'),
    ],
    ['an exit after that', 'violation', exit, under('power:torn n1 9')],
    ['an exit while a write of another node is torn', 'violation', exit, under('power:torn n2 10')],
    ['an exit during another power loss', 'violation', exit, under('power:one n1 10')],
    [
      'an exit of a program while a write is torn',
      'violation',
      exit,
      { ...under('power:torn n1 10'), ...program },
    ],
    [
      'an exit during a variant `torn` of another fault',
      'violation',
      exit,
      under('partition:torn n1 10'),
    ],

    [
      'a bus error under a full disk',
      'doubt: may be the reason',
      busError,
      under('disk:full n1 9'),
    ],
    ['a bus error under a slow disk', 'violation', busError, under('disk:slow n1 9')],
    ['a bus error under a memory limit', 'violation', busError, under('limit:memory n1 9')],
    ['another defect under a full disk', 'violation', defect, under('disk:full n1 9')],

    [
      'an exit after a failed call',
      'excused: fsync failed in this process',
      { ...exit, ...afterCall },
    ],
    [
      'one after further service',
      'doubt: does not name',
      { ...exit, ...afterCall, workAfterFailedCall: 'service' },
    ],
    [
      'one that names the error then',
      'excused',
      { ...exit, ...afterCall, workAfterFailedCall: 'service', namesDiskError: true },
    ],
    [
      'one that has an obstacle at its start too',
      'excused: no peer',
      { ...exit, ...afterCall, workAfterFailedCall: 'service', startObstacle: 'no peer' },
    ],
    [
      'an abort just after the error was logged',
      'excused',
      { ...abort, ...afterCall, followsDiskError: true },
    ],
    [
      'one after a cleanup',
      'doubt',
      { ...abort, ...afterCall, followsDiskError: true, workAfterFailedCall: 'cleanup' },
    ],

    ['a defect after a gap of the simulator', 'doubt: a system call', { ...defect, gaps: [gap] }],
    ['an excused exit after that gap', 'excused', { ...exit, ...afterCall, gaps: [gap] }],
    [
      'a defect after a gap that it has outlived',
      'violation',
      { ...defect, gaps: [{ ...gap, isOutlived: true }] },
    ],
  ]);

  it.each([
    [10e9 + 2000, ['a system call']],
    [10e9 + 2001, []],
  ])('can be due to a gap at %i ns only within the precision of a log', (atNs, expected) => {
    expect(listNewGaps({ gaps: [{ ...gap, atNs }], latestNs: 10e9 })).toEqual(expected);
  });

  it.each<[string, boolean, ProcessFailure]>([
    ['an exit', false, exit],
    ['an exit that dtest asked for', true, { ...exit, wasStopping: true }],
    ['an abort during that stop', false, { ...abort, wasStopping: true }],
    ['the abort of a child', true, { ...abort, isChild: true }],
    ['the defect of a child', false, { ...defect, isChild: true }],
    ['the abort of a child after a gap', false, { ...abort, isChild: true, gaps: [gap] }],
  ])('tells whether %s is routine: %s', (_, expected, seen) => {
    expect(isRoutine(seen)).toBe(expected);
  });

  it('is at most a doubt if the process has survived it, and can still be excused', () => {
    expect(judgeSurvivedDefect(defect, createCircumstances()).status).toBe('doubt');
    expect(judgeSurvivedDefect(defect, createCircumstances(under('wipe n1 9'))).status).toBe(
      'excused',
    );
  });
});

describe('lost data', () => {
  const thrown = { kind: 'exception', atNs: 10e9 } as const;
  const custom = (changes: object): Setting => under(parseWindow('custom n1 9', changes));
  const forbidsKills: Setting = {
    constraints: { violatedAssumption: (fault) => (fault === 'kill' ? 'nodes restart' : null) },
  };
  defineCases([
    [
      'an exception at the instant of a wipe',
      "excused: outside the system's assumptions",
      thrown,
      under('wipe n2 10'),
    ],
    ['an exception after a jump of the clock', 'violation', thrown, under('wall-clock n1 9')],
    [
      'an exception after a fault that the system rules out',
      'excused',
      thrown,
      { ...under('kill n1 9'), ...forbidsKills },
    ],
    [
      'a defect after that fault, whatever it counts',
      'excused',
      defect,
      { ...under(parseWindow('kill n1 9', { changedFiles: 0 })), ...forbidsKills },
    ],
    [
      'an exception after any fault that changed a file',
      'excused',
      thrown,
      under(parseWindow('kill n1 9', { changedFiles: 1 })),
    ],
    ['a defect after a custom fault that did nothing', 'violation', defect, custom({})],
    ['a defect after one that changed a file', 'excused', defect, custom({ changedFiles: 1 })],
    [
      'a defect after one that ran a command',
      'excused',
      defect,
      custom({ changedFiles: 0, hasRunCommands: true }),
    ],
  ]);
});

describe('a service that is not a node', () => {
  const failure = { kind: 'service-exit', code: 1, atNs: 10e9, isOptional: false } as const;
  defineCases([
    [
      'a job that ends during the test',
      'doubt: if it is a job',
      { ...failure, code: 0, isOptional: true },
    ],
    ['a failure', 'doubt: `profiles`', failure],
    ['that of an optional service', 'excused: optional', { ...failure, isOptional: true }],
    [
      'a failure at a fault',
      'excused: the fault "kill" at 10.0 s',
      failure,
      under('kill n1 1', 'kill n1 10'),
    ],
    ['a failure before a fault', 'doubt', failure, under('kill n1 11')],
    [
      'a failure after a fault that was not injected',
      'doubt',
      failure,
      under(withoutEffect(parseWindow('kill n1 9'))),
    ],
  ]);
});

describe('reports that contradict each other', () => {
  const claims = {
    kind: 'two-leaders',
    atNs: 10e9,
    hasCommitted: false,
    areClaimsNew: false,
  } as const;
  const hashes = { kind: 'diverged-replicas', atNs: 10e9, isLasting: false } as const;
  const lag = { signOfLag: 'the term came first' };
  const lastEntry: Setting = { leaderReports: { term: 'last-entry' } };
  defineCases([
    ['a second leader', 'doubt: declare what the term is', claims],
    [
      'one in a term of elections',
      'violation',
      { ...claims, ...lag },
      { leaderReports: { term: 'election' } },
    ],
    [
      'a new claim after a commit',
      'violation',
      { ...claims, hasCommitted: true, areClaimsNew: true },
    ],
    ['a new claim without a commit', 'doubt', { ...claims, areClaimsNew: true }],
    ['an old claim after a commit', 'doubt', { ...claims, ...lag, hasCommitted: true }],
    [
      'that claim in the term of the last entry',
      'violation',
      { ...claims, hasCommitted: true },
      lastEntry,
    ],
    ['a claim that lags', 'excused: the term came first', { ...claims, ...lag }, lastEntry],
    [
      'a second leader after memory was lost',
      'excused: store no data',
      { ...claims, wasMemoryLost: true },
    ],
    ['another hash', 'doubt: read together with its index', hashes],
    ['a hash that lags', 'excused: the term came first', { ...hashes, ...lag }],
    ['a hash that stays', 'violation', { ...hashes, ...lag, isLasting: true }],
    [
      'another exact hash',
      'violation',
      { ...hashes, ...lag },
      { leaderReports: { hash: 'exact' } },
    ],
  ]);
});

describe('an outage', () => {
  const unended = {
    kind: 'outage',
    form: 'after-healing',
    scope: 'node',
    wait: 'outlasted',
  } as const;
  const ofDisk = {
    kind: 'outage',
    form: 'after-disk-error',
    failedCall: 'fsync failed',
    responses: 'errors',
    wasRestarted: true,
  } as const;
  const hang = { ...ofDisk, responses: 'hangs' } as const;
  const late = {
    kind: 'outage',
    form: 'late-recovery',
    scope: 'node',
    isSimulated: true,
    isDeclared: true,
  } as const;
  const handover = { ...unended, form: 'after-handover' } as const;
  const needsOperator: Setting = { ...under('kill n1 1', 'pause n1 4'), needsOperator: true };
  defineCases([
    ['a node that stays down', 'violation', unended, under('kill n1 1')],
    [
      'one that needs an operator',
      'excused: it followed the fault "pause"',
      unended,
      needsOperator,
    ],
    [
      'a cluster that needs one',
      'doubt: may be intended',
      { ...unended, scope: 'cluster' },
      needsOperator,
    ],
    ['a node that needs one, without a fault', 'violation', unended, { needsOperator: true }],
    ['a node that stays down after a gap', 'doubt: a system call', { ...unended, gaps: [gap] }],
    [
      'a node that stays down after a clock it may rely on',
      'doubt: the fault "clock"',
      unended,
      { ...under('clock n1 1'), constraints: { violatedAssumption: () => 'clocks drift' } },
    ],
    ['one after a clock that it may not rely on', 'violation', unended, under('clock n1 1')],
    [
      'one after a fault on files that changed none',
      'violation',
      unended,
      under(parseWindow('corrupt n1 1', { changedFiles: 0 })),
    ],
    [
      'a wait that was too short',
      'doubt: `recoveryTimeoutMs`',
      { ...unended, wait: 'inconclusive' },
    ],
    [
      'a standstill on real nodes',
      'doubt: slow machine',
      { ...unended, form: 'standstill', wait: 'inconclusive' },
    ],
    ['a standstill in virtual time', 'violation', { ...unended, form: 'standstill' }],
    [
      'an outage after a stop',
      'violation',
      { ...unended, form: 'after-stop', isFailoverUnclear: false },
    ],
    [
      'a majority that serves after its restart',
      'violation',
      { ...handover, hasServedAfterRestart: true },
    ],
    [
      'a majority that does not',
      'doubt: changes its own members',
      { ...handover, hasServedAfterRestart: false },
    ],

    ['a refusal after a failed call', 'excused: fsync failed in its process', ofDisk],
    ['one without a restart', 'doubt: add kill', { ...ofDisk, wasRestarted: false }],
    ['one that the system must survive', 'doubt: stops on purpose', ofDisk, survivesDisk],
    ['a hang after a failed call', 'doubt: stops on purpose', hang],
    ['a deadlock after one', 'violation', { ...hang, isDeadlock: true }],
    [
      'such a deadlock after a wipe',
      'excused: "wipe"',
      { ...hang, isDeadlock: true },
      under('wipe n1 1'),
    ],

    ['a late recovery', 'violation', late],
    ['one after a wipe', 'excused: "wipe"', late, under('wipe n1 1')],
    [
      'one without a declared limit',
      'doubt: the time that it may take',
      { ...late, isDeclared: false },
    ],
    ['one after a failed call', 'doubt: fsync failed', { ...late, failedCall: 'fsync failed' }],
    [
      'one after a call that it must survive',
      'violation',
      { ...late, failedCall: 'fsync failed' },
      survivesDisk,
    ],
    ['one on real nodes', 'doubt: slow machine', { ...late, isSimulated: false }],
    ['one after a jump of the clock', 'doubt: "wall-clock"', late, under('wall-clock n1 1')],
  ]);

  it.each<[Setting, string | undefined]>([
    [under('kill n1 1'), undefined],
    [needsOperator, 'remove that declaration'],
    [under('wipe n1 1'), "set `mustSurvive: ['wipe']`"],
  ])('names what exempts a node from returning (case %#)', (setting, remedy) => {
    expect(findExemptionToStayDown(createCircumstances(setting))?.remedy).toBe(remedy);
  });
});

describe('a violation beside a crash that the simulator may have caused', () => {
  const kind = 'possible-consequence';
  defineCases([
    ['one before that crash', 'violation', { kind, latestNs: 1, crashNs: 2 }],
    ['one at that crash', 'doubt: the crash may be the reason', { kind, latestNs: 2, crashNs: 2 }],
  ]);
});
