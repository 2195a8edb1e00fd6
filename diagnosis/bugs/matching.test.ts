import { describe, expect, it } from 'vitest';
import { signatures } from '../../core/verdict/signatures.ts';
import {
  type BugPattern,
  type RememberedBug,
  covers,
  coversEveryWrongResult,
  explainUndecided,
  findRemembered,
  formatPattern,
  isCertain,
  isFollowed,
  mayBeSeveralBugs,
} from './matching.ts';
import { type ShownBug, createUnexplainedBug } from './run-bugs.ts';

const crash = { identity: { failure: 'a node crashed: log is short' }, title: 'a crash' };
const otherCrash = { identity: { failure: 'a node crashed: no peer' }, title: 'another crash' };
const doubt: ShownBug = { ...crash, identity: { ...crash.identity, judgment: 'doubt' } };
const stale = { failure: 'linearizable register', anomaly: 'stale read', link: 'cut-off' };
const lost = { ...stale, anomaly: 'lost write', link: 'restarted' };
const wrongResult = {
  identity: { failure: signatures.wrongResult },
  title: 'a wrong result',
  isApproximate: true,
} as const;
const staleRead: ShownBug = { ...wrongResult, symptom: stale, faultClasses: ['cut-or-pause'] };
const exactLoss: ShownBug = {
  identity: { failure: lost.failure, anomaly: 'lost write', file: '/data/log' },
  title: 'a loss',
  symptom: lost,
};

describe('a pattern', () => {
  it.each<[string, 'certain' | 'approximate' | 'followed' | 'no', BugPattern, ShownBug]>([
    ['the same crash', 'certain', crash, crash],
    ['another crash', 'no', crash, otherCrash],
    ['a doubt at the same place', 'certain', crash, doubt],
    ['a doubt at another place', 'no', otherCrash, doubt],
    ['a doubt without a place', 'no', crash, { ...doubt, isApproximate: true }],
    [
      'that crash after damage to a file',
      'no',
      crash,
      { ...crash, identity: { ...crash.identity, file: '/a' } },
    ],
    [
      'a failure that its expression matches',
      'certain',
      { ...crash, failurePattern: 'no p' },
      otherCrash,
    ],
    [
      'a failure that its expression misses',
      'no',
      { ...crash, failurePattern: 'full' },
      otherCrash,
    ],
    [
      'a wrong result after the fault that it needs',
      'approximate',
      { ...wrongResult, needs: ['cut-or-pause'] },
      staleRead,
    ],
    ['a wrong result without that fault', 'no', { ...wrongResult, needs: ['restart'] }, staleRead],
    [
      'a wrong result with its line',
      'certain',
      { ...wrongResult, needs: ['restart'], logLine: 'gap' },
      { ...staleRead, logLines: ['gap'] },
    ],
    [
      'a wrong result without its line',
      'no',
      { ...wrongResult, logLine: 'gap', symptoms: [stale] },
      staleRead,
    ],
    ['one of its symptoms', 'approximate', { ...wrongResult, symptoms: [lost, stale] }, staleRead],
    [
      'another symptom of that checker',
      'followed',
      { ...wrongResult, symptoms: [lost] },
      staleRead,
    ],
    [
      'a symptom of another checker',
      'no',
      { ...wrongResult, symptoms: [{ ...lost, failure: 'set' }] },
      staleRead,
    ],
    [
      'an exact bug with its symptom',
      'approximate',
      { ...wrongResult, symptoms: [lost] },
      exactLoss,
    ],
    [
      'its exact bug with another symptom',
      'certain',
      { ...exactLoss, symptoms: [stale] },
      exactLoss,
    ],
    [
      'a crash that its symptom follows',
      'followed',
      { ...wrongResult, symptoms: [stale] },
      { ...crash, consequences: [stale.failure] },
    ],
    [
      'the signature that alone is known of it',
      'followed',
      createUnexplainedBug(stale.failure),
      staleRead,
    ],
    ['another signature than that', 'no', createUnexplainedBug(stale.failure), crash],
  ])('and %s are a match that is: %s', (_, expected, pattern, bug) => {
    const ofCovered = isCertain(pattern, bug) ? 'certain' : 'approximate';
    const ofOther = isFollowed(pattern, bug) ? 'followed' : 'no';
    expect(covers(pattern, bug) ? ofCovered : ofOther).toBe(expected);
  });

  const narrowed: readonly BugPattern[] = [
    { ...wrongResult, needs: ['restart'] },
    { ...wrongResult, needs: [], logLine: 'gap' },
    { ...wrongResult, needs: [], symptoms: [stale] },
    { ...crash, needs: [] },
  ];
  const widest: BugPattern = { ...wrongResult, needs: [] };

  it('covers every wrong result only if nothing narrows it', () => {
    expect([widest, ...narrowed].filter(coversEveryWrongResult)).toEqual([widest]);
  });

  it('has another text for each of its conditions', () => {
    expect(new Set([widest, ...narrowed].map(formatPattern)).size).toBe(1 + narrowed.length);
  });

  it('may be several bugs only if it is approximate and has no line', () => {
    expect([widest, { ...widest, logLine: 'gap' }, crash].map(mayBeSeveralBugs)).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('among the files that cover a failure,', () => {
  const known: RememberedBug = { ...wrongResult, status: 'known', needs: [] };
  const narrow: RememberedBug = { ...known, needs: ['cut-or-pause'] };
  const logged = { ...staleRead, logLines: ['gap'] };

  it.each<[string, RememberedBug, RememberedBug, ShownBug]>([
    [
      'one with a line precedes an exact one',
      { ...crash, status: 'known', logLine: 'gap' },
      { ...crash, status: 'fixed' },
      { ...crash, logLines: ['gap'] },
    ],
    [
      'a certain one precedes one with its symptom',
      { ...exactLoss, status: 'known' },
      { ...known, symptoms: [lost] },
      exactLoss,
    ],
    [
      'its likeliest symptom precedes a further one',
      { ...known, symptoms: [stale] },
      { ...narrow, symptoms: [lost, stale] },
      logged,
    ],
    [
      'a certain return precedes a known bug',
      { ...crash, status: 'fixed' },
      { ...crash, status: 'known' },
      crash,
    ],
    ['a known bug precedes an uncertain return', known, { ...narrow, status: 'fixed' }, logged],
    ['the one that needs more comes first', narrow, known, logged],
  ])('%s', (_, first, second, bug) => {
    expect(findRemembered([second], bug)).toBe(second);
    expect(findRemembered([first, second], bug)).toBe(first);
    expect(findRemembered([second, first], bug)).toBe(first);
  });

  it('neither an open one counts, nor a fixed one that covers every wrong result', () => {
    const files: RememberedBug[] = [
      { ...narrow, status: 'open' },
      { ...known, status: 'fixed' },
    ];
    expect(findRemembered(files, staleRead)).toBeUndefined();
  });
});

describe('a crash without a stack', () => {
  const signal = 'a segmentation fault';
  const unread: ShownBug = { ...otherCrash, unreadSignal: signal };
  const located: RememberedBug = {
    identity: { failure: signatures.fatalSignal(signal, 'apply') },
    title: 'in apply',
    status: 'known',
  };

  it('may be a known crash with the same signal', () => {
    expect(explainUndecided([located], unread)).toContain('may be a known bug (in apply)');
  });

  it.each<[string, RememberedBug[], ShownBug]>([
    ['that crash is fixed', [{ ...located, status: 'fixed' }], unread],
    ['the known crash has no such signal', [{ ...crash, status: 'known' }], unread],
    ['a file covers it as it is', [located, { ...otherCrash, status: 'known' }], unread],
    ['it had no signal', [located], otherCrash],
  ])('is decided if %s', (_, files, bug) => {
    expect(explainUndecided(files, bug)).toBeUndefined();
  });
});
