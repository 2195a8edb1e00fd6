import { expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import type { Execution } from '../../runner/execution.ts';
import type { JudgeContext } from '../../runner/procedure.ts';
import { judge } from './examine.ts';

it('a run that was abandoned within a step says why it has no verdict', async () => {
  const execution = { cutShort: 'cut short by SIGTERM' } as Execution;
  const { checker } = await judge(execution, { checker: {} } as JudgeContext);
  expect(await checker.check(historyOf([]))).toMatchObject({
    valid: 'unknown',
    summary: 'the run did not finish: cut short by SIGTERM',
  });
});
