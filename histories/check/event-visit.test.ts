import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { takeFirst, visitEvents } from './event-visit.ts';

function* endless(): Generator<HistoryEvent> {
  for (let index = 0; ; index++) {
    yield { index, timeNs: index, process: index, phase: 'invoke', op: 'read', value: null };
  }
}

const never = new AbortController().signal;

describe('visitEvents', () => {
  it('visits every event', async () => {
    const seen: number[] = [];
    const visit = await visitEvents(takeFirst(endless(), 3), { signal: never }, ({ index }) => {
      seen.push(index);
      return true;
    });
    expect([visit, seen]).toEqual([{ count: 3, operations: 3, stopped: null }, [0, 1, 2]]);
  });

  it('stops when the visitor returns false', async () => {
    const visit = await visitEvents(endless(), { signal: never }, ({ index }) => index < 9);
    expect(visit).toEqual({ count: 10, operations: 10, stopped: 'by its visitor' });
  });

  it('yields to the event loop, and stops when the signal aborts', async () => {
    const stop = new AbortController();
    // The timer can only fire if the visit yields.
    setTimeout(() => stop.abort(), 0);
    const told: number[] = [];
    const onEvents = (count: number): void => void told.push(count);
    const visit = await visitEvents(endless(), { signal: stop.signal, onEvents }, () => true);
    expect(visit.stopped).toBe('by its signal');
    expect(told.at(-1)).toBe(visit.count);
  });
});
