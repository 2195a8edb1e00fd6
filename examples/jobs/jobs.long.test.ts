import { cpSync } from 'node:fs';
import { expect, it } from 'vitest';
import { createWorkspace } from '../../cli/testing/workspace.ts';

const { directory, dtest, read, write } = createWorkspace({ hasReports: false });
cpSync(import.meta.dirname, directory, { recursive: true });
write('package.json', '{ "type": "module" }');

it.each(['lock', 'queue'])('the %s is valid, and run names the next command', async (name) => {
  const file = `./${name}.system.ts`;
  const { stdout, stderr } = await dtest(
    `run ${file} --world local --nemesis none --time 3s --rate 100`,
  );
  expect(stdout, stderr).toMatch(/^✓ VALID/u);
  expect(stdout).toContain(`\nnext       dtest campaign ${file} `);
});

it('try reports a lock that is granted twice, because all clients name one owner', async () => {
  const file = write('one-owner.ts', read('lock.system.ts').replaceAll('{client}', 'me'));
  const { stdout } = await dtest(`try --system ./${file} --world local`);
  expect(stdout).toMatch(/^✗ lock: .*the lock was granted twice/mu);
  expect(stdout.match(/< 200 \{"token":1\}/g)).toHaveLength(2);
  expect(stdout).toContain('write {client} in its place');
});
