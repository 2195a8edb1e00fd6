import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { replay, run } from '../../index.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';
import { listFaultWindows } from '../../runner/faults/fault-windows.ts';
import { testSchedules } from '../testing/schedules.ts';

const store = createSuiteDirectory();
skipReportsInFile();
await testSchedules('local', 3);

it('a replay injects an optional fault, even if no other fault needs the network', async () => {
  const nemesis = [{ fault: 'ambush:idle-leader', at: '1s', for: '1s' }];
  const { path } = await run({ world: 'local', store, nodes: 3, rate: 30, time: '3s', nemesis });
  // Stands for a default run that failed during its first fault.
  const file = join(path, 'test.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"isScheduled"', '"isOptional"'));

  const { runs } = await replay({ run: path, store });
  expect(runs.flatMap((each) => listFaultWindows(each.run.history))).toMatchObject([
    { fault: 'ambush', error: undefined },
  ]);
});
