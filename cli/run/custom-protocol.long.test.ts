import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createWorkspace } from '../testing/workspace.ts';

const protocol = join(import.meta.dirname, '../../examples/protocol/register.protocol.ts');
const { json, read, write } = createWorkspace({ hasReports: false });

it('a custom protocol is checked in the simulator, and a seed reproduces its bug', async () => {
  const line = 'run -w sim --keys 1 -t 1s --nemesis partition --nemesis-interval 200ms --rate 300';
  const run = (seed: number, readers: string) =>
    json(`${line} --seed ${seed} --set readers=${readers} --system`, protocol);
  let seed = 5;
  let trusting = await run(seed, 'trusting');
  while (trusting.valid === 'valid' && seed < 40) trusting = await run((seed += 1), 'trusting');
  expect([trusting.valid, trusting.reason]).toEqual(['invalid', expect.stringContaining('read')]);
  const { notes } = await json('replay', trusting.path);
  expect(notes).toEqual(['the same history, byte for byte']);
  const careful = await run(seed, 'careful');
  expect(careful.valid, careful.reason).toBe('valid');
});

it('the same file runs as local processes', async () => {
  const { valid, reason } = await json('run -w local -t 3s --nemesis none --system', protocol);
  expect(valid, reason).toBe('valid');
});

it('a custom protocol runs in campaigns', async () => {
  const line =
    'campaign --seeds 1..2 --nodes 3 --time 4s --nemesis partition --nemesis-interval 1s';
  expect(await json(`${line} --swarm off --systems`, protocol)).toMatchObject({
    valid: 'valid',
    combinations: [{ system: 'majority-register' }],
  });
});

const paxos = join(import.meta.dirname, '../../examples/protocol/paxos.protocol.ts');
const briefly = '--nodes 1 --time 1s --rate 30 --nemesis none';
const campaign = 'campaign --workers 1 --save 0';

it.each([
  ['early-promise', 'a promise is durable before it is sent'],
  ['accept-keeps-promise', 'an acceptor has promised what it accepted'],
])('the invariants of a custom protocol find %s', async (flaw, invariant) => {
  const summary = await json(`${campaign} --set flaw=${flaw} --seeds 5..5 --systems`, paxos);
  expect([summary.valid, JSON.stringify(summary)]).toEqual([
    'invalid',
    expect.stringContaining(invariant),
  ]);
});

it('a real node receives what it sends to itself', async () => {
  const line = 'run -w local --nodes 1 -c 1 --keys 1 --ops 60 --nemesis none';
  const { valid, reason } = await json(line, '--system', paxos);
  expect(valid, reason).toBe('valid');
});

/** Saves a protocol with one node, whose workload `tally` adds to a number. `result` is the code of a result. */
function saveTally(name: string, result: string): string {
  return write(
    `./${name}.protocol.ts`,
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
}

it('a protocol has its own workload and log', async () => {
  const file = saveTally('tally', 'sums[key]');
  const { valid, reason, path } = await json(`run -w sim ${briefly} --system`, file);
  expect(valid, reason).toBe('valid');
  expect(read(path, 'nodes/n1/node.log')).toContain('add handled');
});

it('a failure that its seed does not repeat is not a violation', async () => {
  const file = saveTally('random', 'Math.floor(1e9 * Math.random())');
  const summary = await json(`${campaign} ${briefly} --seeds 1..1 --swarm off --systems`, file);
  expect([summary.valid, JSON.stringify(summary)]).toEqual([
    'unknown',
    expect.stringMatching(/not deterministic.*the first time .* the second time/),
  ]);
});
