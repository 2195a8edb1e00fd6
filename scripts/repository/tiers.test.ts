import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listGateFiles, suites } from './tiers.ts';

const root = join(import.meta.dirname, '../..');

function readStages(tier: string): string[] {
  const script = readFileSync(join(root, '.ci/run'), 'utf8');
  return new RegExp(`^readonly ${tier}_stages=\\((.*)\\)$`, 'm').exec(script)![1]!.split(' ');
}

it('every test file has the suffix that Vitest searches for', () => {
  const exclude = ['**/node_modules', 'dist', 'store'];
  const files = globSync('**/*.{test,spec}.*', { cwd: root, exclude });
  expect(files.length).toBeGreaterThan(500);
  expect(files.filter((file) => !file.endsWith('.test.ts'))).toEqual([]);
});

it('every suite has a stage', () => {
  const stages = [...readStages('gate'), ...readStages('all')];
  expect(stages).toEqual(expect.arrayContaining(Object.keys(suites)));
});

it.each(Object.keys(suites))('the gate has the stage %s exactly if it has such tests', (suite) => {
  expect(listGateFiles(suite).length > 0).toBe(readStages('gate').includes(suite));
});
