import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { listSharedDirectories, shareDirectories } from './directories.ts';

const root = createSuiteDirectory();
const at = (path: string): string => join(root, path);
const same = (path: string) => ({ source: at(path), target: at(path) });

beforeAll(() => {
  for (const path of ['project/src', 'private/tmp', 'elsewhere'])
    mkdirSync(at(path), { recursive: true });
  symlinkSync('private/tmp', at('tmp'));
  symlinkSync('../elsewhere', at('project/store'));
});

it('a directory inside another one needs no mount, and the root and devices get none', () => {
  expect(shareDirectories([at('project/src'), at('project'), '/', '/dev'])).toEqual([
    same('project'),
  ]);
});

it('a directory behind a link appears under both paths', () => {
  expect(shareDirectories([at('tmp')])).toEqual([
    { source: at('private/tmp'), target: at('tmp') },
    same('private/tmp'),
  ]);
});

it('a link that leads out of the project brings its target', () => {
  expect(shareDirectories([at('project'), at('project/store')])).toEqual([
    same('project'),
    same('elsewhere'),
  ]);
});

it('a file that does not exist yet is shared through its nearest directory', () => {
  expect(listSharedDirectories([], [at('elsewhere/new/junit.xml')])).toContainEqual(
    same('elsewhere'),
  );
});
