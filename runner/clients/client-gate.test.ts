import { expect, it } from 'vitest';
import { withSleep } from '../../core/time/clock.ts';
import type { HistoryEvent, Op, OpEvent } from '../../core/history/event.ts';
import { ClientGate } from './client-gate.ts';

const clock = withSleep({
  nowNs: () => 0,
  after(_, act) {
    const immediate = setImmediate(act);
    return () => clearImmediate(immediate);
  },
});

/** Worker 0 is bound to n1, and worker 1 to n2. The workload writes the keys 0, 1, 2 and so on. */
function openGate(finalRead = 'read', nowNs = () => 0) {
  const ended = new AbortController();
  const gate = new ClientGate({
    clock,
    nowNs,
    signal: ended.signal,
    concurrency: 2,
    reads: new Set(['read']),
    nodeOf: (worker) => `n${worker + 1}`,
    findRead: ([{ key }]) => ({ op: finalRead, key: key!, value: null }),
  });
  let nextKey = 0;
  const seen: HistoryEvent[] = [];
  const source = gate.wrap({
    take: () => Promise.resolve({ op: { op: 'write', key: nextKey++, value: 1 } }),
    update: (event) => void seen.push(event),
  });
  source.update({ op: 'read', process: 0, phase: 'ok' } as OpEvent);
  const perform = async (process: number): Promise<string> => {
    const op: Op = (await source.take(process))!.op;
    for (const phase of ['invoke', 'ok']) source.update({ ...op, process, phase } as OpEvent);
    return `${op.op} ${op.key}`;
  };
  return { gate, perform, seen, ended };
}

it('a read-only node reads what others write, and gets its own operation afterwards', async () => {
  const { gate, perform, seen } = openGate();
  const countReads = gate.sendOnlyReads('n1');
  expect(await Promise.all([perform(0), perform(1)])).toEqual(['read 1', 'write 1']);
  expect(countReads()).toBe(1);
  gate.resume();
  expect(await perform(0)).toBe('write 0');
  expect(seen).toHaveLength(5);
});

it('a new leader is first asked for the latest update, and then gets a limited number', async () => {
  const { gate, perform } = openGate();
  await perform(0);
  gate.restrictTo('n2', 1);
  expect([await perform(1), await perform(1)]).toEqual(['read 0', 'write 1']);
  const waiting = Promise.all([perform(0), perform(1)]);
  await clock.sleep(0);
  expect(gate.isIdle()).toBe(true);
  gate.readBack();
  expect(await waiting).toEqual(['read 1', 'read 1']);
});

it('adds no kind of operation that the generator does not use', async () => {
  const { gate, perform } = openGate('final-read');
  await perform(0);
  gate.restrictTo('n2');
  expect(await perform(1)).toBe('write 1');
});

it('the end of the run releases suspended clients', async () => {
  const { gate, perform, ended } = openGate();
  gate.suspend();
  const waiting = perform(0);
  ended.abort();
  expect(await waiting).toBe('write 0');
});

it('records consecutive restrictions as one hold', () => {
  let nowMs = 0;
  const { gate } = openGate('read', () => ++nowMs * 1e6);
  gate.suspend();
  gate.restrictTo('n1');
  gate.resume();
  gate.resume();
  gate.suspendUpdates();
  expect(gate.holds).toEqual([
    { fromMs: 1, toMs: 3 },
    { fromMs: 5, toMs: Infinity },
  ]);
});
