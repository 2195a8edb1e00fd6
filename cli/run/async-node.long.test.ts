import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createWorkspace } from '../testing/workspace.ts';

const { dtest, json, read, write } = createWorkspace({ hasReports: false });

function saveNode(name: string, fields: string, imports = ''): string {
  const definition = `export default defineNode({ name: '${name}', ${fields} });`;
  return write(`./${name}.node.ts`, `import { defineNode } from 'dtest';${imports}\n${definition}`);
}

const briefly = '--time 1s --rate 30 --nemesis none';
const root = join(import.meta.dirname, '../..');
const yjs = join(root, 'examples/async-node/yjs.node.ts');

it('a campaign accepts Yjs, and finds a reused client ID that its seed reproduces', async () => {
  const campaign =
    'campaign --workloads set --stale-reads allow --settle 3s --time 2s --rate 100 ' +
    '--nemesis power:after-sending --nemesis-interval 300ms --swarm off --seeds 1..3 --workers 1 --save 1';
  const correct = await json(campaign, '--systems', yjs);
  expect(correct.valid, correct.reason).toBe('valid');
  const broken = await json(`${campaign} --set clientId=fixed --fail-fast`, '--systems', yjs);
  expect(broken.valid).toBe('invalid');
  expect((await json('replay latest')).notes).toEqual(['the same history, byte for byte']);
});

it.each(['sim', 'local'])(
  'connections, files and the console work in the world %s',
  async (world) => {
    const file = join(root, 'systems/bundled/async-node/testing/relay.node.js');
    const { valid, reason, path } = await json(`run --world ${world} ${briefly} --system`, file);
    expect(valid, reason).toBe('valid');
    expect(read(path, 'nodes/n1/node.log')).toMatch(/stored \d/);
  },
);

it('an invariant sees the described state, and the explanation quotes the console', async () => {
  const file = saveNode(
    'counting',
    `baseline: false,
    main(env) {
      const seen = new Set();
      env.serve(({ value }) => { console.log('handling', value); seen.add(value); });
      return () => ({ seen });
    },
    invariants: [{ name: 'few values', watch: () => ({ check: (node, { seen }) => seen instanceof Set && seen.size > 2 ? 'too many' : null }) }]`,
  );
  const { exitCode, stdout } = await dtest(`run -w sim --seed 1 ${briefly} --system`, file);
  expect([exitCode, stdout]).toEqual([
    1,
    expect.stringMatching(/too many[^]*has logged:\n +\| .* handling /),
  ]);
});

it('a crash is the headline, not the anomaly that follows it', async () => {
  const fields = `baseline: false, main(env) {
    if (env.self === 'n1') setTimeout(() => { throw new Error('first'); }, 500);
    else setTimeout(() => env.serve(() => 'never written'), 600);
  }`;
  const file = saveNode('crashing', fields);
  const { reason, path } = await json(`run -w sim --seed 1 ${briefly} --system`, file);
  expect(reason).toMatch(/^n1 threw Error: first/);
  expect(read(path, 'results.json')).toContain('not linearizable');
});

it.each([
  ['failing', `throw new Error('not wired')`, 'unknown', /^baseline failed.*not wired.*env\.serve/],
  [
    'unconnected',
    `return op === 'read' ? data.get(key) : void data.set(key, value)`,
    'unknown',
    /do not form one cluster/,
  ],
  ['throwing', `setImmediate(() => data.missing())`, 'invalid', /^n\d threw TypeError/],
])('the baseline stops an adapter that is %s', async (name, body, valid, reason) => {
  const fields = `main(env) { const data = new Map(); env.serve(({ op, key, value }) => { ${body}; }); }`;
  const result = await json(`run -w sim ${briefly} --system`, saveNode(name, fields));
  expect([result.valid, result.reason]).toEqual([valid, expect.stringMatching(reason)]);
});

it('a node that ignores keys is not blamed for the values of the baseline or of earlier keys', async () => {
  const fields = `nodes: 1, main(env) { let cell; env.serve(({ op, value }) => op === 'read' ? cell : void (cell = value)); }`;
  const flags = '-w sim --time 2s --rate 500 --nemesis pause --nemesis-interval 500ms --seed 1';
  const run = async (keys: number) =>
    (await json(`run ${flags} --keys ${keys} --system`, saveNode('cell', fields))).valid;
  expect([await run(2), await run(1)]).toEqual(['unknown', 'valid']);
});

it('the workload leader needs only a status', async () => {
  const fields = (leaders: string) => `main: (env) => {
      const isLeader = () => env.self === 'n1' || (${leaders}.includes(env.self) && performance.now() > 500);
      return () => ({ role: isLeader() ? 'leader' : 'follower', leader: isLeader() ? undefined : 'n1', term: 1 });
    }, status: (state) => state`;
  const run = (name: string, leaders: string) =>
    json(`run leader -w sim --settle 1s ${briefly} --system`, saveNode(name, fields(leaders)));
  const correct = await run('one-leader', '[]');
  expect(correct.valid, correct.reason).toBe('valid');
  expect((await run('two-leaders', `['n2']`)).valid).toBe('invalid');
});

it('replaced modules apply in packages too, and missing ones can be caught', async () => {
  write(
    'node_modules/speedy/index.js',
    `try { require('accelerator'); } catch {} require('dgram'); module.exports = () => require('node:net').answer;`,
  );
  write('net.cjs', `exports.answer = 'replaced';`);
  const fields = `modules: { net: './net.cjs', dgram: null }, main() { throw new Error(speedy()); }`;
  const file = saveNode('replacing', fields, `import speedy from 'speedy';`);
  const { reason } = await json(`run -w sim ${briefly} --system`, file);
  expect(reason).toMatch(/threw Error: replaced/);
});

it.each(['run --world sim --system', 'campaign --seeds 1..5 --workers 1 --systems'])(
  '%s exits with 255 if a node uses the real machine',
  async (command) => {
    const file = saveNode(
      'escaping',
      `main() {\ntry { http.createServer(); } catch {} }`,
      `import http from 'node:http';`,
    );
    const { exitCode, stderr } = await dtest(`${command} ${file} ${briefly}`);
    expect([exitCode, stderr]).toEqual([
      255,
      expect.stringMatching(/used http\.createServer[^]*escaping\.node\.ts:3:/),
    ]);
  },
);

it('invariants without a state are refused, not passed', async () => {
  const file = saveNode(
    'stateless',
    `main() {}, invariants: [{ name: 'x', watch: () => ({ check: () => 'always' }) }]`,
  );
  const { exitCode, stderr } = await dtest(`run -w sim ${briefly} --system`, file);
  expect([exitCode, stderr]).toEqual([
    255,
    expect.stringContaining('without a function that describes'),
  ]);
});

it('a real node of a protocol gets the packages that it imports', async () => {
  write('project/node_modules/cells/index.js', 'exports.createCells = () => new Map();');
  const file = write(
    './project/cells.protocol.ts',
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
  const { valid, reason } = await json(`run --world local ${briefly} --system`, file);
  expect(valid, reason).toBe('valid');
});

it('a real node of a protocol says why its packages could not be bundled', async () => {
  // Node.js never loads the second file.
  write('broken/node_modules/lazy/index.js', `exports.load = () => require('./later.js');`);
  write('broken/node_modules/lazy/later.js', 'const = ;');
  const file = write(
    './broken/lazy.protocol.ts',
    `import { defineProtocol } from 'dtest';
    import { load } from 'lazy';
    export default defineProtocol({ name: 'lazy', nodes: 1, init: () => ({ load }), step: () => [] });`,
  );
  const { stdout, stderr } = await dtest(`run --world local ${briefly} --system`, file);
  expect(stdout + stderr).toMatch(/could not bundle the packages: [^]*later\.js/);
  expect(stdout + stderr).not.toContain('npm install');
});

it.each([
  ['a CommonJS package', 'needy', true],
  ['an ES module package', 'needy/index.mjs', true],
  ['the file itself', 'absent', false],
])('a module that %s misses is named, with advice that fits', async (_, specifier, isAdvised) => {
  write('node_modules/needy/index.js', `require('absent');`);
  write('node_modules/needy/index.mjs', `import 'absent';`);
  const file = saveNode(specifier.replace(/\W/g, '-'), 'main() {}', `import '${specifier}';`);
  const { stderr } = await dtest('run -w sim --system', file);
  expect(stderr).toContain("'absent'");
  expect(stderr.includes('import()')).toBe(isAdvised);
});
