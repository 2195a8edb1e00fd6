// Edits that `dtest try` finds by starting the cluster again, and writes to the file.
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { findNamespaceSupport } from '../../worlds/local/network-mode.ts';
import { run } from '../run/run.ts';
import { trySystem } from './try-system.ts';

const directory = createSuiteDirectory();
const server = JSON.stringify([process.execPath, join(import.meta.dirname, 'testing/copies.js')]);

/** `variables` is code that replaces some of the environment of a correct node. */
function writeSystem(fields: string, variables = ''): string {
  const file = join(mkdtempSync(join(directory, 'project-')), 'copies.system.mts');
  const source = `import { defineSystem, http } from ${JSON.stringify(join(import.meta.dirname, '../../index.ts'))};

export default defineSystem({
  name: 'copies',
  ${fields},
  command: ${server},
  env: ({ host, port, dataDir, peers, index }) => ({
    ...{ HOST: host, PORT: port, DATA_DIR: dataDir, PEERS: peers.map(({ url }) => url).join() },
    ${variables}
  }),
  client: http({ read: 'GET /keys/{key} -> value', write: 'PUT /keys/{key} {"value": {value}}' }),
});
`;
  writeFileSync(file, source);
  return file;
}

const options = { world: 'local', timeout: '10s' } as const;

/** Resolves with the verdict, and with the lines that were added to the file. */
async function apply(system: string): Promise<readonly string[]> {
  const before = readFileSync(system, 'utf8').split('\n');
  const { valid } = await trySystem({ system, ...options, apply: true });
  const added = readFileSync(system, 'utf8')
    .split('\n')
    .filter((line) => !before.includes(line));
  return [valid, ...added.map((line) => line.trim())];
}

it('does not excuse a lost write with `inMemory`', async () => {
  expect(await apply(writeSystem('nodes: 1', "FORGETS: '1',"))).toEqual(['invalid']);
});

it('a run obeys `inMemory`', async () => {
  const system = writeSystem('nodes: 1, inMemory: true', "FORGETS: '1',");
  const store = join(directory, 'store');
  await expect(run({ system, ...options, store, nemesis: 'kill' })).rejects.toThrow('`inMemory`');
});

it('kills a minority of a store in memory that must survive it, and counts a loss', async () => {
  const system = writeSystem("nodes: 3, inMemory: true, mustSurvive: ['kill']", "FORGETS: '1',");
  const test = {
    system,
    ...options,
    store: join(directory, 'store'),
    workload: 'rw',
    concurrency: 1,
  };
  await expect(run({ ...test, nemesis: 'kill:all' })).rejects.toThrow('only a minority');
  // A node that restarts never asks its peers for their data.
  const { valid, reason } = await run({ ...test, nemesis: 'kill', time: '5s', rate: 50 });
  expect([valid, reason]).toEqual(['invalid', expect.stringContaining('read → null')]);
});

it('does not excuse a store that has files, but loses its data', async () => {
  const system = writeSystem('nodes: 1', "FORGETS: '1', TOUCHES: '1',");
  expect(await apply(system)).toEqual(['invalid']);
});

it.runIf(findNamespaceSupport().tools !== undefined)(
  'finds the port that every node has built in',
  async () => {
    const system = writeSystem(
      'nodes: 2, startTimeoutMs: 10_000',
      "PORT: 17_532, OFFERED: port, HOST: '0.0.0.0',",
    );
    expect(await apply(system)).toEqual(['valid', 'fixedPorts: true,', 'port: 17532,']);
  },
);

it('proposes to move the clients to the role that accepts writes, but does not write that', async () => {
  const system = writeSystem(
    `roles: {
    standby: { kind: 'replicas', nodes: 1, dependsOn: ['main'] },
    main: { kind: 'server', nodes: 1, dependsOn: [], clients: false },
  }`,
    "READ_ONLY: index === 0 ? '1' : undefined,",
  );
  const source = readFileSync(system, 'utf8');
  const { valid, findings } = await trySystem({ system, ...options, apply: true });
  expect([valid, readFileSync(system, 'utf8')]).toEqual(['invalid', source]);
  expect(findings.flatMap(({ edit }) => edit?.after ?? [])).toEqual([
    expect.stringContaining("main: { kind: 'server', nodes: 1, dependsOn: [], clients: true },"),
    expect.stringContaining(
      "standby: { kind: 'server', nodes: 1, dependsOn: ['main'], clients: false },",
    ),
  ]);
});
