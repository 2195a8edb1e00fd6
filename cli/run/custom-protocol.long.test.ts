import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inProcess } from '../testing/in-process.ts';

const protocol = join(import.meta.dirname, '../../examples/protocol/register.protocol.ts');
let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-own-protocol-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

interface Json {
  readonly valid: string;
  readonly reason: string;
  readonly path: string;
  readonly notes: readonly string[];
  readonly combinations?: readonly { readonly system: string }[];
}

async function dtest(...args: readonly string[]): Promise<Json> {
  const { stdout, stderr } = await inProcess(directory, [...args, '--json']);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as Json;
}

it('a custom protocol is checked in the simulator, and a seed reproduces its bug', async () => {
  const cuts = ['--nemesis', 'partition', '--nemesis-interval', '200ms', '--rate', '300'];
  const args = ['run', '--system', protocol, '-w', 'sim', '--keys', '1', '-t', '1s', ...cuts];
  const run = (seed: number, readers: string): Promise<Json> =>
    dtest(...args, '--seed', `${seed}`, '--set', `readers=${readers}`);
  let seed = 5;
  let trusting = await run(seed, 'trusting');
  while (trusting.valid === 'valid' && seed < 40) trusting = await run((seed += 1), 'trusting');
  expect([trusting.valid, trusting.reason]).toEqual(['invalid', expect.stringContaining('read')]);
  const { notes } = await dtest('replay', trusting.path);
  expect(notes).toEqual(['the same history, byte for byte']);
  const careful = await run(seed, 'careful');
  expect(careful.valid, careful.reason).toBe('valid');
});

it('the same file runs as local processes', async () => {
  const args = ['--system', protocol, '-w', 'local', '-t', '3s', '--nemesis', 'none'];
  const { valid, reason } = await dtest('run', ...args);
  expect(valid, reason).toBe('valid');
});

it('a custom protocol runs in campaigns', async () => {
  const short = [
    '--nemesis-interval',
    '1s',
    '--nodes',
    '3',
    '--time',
    '4s',
    '--nemesis',
    'partition',
    '--swarm',
    'off',
  ];
  const { valid, combinations } = await dtest(
    'campaign',
    '--systems',
    protocol,
    '--seeds',
    '1..2',
    ...short,
  );
  expect([valid, combinations?.[0]?.system]).toEqual(['valid', 'majority-register']);
});

const paxos = join(import.meta.dirname, '../../examples/protocol/paxos.protocol.ts');
const briefly = ['--nodes', '1', '--time', '1s', '--rate', '30', '--nemesis', 'none'];

function campaign(file: string, ...args: readonly string[]): Promise<Json> {
  const options = ['--workers', '1', '--save', '0'];
  return dtest('campaign', '--systems', file, ...options, ...args);
}

it.each([
  ['early-promise', 'a promise is durable before it is sent'],
  ['accept-keeps-promise', 'an acceptor has promised what it accepted'],
])('the invariants of a custom protocol find %s', async (flaw, invariant) => {
  const summary = await campaign(paxos, '--set', `flaw=${flaw}`, '--seeds', '5..5');
  expect([summary.valid, JSON.stringify(summary)]).toEqual([
    'invalid',
    expect.stringContaining(invariant),
  ]);
});

it('a real node receives what it sends to itself', async () => {
  const args = ['--system', paxos, '-w', 'local', '--nodes', '1', '-c', '1', '--keys', '1'];
  const { valid, reason } = await dtest('run', ...args, '--ops', '60', '--nemesis', 'none');
  expect(valid, reason).toBe('valid');
});

/** Saves a protocol with one node, whose workload `tally` adds to a number. `result` is the code of a result. */
function saveTally(name: string, result: string): string {
  const file = join(directory, `${name}.protocol.ts`);
  writeFileSync(
    file,
    `import { defineProtocol, defineWorkload } from 'dtest';
    export default defineProtocol({
      name: '${name}',
      operations: ['add', 'read'],
      workloads: [defineWorkload({ name: 'tally', operations: { add: 2, read: null }, reads: ['read'], model: 'counter' })],
      init: () => ({}),
      step: () => [],
      invoke(sums, { id, op, key, value }) {
        sums[key] = (sums[key] ?? 0) + (op === 'add' ? value : 0);
        return [{ kind: 'log', message: op + ' handled' }, { kind: 'reply', id, reply: { kind: 'ok', value: ${result} } }];
      },
    });`,
  );
  return file;
}

it('a protocol has its own workload and log', async () => {
  const args = ['--system', saveTally('tally', 'sums[key]'), '-w', 'sim', ...briefly];
  const { valid, reason, path } = await dtest('run', ...args);
  expect(valid, reason).toBe('valid');
  expect(readFileSync(resolve(directory, path, 'nodes/n1/node.log'), 'utf8')).toContain(
    'add handled',
  );
});

it('a failure that its seed does not repeat is not a violation', async () => {
  const summary = await campaign(
    saveTally('random', 'Math.floor(1e9 * Math.random())'),
    ...briefly,
    '--seeds',
    '1..1',
    '--swarm',
    'off',
  );
  expect([summary.valid, JSON.stringify(summary)]).toEqual([
    'unknown',
    expect.stringMatching(/not deterministic.*the first time .* the second time/),
  ]);
});
