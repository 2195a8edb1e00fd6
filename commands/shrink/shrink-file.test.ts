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

it('tries the key of the verdict first, so that other keys cost no checks', async () => {
  const countChecks = async (keys: number) => {
    const operations = Array.from({ length: keys }, (_, key) => [
      { key, f: 'write', value: 7 },
      { key, f: 'write', value: 8 },
      { key, f: 'read', value: key === keys - 1 ? 7 : 8 },
    ]).flat();
    const lines = operations.flatMap((each) => [
      { ...each, process: 0, type: 'invoke', ...(each.f === 'read' && { value: null }) },
      { ...each, process: 0, type: 'ok' },
    ]);
    const run = join(directory, `${keys}.jsonl`);
    writeFileSync(run, lines.map((line) => JSON.stringify(line)).join('\n'));
    const shrunk = await shrink({ run });
    expect(shrunk).toMatchObject({ before: 3 * keys, after: 3 });
    return shrunk.kind === 'history' ? shrunk.checks : Number.NaN;
  };
  expect(await countChecks(200)).toBe(await countChecks(2));
});
