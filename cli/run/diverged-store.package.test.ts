import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { resolveInstalled } from '../testing/installation.ts';

const cwd = createSuiteDirectory();
const system = `import { defineSystem, http } from 'dtest';

export default defineSystem({
  name: 'store',
  command: './server',
  env: ({ id, address, dataDir, peers }) => ({
    NODE_ID: id,
    LISTEN: address,
    DATA_DIR: dataDir,
    PEERS: peers.map((peer) => \`\${peer.id}=\${peer.url}\`).join(),
  }),
  leader: 'GET /status -> isLeader, term, applied, hash',
  leaderReports: { term: 'election', hash: 'exact' },
  client: http(
    {
      read: 'GET /kv/{key} -> value',
      write: 'PUT /kv/{key} {"value": {value}}',
      cas: 'POST /kv/{key}/cas {"from": {from}, "to": {to}}',
    },
    { fail: [503] },
  ),
});
`;

it('the default faults expose a store whose replicas diverge', async () => {
  writeFileSync(join(cwd, 'dtest.system.ts'), system);
  const store = join(import.meta.dirname, '../testing/skipping-store.ts');
  writeFileSync(join(cwd, 'server'), `#!/bin/sh\nexec '${process.execPath}' '${store}'\n`, {
    mode: 0o755,
  });
  const dtest = resolveInstalled('node_modules/.bin/dtest');
  const { exitCode, all } = await execa(dtest, ['run', 'register', '--junit', 'dtest.xml'], {
    cwd,
    reject: false,
    all: true,
  });
  expect(exitCode, all).toBe(1);
  expect(readFileSync(join(cwd, 'dtest.xml'), 'utf8')).toContain('diverged replicas');
});
