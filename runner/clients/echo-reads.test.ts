import { expect, it } from 'vitest';
import { removeEchoReads } from '../../core/history/echo-reads.ts';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { EchoReads } from './echo-reads.ts';
import { listReads } from './operation-kinds.ts';

const clients = { concurrency: 9, echoClients: 6 };
const nodeOf = (worker: number): string => `n${1 + (worker % 3)}`;

function createEvent(process: number, phase: OpEvent['phase'], op: string, atMs: number): OpEvent {
  return {
    index: 0,
    timeNs: 1e6 * atMs,
    process,
    phase,
    op,
    key: 7,
    value: 1,
    node: nodeOf(process),
  };
}

/** Each node has one client of the workload, and two that wait for an echo. An election takes 100 ms. */
function setUp({ hasRead = true } = {}) {
  const seen: HistoryEvent[] = [];
  const source = {
    take: () => Promise.resolve(null),
    update: (event: HistoryEvent) => void seen.push(event),
  };
  const echoes = new EchoReads(source, {
    ...clients,
    electionMs: 100,
    reads: listReads(),
    nodeOf,
    findRead: ([{ key = 0 }]) => ({ op: 'read', key, value: null }),
  });
  let taken: string[] = [];
  for (let worker = 3; worker < clients.concurrency; worker++) {
    void echoes
      .take(worker)
      .then((draw) => taken.push(draw ? `${String(draw.op.key)} on ${nodeOf(worker)}` : 'end'));
  }
  const collect = async (): Promise<string[]> => {
    await new Promise((resolve) => setImmediate(resolve));
    const result = taken;
    taken = [];
    return result;
  };
  const write = (worker: number, fromMs: number, toMs: number, phase: OpEvent['phase'] = 'ok') => {
    echoes.update(createEvent(worker, 'invoke', 'write', fromMs));
    echoes.update(createEvent(worker, phase, 'write', toMs));
    return collect();
  };
  if (hasRead) echoes.update(createEvent(0, 'invoke', 'read', 0));
  return { echoes, seen, write, collect };
}

it('an acknowledged update is read through each other node', async () => {
  const { write } = setUp();
  expect(await write(1, 0, 1, 'info')).toEqual([]);
  expect(await write(1, 1, 2)).toEqual(['7 on n1', '7 on n3']);
});

it.each([
  ['a prompt one of the same node', [0, 10, 11], []],
  ['a later one', [0, 40, 41], ['7 on n2', '7 on n3']],
  ['a slow one', [0, -30, 11], ['7 on n2', '7 on n3']],
  ['a prompt one of another node', [1, 10, 11], ['7 on n1', '7 on n3']],
] as const)(
  'after an echo, the next acknowledgment is %s, and gives %j',
  async (_, [worker, fromMs, toMs], expected) => {
    const { write } = setUp();
    await write(0, 0, 1);
    expect(await write(worker, fromMs, toMs)).toEqual(expected);
  },
);

it('a kind of read that the workload has not sent is not echoed', async () => {
  expect(await setUp({ hasRead: false }).write(0, 0, 1)).toEqual([]);
});

it('the workload does not see echo reads, and its end dismisses their clients', async () => {
  const { echoes, seen, collect } = setUp({ hasRead: false });
  echoes.update(createEvent(clients.concurrency + 4, 'ok', 'read', 1));
  expect(seen).toEqual([]);
  await echoes.take(0);
  expect(await collect()).toEqual(Array(clients.echoClients).fill('end'));
  expect(await echoes.take(4)).toBeNull();
});

it('metrics leave out what echo clients send in the main phase, also as new processes', () => {
  const own = [2, 11].map((process) => createEvent(process, 'invoke', 'read', 0));
  const echoes = [3, 17].map((process) => createEvent(process, 'invoke', 'read', 0));
  const final = { ...createEvent(3, 'invoke', 'read', 9), stage: 'recovery' } as const;
  const history = historyOf([...own, ...echoes, final]);
  expect([...removeEchoReads(history, clients).events()]).toEqual([...own, final]);
});
