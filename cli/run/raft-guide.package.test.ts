import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { resolveInstalled } from '../testing/installation.ts';

const cwd = createSuiteDirectory();
const guide = readFileSync(join(import.meta.dirname, '../../docs/topologies.md'), 'utf8');
const page = guide.split('\n## ').find((each) => each.startsWith('Test your Raft\n')) ?? '';
const commands = [...page.matchAll(/^\$ dtest (.*)/gm)].map(([, line]) => line!);

it('every command of the guide to Raft tests the system file', () => {
  expect(commands.length).toBeGreaterThan(1);
  for (const command of commands) expect(command).toContain('--system ./dtest.system.ts');
});

it('the gate of that guide fails for a store whose replicas diverge', async () => {
  writeFileSync(join(cwd, 'dtest.system.ts'), /```ts\n([^]*?)```/.exec(page)![1]!);
  const store = join(import.meta.dirname, '../testing/skipping-store.ts');
  writeFileSync(join(cwd, 'server'), `#!/bin/sh\nexec '${process.execPath}' '${store}'\n`, {
    mode: 0o755,
  });
  const dtest = resolveInstalled('node_modules/.bin/dtest');
  const { exitCode, all } = await execa(dtest, commands[0]!.split(' '), {
    cwd,
    reject: false,
    all: true,
  });
  expect(exitCode, all).toBe(1);
  expect(readFileSync(join(cwd, 'dtest.xml'), 'utf8')).toContain('diverged replicas');
});
