import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import type { FileLayout } from './layout.ts';
import { copyProject, listWrittenFiles } from './project-copy.ts';
import { listProjectEntries } from './project-entries.ts';

const root = createSuiteDirectory();
const manyModules = Array.from({ length: 400 }, (_, at) => `app/node_modules/${at}.js`);

/** The nodes start in `app`. A number is the size of a sparse file. */
function createProject(hasView: boolean, files: readonly (string | [string, number])[]) {
  const project = realpathSync(mkdtempSync(join(root, 'project-')));
  for (const file of files) {
    const [name, size] = typeof file === 'string' ? [file] : file;
    const path = join(project, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'old');
    if (size !== undefined) truncateSync(path, size);
    utimesSync(path, 1, 1);
  }
  const workDir = join(project, '.dtest-work-now');
  const copy = join(workDir, 'copy');
  const layout: FileLayout = {
    project,
    cwd: join(project, 'app'),
    workDir,
    directory: workDir,
    hasView,
    copies: [{ path: copy, nodes: ['n1'], nodesDirectory: '' }],
  };
  return { project, copy, layout };
}

it('a copy has the project without its runs, and shows what a node wrote', async () => {
  const run = 'store/rw/2030-01-01T00-00-00.000/test.json';
  const files = ['app/state', 'app/target/state', 'shared/a.js', 'store/c.go', run, ...manyModules];
  const { project, copy, layout } = createProject(false, files);
  symlinkSync(join(project, 'shared/a.js'), join(project, 'app/absolute'));
  symlinkSync('../../elsewhere', join(project, 'app/outside'));
  await copyProject(layout, listProjectEntries(layout), copy);

  expect(readdirSync(copy)).toEqual(['app', 'shared', 'store']);
  expect(readdirSync(join(copy, 'store'), { recursive: true })).toEqual(['c.go', 'rw']);
  expect(statSync(join(copy, 'app/state')).mtimeMs).toBe(1000);
  expect(lstatSync(join(copy, 'app/node_modules')).isSymbolicLink()).toBe(true);
  expect(readlinkSync(join(copy, 'app/outside'))).toBe(join(dirname(project), 'elsewhere'));
  const written = ['app/absolute', 'app/state', 'app/target/state'];
  for (const path of written) writeFileSync(join(copy, path), 'new');
  expect(listWrittenFiles(copy, 2000)).toEqual(['app/state', 'app/target/state', 'shared/a.js']);
  for (const path of written) expect(readFileSync(join(project, path), 'utf8')).toBe('old');
});

it('a view copies only what is small and in the directory of the nodes', () => {
  const { project, layout } = createProject(true, [
    'README',
    'docs/page',
    'app/data/db',
    ['app/videos/one', 600e6],
    ...manyModules,
  ]);
  const entries = listProjectEntries(layout).map(
    ({ path, isCopied }) => `${isCopied ? 'copy' : 'mount'} ${relative(project, path)}`,
  );
  expect(entries).toEqual([
    'copy README',
    'copy app',
    'copy app/data',
    'copy app/data/db',
    'mount app/node_modules',
    'mount app/videos',
    'mount docs',
  ]);
});

it('without a view, a project that is too large to copy is refused by its large directory', () => {
  const { project, layout } = createProject(false, ['app/a.js', ['dumps/monday', 3e9]]);
  expect(() => listProjectEntries(layout)).toThrow(`reached that in ${project}/dumps; move`);
});
