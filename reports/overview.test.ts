import { expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import { listOverview } from './overview.ts';
import { sampleRun } from './testing/sample-run.ts';

it('does not ask whether an unclear read took effect', () => {
  const run = sampleRun({ ops: 20 });
  const read = { process: 0, op: 'read', value: null } as const;
  const history = historyOf([
    { ...read, index: 0, timeNs: 0, phase: 'invoke' },
    { ...read, index: 1, timeNs: 1, phase: 'fail', reason: 'unclear', error: 'status 418' },
  ]);
  const stats = { ...run.results.stats, reasons: { unclear: 1 } };
  const results = { ...run.results, valid: 'unknown', stats } as const;
  expect(listOverview({ ...run, history, results })).toContainEqual([
    'unclear',
    '1 error had no certain meaning, such as: status 418',
  ]);
});
