import { expect, it } from 'vitest';
import type { Results } from '../../core/run/run.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { emptyExecution } from '../testing/finished-run.ts';
import { evaluateDespiteError } from './despite-error.ts';
import { UnsupportedUse } from '../../core/simulation/unsupported-use.ts';

function evaluateAfter(error: Error, valid: Validity, isRecorded: boolean) {
  return evaluateDespiteError(
    (onRecorded) => {
      if (isRecorded) onRecorded(emptyExecution);
      return Promise.reject(error);
    },
    () => Promise.resolve({ valid } as Results),
  );
}

const error = new Error('cannot stop n1\nno such process');

it('an error of the harness does not discard a violation, and becomes its first warning', async () => {
  const { results } = await evaluateAfter(error, 'invalid', true);
  expect(results).toEqual({
    valid: 'invalid',
    warnings: [{ summary: 'cannot stop n1', log: ['no such process'] }],
  });
});

it.each<[string, Error, Validity, isRecorded: boolean]>([
  ['the run is valid so far', error, 'valid', true],
  ['nothing was recorded', error, 'invalid', false],
  ['dtest cannot test that use', new UnsupportedUse('a real socket'), 'invalid', true],
  [
    'such a use is its cause',
    new Error('a hook failed', { cause: new UnsupportedUse('a real socket') }),
    'invalid',
    true,
  ],
])('the error is the result if %s', async (_, thrown, valid, isRecorded) => {
  await expect(evaluateAfter(thrown, valid, isRecorded)).rejects.toBe(thrown);
});
