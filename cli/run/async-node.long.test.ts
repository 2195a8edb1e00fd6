import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inProcess } from '../testing/in-process.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-async-node-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

function save(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

function saveNode(name: string, fields: string, imports = ''): string {
  const definition = `export default defineNode({ name: '${name}', ${fields} });`;
  return save(`${name}.node.ts`, `import { defineNode } from 'dtest';${imports}\n${definition}`);
}

async function dtest(...args: readonly string[]) {
  const { stdout, stderr } = await inProcess(directory, [...args, '--json']);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as { valid: string; reason: string; path: string; notes: string[] };
}

const briefly = ['--time', '1s', '--rate', '30', '--nemesis', 'none'];
const root = join(import.meta.dirname, '../..');
const yjs = join(root, 'examples/async-node/yjs.node.ts');

it('a campaign accepts Yjs, and finds a reused client ID that its seed reproduces', async () => {
  const options = [
    '--systems',
    yjs,
    '--workloads',
    'set',
    '--stale-reads',
    'allow',
    '--settle',
    '3s',
  ];
  const load = [
    '--time',
    '2s',
    '--rate',
    '100',
    '--nemesis',
    'power:after-sending',
    '--nemesis-interval',
    '300ms',
  ];
  const args = [
    'campaign',
    ...options,
    ...load,
    '--swarm',
    'off',
    '--seeds',
    '1..3',
    '--workers',
    '1',
    '--save',
    '1',
  ];
  const correct = await dtest(...args);
  expect(correct.valid, correct.reason).toBe('valid');
  expect((await dtest(...args, '--set', 'clientId=fixed', '--fail-fast')).valid).toBe('invalid');
  expect((await dtest('replay', 'latest')).notes).toEqual(['the same history, byte for byte']);
});

it.each(['sim', 'local'])(
  'connections, files and the console work in the world %s',
  async (world) => {
    const file = join(root, 'systems/bundled/async-node/testing/relay.node.js');
    const { valid, reason, path } = await dtest(
      'run',
      '--system',
      file,
      '--world',
      world,
      ...briefly,
    );
    expect(valid, reason).toBe('valid');
    expect(readFileSync(resolve(directory, path, 'nodes/n1/node.log'), 'utf8')).toMatch(
      /stored \d/,
    );
  },
);

it('an invariant sees the described state, and the explanation quotes the console', async () => {
  const file = saveNode(
    'counting',
    `main(env) {
      const seen = new Set();
      env.serve(({ value }) => { console.log('handling', value); seen.add(value); });
      return () => ({ seen });
    },
    invariants: [{ name: 'few values', watch: () => ({ check: (node, { seen }) => seen instanceof Set && seen.size > 2 ? 'too many' : null }) }]`,
  );
  const { exitCode, stdout } = await inProcess(directory, [
    'run',
    '--system',
    file,
    '-w',
    'sim',
    ...briefly,
    '--seed',
    '1',
  ]);
  expect([exitCode, stdout]).toEqual([
    1,
    expect.stringMatching(/too many[^]*has logged:\n +\| .* handling /),
  ]);
});

it('a crash is the headline, not the anomaly that follows it', async () => {
  const fields = `main(env) { env.serve(() => 'never written'); setTimeout(() => { throw new Error('first'); }, 500); }`;
  const { reason } = await dtest(
    'run',
    '--system',
    saveNode('crashing', fields),
    '-w',
    'sim',
    ...briefly,
  );
  expect(reason).toMatch(/^n\d threw Error: first/);
});

it('the workload leader needs only a status', async () => {
  const fields = (leaders: string) => `main: (env) => {
      const isLeader = () => env.self === 'n1' || (${leaders}.includes(env.self) && performance.now() > 500);
      return () => ({ role: isLeader() ? 'leader' : 'follower', leader: isLeader() ? undefined : 'n1', term: 1 });
    }, status: (state) => state`;
  const run = (name: string, leaders: string) =>
    dtest(
      'run',
      'leader',
      '--system',
      saveNode(name, fields(leaders)),
      '-w',
      'sim',
      '--settle',
      '1s',
      ...briefly,
    );
  const correct = await run('one-leader', '[]');
  expect(correct.valid, correct.reason).toBe('valid');
  expect((await run('two-leaders', `['n2']`)).valid).toBe('invalid');
});

it('replaced modules apply in packages too, and missing ones can be caught', async () => {
  save(
    'node_modules/speedy/index.js',
    `try { require('accelerator'); } catch {} require('dgram'); module.exports = () => require('node:net').answer;`,
  );
  save('net.cjs', `exports.answer = 'replaced';`);
  const fields = `modules: { net: './net.cjs', dgram: null }, main() { throw new Error(speedy()); }`;
  const file = saveNode('replacing', fields, `import speedy from 'speedy';`);
  const { reason } = await dtest('run', '--system', file, '-w', 'sim', ...briefly);
  expect(reason).toMatch(/threw Error: replaced/);
});

it.each([
  ['run', '--world', 'sim', '--system'],
  ['campaign', '--seeds', '1..5', '--workers', '1', '--systems'],
])('%s exits with 255 if a node uses the real machine', async (...command) => {
  const file = saveNode(
    'escaping',
    `main() {\ntry { http.createServer(); } catch {} }`,
    `import http from 'node:http';`,
  );
  const { exitCode, stderr } = await inProcess(directory, [...command, file, ...briefly]);
  expect([exitCode, stderr]).toEqual([
    255,
    expect.stringMatching(/used http\.createServer[^]*escaping\.node\.ts:3:/),
  ]);
});

it('invariants without a state are refused, not passed', async () => {
  const file = saveNode(
    'stateless',
    `main() {}, invariants: [{ name: 'x', watch: () => ({ check: () => 'always' }) }]`,
  );
  const { exitCode, stderr } = await inProcess(directory, [
    'run',
    '--system',
    file,
    '-w',
    'sim',
    ...briefly,
  ]);
  expect([exitCode, stderr]).toEqual([
    255,
    expect.stringContaining('without a function that describes'),
  ]);
});

it('a real node of a protocol gets the packages that it imports', async () => {
  save('project/node_modules/cells/index.js', 'exports.createCells = () => new Map();');
  const file = save(
    'project/cells.protocol.ts',
    `import { defineProtocol } from 'dtest';
    import { createCells } from 'cells';
    export default defineProtocol({
      name: 'cells', nodes: 1, init: () => createCells(), step: () => [],
      invoke(cells, { id, op, key, value }) {
        if (op === 'write') cells.set(key, value);
        return [{ kind: 'reply', id, reply: { kind: 'ok', value: cells.get(key) ?? null } }];
      },
    });`,
  );
  const { valid, reason } = await dtest('run', '--system', file, '--world', 'local', ...briefly);
  expect(valid, reason).toBe('valid');
});

it('a real node of a protocol says why its packages could not be bundled', async () => {
  // Node.js never loads the second file.
  save('broken/node_modules/lazy/index.js', `exports.load = () => require('./later.js');`);
  save('broken/node_modules/lazy/later.js', 'const = ;');
  const file = save(
    'broken/lazy.protocol.ts',
    `import { defineProtocol } from 'dtest';
    import { load } from 'lazy';
    export default defineProtocol({ name: 'lazy', nodes: 1, init: () => ({ load }), step: () => [] });`,
  );
  const args = ['run', '--system', file, '--world', 'local', ...briefly];
  const { stdout, stderr } = await inProcess(directory, args);
  expect(stdout + stderr).toMatch(/could not bundle the packages: [^]*later\.js/);
  expect(stdout + stderr).not.toContain('npm install');
});

it.each([
  ['a CommonJS package', 'needy', true],
  ['an ES module package', 'needy/index.mjs', true],
  ['the file itself', 'absent', false],
])('a module that %s misses is named, with advice that fits', async (_, specifier, isAdvised) => {
  save('node_modules/needy/index.js', `require('absent');`);
  save('node_modules/needy/index.mjs', `import 'absent';`);
  const file = saveNode(specifier.replace(/\W/g, '-'), 'main() {}', `import '${specifier}';`);
  const { stderr } = await inProcess(directory, ['run', '--system', file, '-w', 'sim']);
  expect(stderr).toContain("'absent'");
  expect(stderr.includes('import()')).toBe(isAdvised);
});
