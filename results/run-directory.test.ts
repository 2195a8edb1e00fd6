import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { createRunDirectory } from './run-directory.ts';

const store = createSuiteDirectory();

it.each([
  ['bench-@shop/orders', 'bench-@shop-orders'],
  ['bench-../../orders', 'bench-..-..-orders'],
])('the results of %s are in one directory', async (given, expected) => {
  const { path, name } = await createRunDirectory(store, given, new Date());
  expect([dirname(path), name]).toEqual([join(store, expected), expected]);
  expect(realpathSync(join(store, 'latest'))).toBe(path);
});
