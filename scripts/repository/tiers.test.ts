import { globSync, readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { expect, it } from 'vitest';
import { beyondGate, inGate, suites } from './tiers.ts';

const root = join(import.meta.dirname, '../..');
const files = globSync('**/*.{test,spec}.*', {
  cwd: root,
  exclude: ['**/node_modules', 'dist', 'store'],
});
const findSuite = (file: string) =>
  Object.keys(suites).find((name) => file.endsWith(`.${name}.test.ts`));
const isIn = (globs: readonly string[], file: string) =>
  globs.some((glob) => matchesGlob(file, glob));

function readStages(tier: string): string[] {
  const script = readFileSync(join(root, '.ci/run'), 'utf8');
  return new RegExp(`^readonly ${tier}_stages=\\((.*)\\)$`, 'm').exec(script)![1]!.split(' ');
}

it('each test file belongs to exactly one tier; list a new slow file in scripts/repository/tiers.ts', () => {
  const isPlain = (file: string) => file.endsWith('.test.ts') && findSuite(file) === undefined;
  const isInGate = (file: string) => isPlain(file) || isIn(inGate, file);
  expect(files.length).toBeGreaterThan(500);
  expect(files.filter((file) => isInGate(file) === isIn(beyondGate, file))).toEqual([]);
});

it('the tier of each file has a stage for its suite', () => {
  const gate = readStages('gate');
  const slowInGate = files.filter((file) => isIn(inGate, file));
  expect(slowInGate.filter((file) => !gate.includes(findSuite(file)!))).toEqual([]);
  expect([...gate, ...readStages('all')]).toEqual(expect.arrayContaining(Object.keys(suites)));
});

it('the tiers name no file that is gone', () => {
  const globs = [...inGate, ...beyondGate];
  expect(globs.filter((glob) => !files.some((file) => matchesGlob(file, glob)))).toEqual([]);
});
