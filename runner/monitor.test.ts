import { expect, it } from 'vitest';
import { findExits, listExitedByDesign } from './monitor.ts';
import { type Script, createStore, runScript } from './testing/scripted-cluster.ts';
import { createTraits } from '../core/system/defaults.ts';

/** A node with one incarnation for each exit code. Null stands for one that still runs. */
function createNode(id: string, ...codes: (number | null)[]) {
  const incarnations = codes.map((code) => ({
    startedAgoMs: 2,
    ...(code !== null && { endedAgoMs: 1, exit: { code, signal: null, log: '' } }),
  }));
  return { id, incarnations: () => Promise.resolve(incarnations) };
}

it('a node has exited by design only if its last process ended with a declared exit', async () => {
  const nodes = [createNode('n1', 1, 7), createNode('n2', 7, 1), createNode('n3', 7, null)];
  const exited = await listExitedByDesign({
    test: { plan: { expectedExits: ['7'] }, system: { traits: createTraits() } },
    cluster: { nodes },
    recorder: { nowNs: () => 1e9 },
  } as never);
  expect(exited.map(({ id }) => id)).toEqual(['n1']);
});

it.each([
  ['before the workload', 'valid', 0],
  ["at the workload's first write", 'invalid', 1],
])('a run with a crash that is logged %s is %s', async (_, expected, writesBeforeCrash) => {
  const store = createStore();
  const exception = 'Exception in thread "main" java.lang.IllegalStateException';
  let writes = 0;
  const script: Script = {
    system: { traits: { defaultNodes: 3 } },
    respond(node, op, scene) {
      if (op.op === 'write') writes++;
      return store.respond(node, op, scene);
    },
    readLog: () => (writes >= writesBeforeCrash ? exception : ''),
  };
  const { valid, reason } = await runScript(script, { time: '3s', rate: 50, nemesis: 'none' });
  expect(valid, reason).toBe(expected);
  expect(reason.includes(exception)).toBe(expected === 'invalid');
});

it.each([
  ['excuses a failed start', undefined, true],
  ['does not excuse a node that has served', 2, false],
])('a port that is in use %s', async (_, respondedAgoMs, isExcused) => {
  const exit = { code: 1, signal: null, log: 'listen: address already in use' };
  const incarnations = () => [{ startedAgoMs: 3, respondedAgoMs, endedAgoMs: 1, exit }];
  const exits = await findExits(
    { plan: {}, system: { traits: createTraits() } } as never,
    [{ incarnations }] as never,
  );
  expect(exits.map(({ judgment }) => judgment.status === 'excused')).toEqual([isExcused]);
});

it('an exception that a supervisor has survived does not make its stop a crash', async () => {
  const log = 'Exception in thread "main" java.net.ConnectException\nrestarting\nstopping';
  const exitAfterStop = { code: 1, signal: null, log };
  const incarnations = () => [{ startedAgoMs: 3, endedAgoMs: 1, exitAfterStop }];
  expect(
    await findExits(
      { plan: {}, system: { traits: createTraits() } } as never,
      [{ incarnations }] as never,
    ),
  ).toEqual([]);
});

// The first read and some later ones are only samples of usual lines, on which no verdict depends.
it.each([
  ['before the workload', (read: number) => read === 2],
  ['at the end', (read: number) => read > 2],
])('a run is unknown if its log cannot be read %s', async (_, fails) => {
  let reads = 0;
  const readLog = (node: string): string => {
    if (node === 'n1' && fails(++reads)) throw new Error('no such file');
    return '';
  };
  const options = { time: '1s', rate: 50, nemesis: 'none' };
  expect(await runScript({ ...createStore(), readLog }, options)).toMatchObject({
    valid: 'unknown',
    reason: 'the log of n1 could not be read to its end: no such file',
  });
});
