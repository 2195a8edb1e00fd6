import { expect, it } from 'vitest';
import { classifyPath } from './data-paths.ts';

it.each([
  ['/data', 'data'],
  ['/data/target/log', 'data'],
  ['/target/app/log', 'data'],
  ['/target/app/lib/__pycache__/a.pyc', 'cache'],
  ['/tmp/hsperfdata_user/100', 'cache'],
  ['/database/log', 'other'],
  ['/target/app/target/db', 'other'],
  ['/home/user/.cache/db', 'other'],
  ['/dev/shm/db', 'memory'],
])('%s counts as %s', (path, kind) => {
  expect(classifyPath(path, '/target/app')).toBe(kind);
});
