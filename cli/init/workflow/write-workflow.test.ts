import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { fence, initProject } from '../generate/testing/init-project.ts';
import { writeWorkflow } from './write-workflow.ts';

const manifest = JSON.stringify({ type: 'module', devDependencies: { dtest: 'file:dtest.tgz' } });
const readme = [
  fence('cargo build --release'),
  fence(
    './target/release/kv --port 7001',
    'curl -X PUT localhost:7001/kv/a -d 5',
    'curl localhost:7001/kv/a',
  ),
  fence('cargo build --tests'),
].join('\n');
const files = { 'package.json': manifest, 'Cargo.toml': '', 'README.md': readme };

function readScripts(directory: string): readonly string[] {
  const text = readFileSync(join(directory, '.github/workflows/dtest.yml'), 'utf8');
  const { jobs } = parse(text) as { jobs: { test: { steps: { run?: string }[] } } };
  return jobs.test.steps.flatMap(({ run }) => run?.trim() ?? []);
}

it('builds the project as its README does, tests its system file, and ignores the results', async () => {
  const { directory } = await initProject({ ...files, '.gitignore': 'target' });
  await writeWorkflow({ directory, force: false });
  const scripts = readScripts(directory);
  expect(scripts[0]).toBe('npm install\ncargo build --release');
  expect(scripts.at(-1)).toContain(' ./dtest.system.ts ');
  await expect(writeWorkflow({ directory, force: false })).rejects.toThrow('--ci --force');
  await writeWorkflow({ directory, force: true });
  expect(readFileSync(join(directory, '.gitignore'), 'utf8')).toBe('target\n/store/\n');
});

it('does not hide a source directory that is called store', async () => {
  const { directory } = await initProject({ ...files, 'store/mod.rs': '' });
  await execa('sh', ['-c', 'git init --quiet && git add store'], { cwd: directory });
  await writeWorkflow({ directory, force: false });
  expect(readFileSync(join(directory, '.gitignore'), 'utf8')).toBe('/dtest-store/\n');
  expect(readScripts(directory).at(-1)).toContain('--store dtest-store');
});
