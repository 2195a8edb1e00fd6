import { describe, expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { buildFaultBands } from '../charts/fault-bands.ts';
import { type Observations, observe } from '../charts/observations.ts';
import { selectOperations } from './choose.ts';
import type { EvidenceRegion } from './evidence-regions.ts';

/** One 1 ms operation per millisecond. Some fail, one is slow and one never completes. */
function longHistory(length: number): Observations {
  const events: HistoryEvent[] = [];
  for (let at = 0; at < length; at++) {
    const shared = { index: 0, process: at, op: 'read', key: at % 50, value: null };
    const call: OpEvent = { ...shared, timeNs: at * 1e6, phase: 'invoke' };
    events.push(call);
    if (at === 777) continue;
    const phase = at % 1000 === 5 ? 'fail' : 'ok';
    const lastedNs = at === 4321 ? 9e8 : 9e5;
    events.push({ ...call, phase, timeNs: call.timeNs + lastedNs });
  }
  const fault = 'kill';
  const value = { summary: 'n1 killed' };
  for (const [phase, timeS] of [
    ['begin', 6],
    ['active', 6.01],
    ['heal', 8],
    ['end', 8.01],
  ] as const)
    events.push({
      index: 0,
      timeNs: timeS * 1e9,
      process: 'nemesis',
      phase,
      fault,
      faultId: 0,
      value,
    });
  return observe(historyOf(events));
}

const seen = longHistory(12_000);
const bands = buildFaultBands(seen.faults, seen.lastNs);
const region: EvidenceRegion = {
  name: '1: key 7',
  key: '7',
  fromNs: 2e9,
  toNs: 3e9,
  focusFromNs: 2.9e9,
  focusToNs: 2.91e9,
  blamed: [],
  operations: [],
};
const limit = 2000;
const chosen = selectOperations(seen, { regions: [region], bands, limit });
const indexes = new Set(chosen.indexes);

describe('the selection of operations for a page', () => {
  it('contains all operations and no rules if they fit', () => {
    const all = selectOperations(seen, { regions: [], bands, limit: 12_000 });
    expect([all.indexes.length, all.rules]).toEqual([12_000, []]);
  });

  it('stays within the limit, in order and without duplicates', () => {
    expect(chosen.indexes.length).toBeLessThanOrEqual(limit);
    expect(chosen.indexes.length).toBeGreaterThan(limit * 0.7);
    expect([...chosen.indexes]).toEqual([...indexes].sort((a, b) => a - b));
  });

  it('keeps all operations on the violated key during the violation', () => {
    for (let at = 2007; at < 3000; at += 50) expect(indexes.has(at), String(at)).toBe(true);
  });

  it('keeps everything around a violation and around the start and end of faults', () => {
    for (let at = 2890; at < 2920; at++) expect(indexes.has(at), String(at)).toBe(true);
    for (const turn of [6000, 8000])
      for (let at = turn - 10; at < turn + 10; at++) expect(indexes.has(at), String(at)).toBe(true);
  });

  it('keeps errors, incomplete operations and the slowest', () => {
    for (let at = 5; at < 12_000; at += 1000) expect(indexes.has(at), String(at)).toBe(true);
    expect(indexes.has(777)).toBe(true);
    expect(indexes.has(4321)).toBe(true);
  });

  it('describes what it kept', () => {
    expect(chosen.rules).toEqual([
      'all operations on the violated keys during the violation',
      expect.stringMatching(/^all within \d+ ms of each violation$/u),
      'all errors',
      expect.stringMatching(/^all within \d+ ms of the beginning and end of each fault$/u),
      'the slowest of each 30 ms',
      expect.stringMatching(/^every \d+\w\w of the others$/u),
    ]);
  });

  it('keeps other operations even if everything failed', () => {
    const failing = observe(
      historyOf(
        Array.from({ length: 3000 }, (_, at): OpEvent => {
          const phase = at % 2 === 0 ? 'invoke' : 'fail';
          return { index: at, timeNs: at * 1e6, process: 1, phase, op: 'read', value: null };
        }),
      ),
    );
    const few = selectOperations(failing, { regions: [], bands: [], limit: 100 });
    expect(few.indexes.length).toBeLessThanOrEqual(100);
    expect(few.rules[0]).toMatch(/^every \d+\w\w error$/u);
  });
});
