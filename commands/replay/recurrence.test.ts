import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { writeJson } from '../../results/run-directory.ts';
import { findRecurrence } from './recurrence.ts';
import type { SavedTest } from '../shared/readers/read-test.ts';
import { calmPlan } from '../../runner/testing/finished-run.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';

const store = createSuiteDirectory();
const plan = calmPlan;
const { results } = sampleRun({ ops: 5, seconds: 1 });
const verdicts: Record<string, string> = { F: 'invalid', p: 'valid', '?': 'unknown' };

it.each([
  ['nothing is known', [], undefined, undefined],
  ['passes before a failure count', ['p', 'p p', 'F p'], undefined, { failures: 1, times: 5 }],
  ['later passes count too', ['F F p', 'p p'], undefined, { failures: 2, times: 5 }],
  [
    'passes of another program do not count',
    ['F F', 'p:fixed p:fixed'],
    undefined,
    { failures: 2, times: 2 },
  ],
  [
    'a rebuilt program counts if it fails',
    ['p:built F:built', 'p:fixed'],
    undefined,
    { failures: 1, times: 2 },
  ],
  ['a run without a verdict does not count', ['F ?'], undefined, { failures: 1, times: 1 }],
  ['a failure may never recur', ['p p'], undefined, { failures: 0, times: 2 }],
  ['the runs of shrink count', ['F', 'p'], { failures: 4, times: 5 }, { failures: 5, times: 7 }],
  ['impossible counts are ignored', [], { failures: 6, times: 5 }, undefined],
])('in the rate of recurrence, %s', async (name, commands, recurrence, expected) => {
  for (const [command, runs] of commands.entries()) {
    for (const [turn, word] of runs.split(' ').entries()) {
      const [letter = '', fingerprint] = word.split(':');
      const path = join(store, name, `${command}-${turn}`);
      const facts = { unchangedFrom: 'noon', replayStartedAt: command, fingerprint };
      await writeJson(join(path, 'test.json'), {
        schema: 2,
        name,
        startedAt: '',
        command: '',
        plan,
        facts,
      });
      await writeJson(join(path, 'results.json'), {
        schema: 2,
        ...results,
        valid: verdicts[letter],
      });
    }
  }
  const saved = { name, startedAt: 'noon', plan, facts: { recurrence } } as unknown as SavedTest;
  expect(await findRecurrence(saved, store, 'local')).toEqual(expected);
  expect(await findRecurrence(saved, store, 'docker')).toBeUndefined();
  const other = { ...saved, startedAt: 'midnight', facts: {} };
  expect(await findRecurrence(other, store, 'local')).toBeUndefined();
});
