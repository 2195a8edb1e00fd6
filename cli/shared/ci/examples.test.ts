import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { examples } from '../../testing/workflow.ts';

it.each([
  'github/campaign.yml',
  'github/correctness.yml',
  'github/nightly.yml',
  'github/performance.yml',
  'gitlab/.gitlab-ci.yml',
])("%s tests the project's system file until it is edited", (name) => {
  const text = readFileSync(join(examples, name), 'utf8');
  const systems = text.matchAll(/^ +SYSTEM\w*: (?:\.\/)?(.*)$/gmu).map(([, value]) => value);
  expect([...systems]).toEqual(['dtest.system.ts']);
});
