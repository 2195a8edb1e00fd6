import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { shrink } from './shrink.ts';

const directory = createSuiteDirectory();

it("shrinks the history in another tool's directory, which check accepts too", async () => {
  const lines = [
    [':write', 7, 7],
    [':write', 8, 8],
    [':read', 'nil', 7],
  ].flatMap(([f, input, output]) => [
    `{:process 0, :type :invoke, :f ${f}, :value ${input}}`,
    `{:process 0, :type :ok, :f ${f}, :value ${output}}`,
  ]);
  writeFileSync(join(directory, 'history.edn'), lines.join('\n'));
  expect(await shrink({ run: directory })).toMatchObject({
    reason: expect.stringContaining('stale read') as string,
  });
  expect(existsSync(join(directory, 'history.shrunk.jsonl'))).toBe(true);
});
