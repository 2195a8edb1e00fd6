import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { openFile } from './history-source.ts';
import { replayOptions } from './options.ts';

const path = join(createSuiteDirectory(), 'history');

async function open(lines: readonly string[], flags: object = {}) {
  writeFileSync(path, lines.join('\n'));
  const options = validateOptions(replayOptions, { system: 'raft', world: 'sim', ...flags });
  const { plan, notes, losses } = await openFile(path, options);
  return { ...plan, notes, losses };
}

function event(second: number, process: number | string, ...[type, f, value = 'nil']: string[]) {
  return `{:time ${second * 1e9}, :process ${process}, :type :${type}, :f :${f}, :value ${value}}`;
}
const call = (second: number, f: string, value: string, result = value) => [
  event(second, 0, 'invoke', f, value),
  event(second + 0.5, 0, 'ok', f, result),
];
const aroundFault = (start: string, value: string, stop: string) => [
  ...call(0, 'write', '7'),
  event(2, ':nemesis', 'info', start),
  event(2, ':nemesis', 'info', start, value),
  event(5, ':nemesis', 'info', stop),
  event(5, ':nemesis', 'info', stop),
  ...call(8, 'read', 'nil', '7'),
];

it('a process keeps its times and its node, and shares no worker with a running one', async () => {
  const { operations } = await open([
    event(0, 1, 'invoke', 'write', '7'),
    event(1, 6, 'invoke', 'cas', '[7 8]'),
    event(2, 1, 'info', 'write', '7'),
    event(3, 11, 'invoke', 'read'),
    event(4, 6, 'ok', 'cas', '[7 8]'),
    event(5, 11, 'ok', 'read', '8'),
  ]);
  expect(operations).toEqual([
    { atNs: 0, worker: 1, op: 'write', key: 0, value: 7 },
    { atNs: 1e9, worker: 6, op: 'cas', key: 0, value: [7, 8] },
    { atNs: 3e9, worker: 1, op: 'read', key: 0, value: null },
  ]);
});

it('a log without times keeps its order', async () => {
  const lines = ['0\t:invoke\t:write\t7', '0\t:ok\t:write\t7', '1\t:invoke\t:read\tnil'];
  const { operations, notes } = await open(lines);
  expect(operations).toMatchObject([{ atNs: 0 }, { atNs: 100e6 }]);
  expect(notes).toContainEqual(expect.stringContaining('no real times'));
});

it('text becomes numbers that are equal where the texts are', async () => {
  const rows = ['0,put,a/b,red,0,5', '0,put,c,blue,10,15', '1,put,a/b,blue,20,25'];
  const { operations } = await open(['client,op,key,value,start_ms,end_ms', ...rows]);
  expect(operations).toMatchObject([
    { op: 'write', key: 1e9 + 1, value: 1e9 },
    { op: 'write', key: 1e9 + 3, value: 1e9 + 2 },
    { op: 'write', key: 1e9 + 1, value: 1e9 + 2, atNs: 20e6 },
  ]);
});

it.each([
  ['set', [...call(0, 'add', '7'), ...call(1, 'read', 'nil', '[7]')]],
  ['counter', [...call(0, 'add', '1'), ...call(1, 'read', 'nil', '1')]],
  ['txn-list-append', call(0, 'txn', '[[:append :x 7]]')],
  ['txn-rw-register', call(0, 'txn', '[[:w 3 7]]')],
])('the operations select the workload %s', async (workload, lines) => {
  expect(await open(lines)).toMatchObject({ workload });
});

it.each([
  ['start-partition', '[:isolated {"n3" #{"n1" "n2"}}]', 'stop-partition'],
  ['start', '[:isolated {"db10" #{"db8" "db9"}}]', 'stop'],
  ['start', '"Cut off {:n2 #{:n0 :n1}}"', 'stop'],
])('%s %s cuts the links to the third of three nodes', async (start, value, stop) => {
  const cut = ['n1', 'n2'].map((from) => ({ from, to: 'n3' }));
  const fault = { targets: ['n3'], data: { cut } };
  expect(await open(aroundFault(start, value, stop))).toMatchObject({
    nodes: 3,
    faults: [{ kind: 'partition', atMs: 2000, durationMs: 3000, fault }],
    losses: [],
  });
});

it.each([
  ['kill', 'start'],
  ['pause', 'resume'],
])('a %s keeps its nodes', async (kind, stop) => {
  const { faults } = await open(aroundFault(kind, '{"n4" "", "n2" ""}', stop));
  expect(faults).toMatchObject([{ kind, atMs: 2000, durationMs: 3000, nodes: ['n2', 'n4'] }]);
});

it('the result of `start` tells that it paused a node', async () => {
  const { faults } = await open(aroundFault('start', '{"n3" [:paused "store"]}', 'stop'));
  expect(faults).toMatchObject([{ kind: 'pause', atMs: 2000, durationMs: 3000, nodes: ['n3'] }]);
});

const act = (second: number, f: string, result: string) => [
  event(second, ':nemesis', 'info', f),
  event(second, ':nemesis', 'info', f, result),
];

it('each node of any name stays down until it is started, whatever is killed meanwhile', async () => {
  const { faults, notes } = await open([
    ...call(0, 'write', '7'),
    ...act(1, 'kill', '{"oslo" "", "lima" ""}'),
    ...act(2, 'kill', '{"rome" ""}'),
    ...act(3, 'start', '{"lima" ""}'),
    ...act(5, 'start', '{"oslo" "", "rome" ""}'),
    ...call(8, 'read', 'nil', '7'),
  ]);
  expect(notes).toContain('in the replay, lima is n1, oslo is n2, rome is n3');
  expect(faults).toMatchObject([
    { nodes: ['n2'], atMs: 1000, durationMs: 4000 },
    { nodes: ['n1'], atMs: 1000, durationMs: 2000 },
    { nodes: ['n3'], atMs: 2000, durationMs: 3000 },
  ]);
});

it('a start of running nodes is no fault, and a restart ends a pause', async () => {
  const lines = ['start', 'pause', 'kill', 'start', 'resume'].flatMap((f, at) =>
    act(at + 1, f, '{"n2" ""}'),
  );
  expect(
    await open([...call(0, 'write', '7'), ...lines, ...call(8, 'read', 'nil', '7')]),
  ).toMatchObject({
    losses: [],
    faults: [
      { kind: 'pause', atMs: 2000, durationMs: 2000 },
      { kind: 'kill', atMs: 3000, durationMs: 1000 },
    ],
  });
});

it('a fault of more nodes than the cluster has is lost', async () => {
  const lines = aroundFault('kill', '{"n1" "", "n2" "", "n3" "", "n4" ""}', 'start');
  expect(await open(lines, { nodes: 3 })).toMatchObject({
    faults: [],
    losses: [{ fault: 'kill', why: 'no node of this cluster stands for n4' }],
  });
});

it('a counter may change by any amount', async () => {
  const { operations, notes } = await open([
    ...call(0, 'add', '7'),
    ...call(1, 'read', 'nil', '7'),
  ]);
  expect(operations).toMatchObject([{ op: 'add-and-get', value: 1 }, { op: 'read' }]);
  expect(notes).toContainEqual(expect.stringContaining('increment of 1'));
});

it.each([
  ['start', 'nil', 'stop'],
  ['kill', '{:error "timeout"}', 'start'],
  ['bump-clock', '{"n1" 500}', 'reset-clock'],
  ['crash', '{"n1" :done}', 'restart'],
  ['start-wipe', '{"n1" ""}', 'stop-wipe'],
])('%s %s is lost, whatever --nemesis adds', async (start, value, stop) => {
  const nemesis = '[{"fault": "pause", "at": "2s"}]';
  expect(await open(aroundFault(start, value, stop), { nemesis })).toMatchObject({
    faults: [{ kind: 'pause' }],
    losses: [{ atMs: 2000 }],
  });
});

it.each([
  ['got cas [7,null]', call(0, 'cas', '[7 nil]'), { keyed: 'no' }],
  ['lacks push', call(0, 'push', '7'), {}],
  ['expected --workload lock', call(0, 'acquire', 'nil'), {}],
  ['earlier responses', call(0, 'acquire', 'nil'), { workload: 'lock' }],
  ['expected --system', call(0, 'write', '7'), { system: undefined }],
])('a history is refused: %s', async (message, lines, flags) => {
  await expect(open(lines, flags)).rejects.toThrow(message);
});
