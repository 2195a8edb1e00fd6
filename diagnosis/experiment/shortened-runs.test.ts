import { expect, it } from 'vitest';
import type { FaultClass } from '../../core/faults/fault-class.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { FaultAct } from '../../core/verdict/cause.ts';
import type { RememberedBug } from '../bugs/matching.ts';
import type { RunCut } from '../../core/run/run.ts';
import {
  type ShortenedRun,
  type ShortenedRunBug,
  findNeededAct,
  maxExperimentRuns,
} from './shortened-runs.ts';

function createBug(failure: string, more: Partial<ShortenedRunBug> = {}): ShortenedRunBug {
  return { identity: { failure }, title: failure, faults: [], faultClasses: [], ...more };
}

const bug = createBug('wrong result');

/** Act N is at time N. `show` returns the bugs of the run with so many acts, or undefined to end the experiment. */
async function examine(
  count: number,
  show: (acts: number) => Partial<ShortenedRun> | undefined,
  remembered: readonly RememberedBug[] = [],
) {
  const acts = Array.from({ length: count }, (_, at): FaultAct => ({
    number: at + 1,
    atNs: at + 1,
    nodes: [],
    text: '',
  }));
  const tried: number[] = [];
  const ends: (number | undefined)[] = [];
  const run = ({ maxActs, workloadEndNs }: RunCut): Promise<ShortenedRun | undefined> => {
    ends.push(workloadEndNs);
    const own = acts.slice(0, maxActs);
    tried.push(own.length);
    const shown = show(own.length);
    return Promise.resolve(shown && { acts: own, bugs: [], hasGap: false, ...shown });
  };
  // The workload goes on for 1,000 ns after a violation.
  const subject = { bug, remembered, timeMs: 0.008, run };
  return { experiment: await findNeededAct(subject), tried, ends };
}

it('names an act with which the seed fails and without which it does not, whichever runs fail', async () => {
  const rng = rngOf(7, 'experiments');
  for (let round = 0; round < 300; round++) {
    const count = rng.int(0, rng.pick([3, 40]));
    const share = rng.pick([0, 0.1, 0.5, 0.9]);
    const fails = Array.from({ length: count + 1 }, (_, at) => at === count || rng.float() < share);
    const shown = { ...bug, atNs: rng.int(0, count) };
    const { experiment, tried } = await examine(count, (acts) => ({
      bugs: fails[acts] === true ? [shown] : [],
    }));
    expect(experiment?.runs).toBe(new Set(tried).size);
    expect(experiment?.outcome).toBe(fails[0] === true ? 'no-fault' : 'last-needed');
    if (experiment?.outcome !== 'last-needed') continue;
    const { number } = experiment.act;
    expect([fails[number - 1], fails[number]]).toEqual([false, true]);
    expect(tried).toEqual(expect.arrayContaining([number - 1, number]));
  }
});

it('tries no act after the violation if an earlier one suffices', async () => {
  const { tried } = await examine(100, (acts) => ({ bugs: acts < 4 ? [] : [{ ...bug, atNs: 4 }] }));
  expect(tried).toEqual([100, 0, 2, 3, 4]);
});

it.each([
  ['a wrong result', { atNs: 2 }, [undefined, undefined, 1002, 1002, 1005, 1003, 1004]],
  [
    'lost data',
    { atNs: 2, isStorageFailure: true },
    [undefined, 1002, 1002, 1002, 1005, 1003, 1004],
  ],
  ['an outage', {}, [undefined, undefined, undefined, undefined, undefined]],
] as const)(
  'ends the workload soon after %s and the last act, if it can',
  async (_, more, ends) => {
    const show = (acts: number) => ({ bugs: acts < 4 ? [] : [{ ...bug, ...more }] });
    expect(await examine(8, show)).toMatchObject({ ends, experiment: { act: { number: 4 } } });
  },
);

it('does not repeat a whole run that has been recorded', async () => {
  const whole = { acts: [], bugs: [bug], hasGap: false };
  const run = (): never => expect.unreachable();
  const experiment = await findNeededAct({ bug, remembered: [], timeMs: 1000, whole, run });
  expect(experiment).toMatchObject({ outcome: 'no-fault', runs: 1 });
});

it('ends after a fixed number of runs', async () => {
  const { experiment } = await examine(100_000, (acts) => ({ bugs: acts < 5 ? [] : [bug] }));
  expect(experiment).toMatchObject({ outcome: 'unfinished', runs: maxExperimentRuns });
});

it('does not take another bug for the failure, and says that it has seen one', async () => {
  const { experiment } = await examine(9, (acts) => ({
    bugs: [acts < 6 ? createBug('a crash') : { ...bug, summary: `read ${acts}` }],
  }));
  expect(experiment).toMatchObject({ act: { number: 6 }, otherBug: 'a crash', shownAs: 'read 6' });
});

const own = { ...bug, atNs: 4, isWrongResult: true } as const;
const other = createBug('another file', { isWrongResult: true });

it('takes any wrong result that no file covers for the failure', async () => {
  const { experiment } = await examine(30, (acts) => ({
    bugs: acts < 2 ? [] : [acts < 25 ? other : own],
  }));
  expect(experiment).toMatchObject({ outcome: 'last-needed', act: { number: 2 } });
  expect(experiment).not.toHaveProperty('otherBug');
});

it('names no act after a wrong result, although shorter runs quote a known one', async () => {
  const { experiment } = await examine(30, (acts) => ({ bugs: [acts < 25 ? other : own] }), [
    { ...other, status: 'known' },
  ]);
  // Only a run with the first four acts is known to have this wrong result too.
  expect(experiment).toMatchObject({ act: { number: 4 }, otherBug: 'another file' });
});

it('does not take a known bug with the same symptom for the failure', async () => {
  const needs: FaultClass[] = ['restart'];
  const { experiment } = await examine(
    9,
    (acts) => ({ bugs: [acts < 3 ? { ...bug, faultClasses: needs } : bug] }),
    [{ ...bug, status: 'known', needs }],
  );
  expect(experiment).toMatchObject({ outcome: 'last-needed', act: { number: 3 } });
});

it.each([
  ['is interrupted', undefined],
  ['meets a run whose check has not finished', { hasGap: true }],
])('keeps what it has shown if it %s', async (_, ending) => {
  const show = (acts: number) => (acts === 4 ? ending : { bugs: acts === 0 ? [] : [bug] });
  const { experiment } = await examine(16, show);
  expect(experiment).toMatchObject({ outcome: 'unfinished', act: { number: 8 } });
});

it.each([
  ['the seed does not repeat its failure', () => ({})],
  ['it ends after that repetition', (acts: number) => (acts === 5 ? { bugs: [bug] } : undefined)],
])('has no result if %s', async (_, show) => {
  expect((await examine(5, show)).experiment).toBeUndefined();
});
