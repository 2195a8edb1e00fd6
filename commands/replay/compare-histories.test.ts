import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { compareHistories } from './compare-histories.ts';

const root = createSuiteDirectory();

function directoryWith(...lines: readonly string[]): string {
  const directory = mkdtempSync(join(root, 'run-'));
  writeFileSync(join(directory, 'history.jsonl'), lines.map((line) => `${line}\n`).join(''));
  return directory;
}

const [invoke, fail, telling, other] = [
  '{"index":0,"phase":"invoke","value":[1,2]}',
  '{"index":1,"phase":"fail","value":[1,2],"error":"CASFAIL"}',
  '{"index":1,"phase":"fail","value":[1,2],"reason":"mismatch","error":"CASFAIL"}',
  '{"index":1,"phase":"fail","value":[1,2],"reason":"refused","error":"BUSY"}',
] as const;

it.each([
  ['the same, byte for byte', [invoke, telling], [invoke, telling], 'byte for byte'],
  [
    'the same where the saved one does not say why',
    [invoke, fail],
    [invoke, telling],
    'except for',
  ],
  ['another one where something else differs', [invoke, fail], [invoke, other], 'from line 2'],
  ['another one where the reasons differ', [invoke, other], [invoke, telling], 'from line 2'],
  ['another one where it ends before', [invoke, fail], [invoke], 'from line 2'],
  ['another one where it goes on', [invoke], [invoke, telling], 'from line 2'],
])('a history is %s', (_, saved, again, words) => {
  expect(compareHistories(directoryWith(...saved), directoryWith(...again)).note).toContain(words);
});
