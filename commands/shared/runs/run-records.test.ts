import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { invalidRun } from '../../../reports/testing/invalid-run.ts';
import { createRunDirectory, timelineFile } from '../../../results/run-directory.ts';
import { withRecords } from './run-records.ts';

const store = createSuiteDirectory();

it('a timeline that cannot be written is reported, and still reaches the report', async () => {
  const directory = await createRunDirectory(store, 'unwritable', new Date());
  mkdirSync(join(directory.path, timelineFile));
  const { run, problems } = await withRecords({ ...invalidRun(), path: directory.path }, directory);
  expect(problems).toEqual([expect.stringContaining('timeline.log could not be written')]);
  expect(run).toHaveProperty('timeline');
});

it('a timeline and a story that cannot be built are reported', async () => {
  const directory = await createRunDirectory(store, 'unreadable', new Date());
  const run = { ...invalidRun(), path: directory.path };
  const events = (): never => {
    throw new Error('the history is gone');
  };
  const { problems } = await withRecords(
    { ...run, history: { ...run.history, events } },
    directory,
  );
  expect(problems).toEqual([
    'timeline.log could not be built: the history is gone',
    'the story could not be made: the history is gone',
  ]);
});
