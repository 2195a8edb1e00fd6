// cspell:ignore SEGV
import { expect, it } from 'vitest';
import type { SystemTraits } from '../../core/system/system.ts';
import { createTraits } from '../../core/system/defaults.ts';
import type { Declared } from '../../core/collections/apply-defaults.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { createWindow } from '../testing/circumstances.ts';
import { observeExit } from '../testing/crashes.ts';
import { nemeses } from '../testing/finished-run.ts';
import { judge } from './judge.ts';
import type { Observation } from './observation.ts';

function judgeUnder(
  seen: Observation,
  windows: FaultWindow[],
  traits: Declared<SystemTraits>,
  isSimulated: boolean,
) {
  const plan = {
    world: isSimulated ? ('sim' as const) : ('local' as const),
    settings: {},
    ...(isSimulated && { hasOpaqueNodes: true as const }),
  };
  return judge(seen, { plan, system: { traits: createTraits(traits) }, nemeses, windows });
}

const crash = observeExit().seen;
const defect = observeExit({ code: 128 + 11 }).seen;
const untimed = { ...crash, earliestNs: -Infinity, latestNs: Infinity };
const goBusError = 'fatal error: fault\n[signal SIGBUS: bus error]\n\ngoroutine 1 [running]:';
const outage = { kind: 'outage', form: 'after-healing', scope: 'node', wait: 'outlasted' } as const;
const afterStop = { ...outage, form: 'after-stop', isFailoverUnclear: false } as const;

it.each<[string, Observation, string, beginS: number, string]>([
  ['a crash', crash, 'disk:slow', 9, 'violation'],
  ['a crash', crash, 'disk:full', 9, 'excused'],
  ['a silent exit long after the fault', crash, 'disk:full', 4, 'doubt'],
  ['such an exit with the error', observeExit({ log: 'EIO' }).seen, 'disk:full', 4, 'excused'],
  ['a crash of a later process', crash, 'disk:full', 1, 'doubt'],
  ['a crash of a later process', crash, 'limit:memory', 1, 'violation'],
  ['a crash', crash, 'wall-clock', 9, 'doubt'],
  ['a crash before the fault', crash, 'wipe', 11, 'violation'],
  ['a crash at an unknown time', untimed, 'wipe', 11, 'doubt'],
  ['an exception before the fault', { kind: 'exception', atNs: 10e9 }, 'wipe', 11, 'violation'],
  ['a defect', defect, 'limit:memory', 9, 'violation'],
  ['a silent abort', observeExit({ code: 128 + 6 }).seen, 'disk:full', 9, 'doubt'],
  ['a silent abort', observeExit({ code: 128 + 6 }).seen, 'limit:memory', 9, 'excused'],
  ['an abort', observeExit({ code: 128 + 6, log: 'save: EROFS' }).seen, 'disk:full', 9, 'excused'],
  [
    'an error in a mapped file of Go',
    observeExit({ log: goBusError }).seen,
    'disk:full',
    9,
    'doubt',
  ],
  ['an error in a mapped file', observeExit({ code: 128 + 7 }).seen, 'disk:full', 9, 'doubt'],
  ['a defect at a start', { ...defect, startObstacle: 'no peer' }, 'partition', 9, 'violation'],
  ['an outage after the fault', { ...outage, sinceNs: 10e9 }, 'wipe', 9, 'excused'],
  ['an outage before the fault', { ...outage, sinceNs: 10e9 }, 'wipe', 11, 'violation'],
  ['a refused start', { ...crash, startObstacle: 'no peer' }, 'partition', 9, 'excused'],
  [
    'a panic just after a start',
    { ...crash, startObstacle: 'no peer', hasPanickedInService: true },
    'partition',
    9,
    'doubt',
  ],
  [
    'an abort just after a start',
    { ...observeExit({ code: 128 + 6 }).seen, startObstacle: 'no peer' },
    'partition',
    9,
    'doubt',
  ],
  [
    'an abort at a start, after a failed call',
    { ...crash, manner: 'abort', startObstacle: 'no peer', failedCall: 'write failed' },
    'partition',
    9,
    'doubt',
  ],
  ['an outage in real time', { ...outage, wait: 'inconclusive' }, 'kill', 1, 'doubt'],
  ['an outage', outage, 'wall-clock', 1, 'doubt'],
  [
    'an outage that needed a failover',
    { ...afterStop, isFailoverUnclear: true },
    'kill',
    1,
    'doubt',
  ],
  [
    'an outage that did not recur',
    { ...afterStop, hasSurvivedLaterStop: true },
    'kill',
    1,
    'doubt',
  ],
  ['a deadlock', { ...outage, isDeadlock: true }, 'wall-clock', 1, 'violation'],
  ['an outage of the whole cluster', { ...outage, scope: 'cluster' }, 'wipe', 1, 'doubt'],
])('judges %s (case %#)', (...[, seen, fault, beginS, status]) => {
  const windows = [createWindow(fault, 'n1', beginS * 1e9)];
  expect(judgeUnder(seen, windows, {}, false).status).toBe(status);
});

it.each([
  ['corrupt', { changedFiles: 3 }, 'excused'],
  ['corrupt', { changedFiles: 0 }, 'violation'],
  ['corrupt', { changedFiles: 3, hasChangedFilesAtEnd: true }, 'violation'],
  ['wipe', {}, 'excused'],
  ['disk:full', {}, 'violation'],
])('after %s with %j, a defect or a divergence is: %s', (fault, changes, status) => {
  const windows = [{ ...createWindow(fault, 'n1', 9e9), ...changes }];
  const divergence = { kind: 'diverged-replicas', atNs: 10e9, isLasting: true } as const;
  for (const seen of [defect, divergence, { kind: 'exception', atNs: 10e9 } as const]) {
    expect(judgeUnder(seen, windows, {}, false).status).toBe(status);
    expect(judgeUnder(seen, windows, { mustSurvive: ['corrupt', 'wipe'] }, false).status).toBe(
      'violation',
    );
  }
});

it('only a declaration excuses a defect after a failed call', () => {
  const seen = { ...defect, failedCall: 'fsync failed', namesDiskError: true };
  expect(judgeUnder({ ...seen, manner: 'abort' }, [], {}, true).status).toBe('excused');
  expect(judgeUnder({ ...seen, manner: 'abort' }, [], { mustSurvive: ['disk'] }, true).status).toBe(
    'violation',
  );
  expect(judgeUnder(seen, [], {}, true).status).toBe('violation');
  expect(judgeUnder(seen, [], { expectedExits: ['SIGSEGV'] }, true).status).toBe('excused');
});

it('an abort that does not name the error is a doubt, which a declaration decides', () => {
  const { seen } = observeExit({ code: 128 + 6, log: 'giving up', failedCall: 'fsync failed' });
  expect(judgeUnder(seen, [], {}, true).status).toBe('doubt');
  expect(judgeUnder(seen, [], { expectedExits: ['giving up'] }, true).status).toBe('excused');
  expect(judgeUnder(seen, [], { mustSurvive: ['disk'] }, true).status).toBe('violation');
});
