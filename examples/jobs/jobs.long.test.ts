import { cpSync } from 'node:fs';
import { expect, it } from 'vitest';
import { listCommands, readPage } from '../../cli/testing/printed-commands.ts';
import { createWorkspace } from '../../cli/testing/workspace.ts';

const page = 'docs/clients.md';
const { directory, dtest, read, write } = createWorkspace({ hasReports: false });
cpSync(import.meta.dirname, directory, { recursive: true });
write('package.json', '{ "type": "module" }');

it.each(['lock', 'queue'])(
  'the %s of the manual is valid, and run names the next command',
  async (name) => {
    const file = `./${name}.system.ts`;
    expect(readPage(page)).toContain(read(file));
    const [command = ''] = listCommands(page).filter((line) => line.includes(file));
    const { stdout, stderr } = await dtest(command.replace('dtest ', ''));
    expect(stdout, stderr).toMatch(/^✓ VALID/u);
    expect(stdout).toContain(`\nnext       dtest campaign ${file} `);
  },
);

it('try reports a lock that is granted twice, because all clients name one owner', async () => {
  const file = write('one-owner.ts', read('lock.system.ts').replaceAll('{client}', 'me'));
  const { stdout } = await dtest(`try --system ./${file} --world local`);
  expect(stdout).toMatch(/^✗ lock: .*the lock was granted twice/mu);
  expect(stdout.match(/< 200 \{"token":1\}/g)).toHaveLength(2);
  expect(stdout).toContain('write {client} in its place');
});
