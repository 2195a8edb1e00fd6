import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { batchAt } from './batch.ts';
import { readRaftSettings } from './settings.ts';
import {
  type RaftLog,
  appendAt,
  configurationAt,
  activeConfiguration,
  emptyLog,
  entriesBetween,
  compactThrough,
  lastIndexOf,
  lastIndexWithTermUpTo,
  lastTermOf,
  resetToSnapshot,
  termAt,
} from './log.ts';

const first = { members: ['n1', 'n2', 'n3'] };

/** A log with a base and entries of non-decreasing terms. */
const logs = fc
  .record({ base: fc.nat(5), steps: fc.array(fc.nat(2), { maxLength: 12 }) })
  .map(({ base, steps }): RaftLog => {
    let term = base;
    const entries = steps.map((step, at) => ({ term: (term += step), command: `c${at}` }));
    return { ...emptyLog(base, base, first), entries };
  });

describe('a log', () => {
  it('returns terms from the base to the last index, and none beyond', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        expect(termAt(log, log.baseIndex)).toBe(log.baseTerm);
        expect(termAt(log, lastIndexOf(log))).toBe(lastTermOf(log));
        expect(termAt(log, lastIndexOf(log) + 1)).toBeUndefined();
        expect(termAt(log, log.baseIndex - 1)).toBeUndefined();
      }),
    );
  });

  it('compacts a prefix without changing the rest', async () => {
    await fc.assert(
      fc.property(logs, fc.nat(20), (log, draw) => {
        const index = Math.min(lastIndexOf(log), log.baseIndex + draw);
        const kept = entriesBetween(log, index + 1, lastIndexOf(log));
        const term = termAt(log, index);
        const last = lastIndexOf(log);
        compactThrough(log, index);
        expect([log.baseIndex, log.baseTerm, lastIndexOf(log)]).toEqual([index, term, last]);
        expect(entriesBetween(log, index + 1, last)).toEqual(kept);
      }),
    );
  });

  it('truncates existing entries when appending at their index', () => {
    const log = emptyLog(3, 1, first);
    const entry = (command: string): { term: number; command: string } => ({ term: 2, command });
    appendAt(log, 4, [entry('a'), entry('b'), entry('c')]);
    appendAt(log, 5, [entry('d')]);
    expect(log.entries.map(({ command }) => command)).toEqual(['a', 'd']);
    expect(() => appendAt(log, 7, [])).toThrow('expected to append at an index from 4 to 6, got 7');
    expect(() => appendAt(log, 3, [])).toThrow('got 3');
    resetToSnapshot(log, { index: 9, term: 4, configuration: first });
    expect([lastIndexOf(log), lastTermOf(log)]).toEqual([9, 4]);
  });

  it('uses its latest configuration, and reverts when that is truncated (§6)', () => {
    const log = emptyLog(3, 1, first);
    const joint = { members: ['n3', 'n4'], former: first.members };
    const second = { members: joint.members };
    appendAt(log, 4, [
      { term: 2, command: 'a' },
      { term: 2, command: null, configuration: joint },
      { term: 2, command: 'b' },
      { term: 2, command: null, configuration: second },
    ]);
    expect(activeConfiguration(log)).toMatchObject({ index: 7, configuration: second });
    expect([4, 5, 6, 7].map((index) => configurationAt(log, index))).toEqual([
      first,
      joint,
      joint,
      second,
    ]);
    appendAt(log, 7, [{ term: 3, command: 'c' }]);
    expect(activeConfiguration(log).configuration).toBe(joint);
    compactThrough(log, 6);
    expect(activeConfiguration(log).configuration).toBe(joint);
    expect(() => appendAt(log, 6, [])).toThrow('got 6');
    resetToSnapshot(log, { index: 20, term: 4, configuration: second });
    expect(activeConfiguration(log)).toMatchObject({ index: 20, configuration: second });
  });

  it('finds the same possible match point as a linear search', async () => {
    await fc.assert(
      fc.property(logs, fc.nat(20), fc.nat(30), (log, draw, term) => {
        const index = log.baseIndex + draw;
        let slow = Math.min(index, lastIndexOf(log));
        while (slow > log.baseIndex && (termAt(log, slow) ?? 0) > term) slow -= 1;
        expect(lastIndexWithTermUpTo(log, index, term)).toBe(slow);
      }),
    );
  });
});

describe('a batch', () => {
  const entries = ['a', 'bb', { op: 'set', key: 'k'.repeat(100) }, 'x'.repeat(1000)];
  const log: RaftLog = {
    ...emptyLog(0, 0, first),
    entries: entries.map((command) => ({ term: 1, command })),
  };
  const sizes = (settings: Record<string, string>): number[] =>
    [1, 3, 4, 5].map((index) => batchAt(log, index, readRaftSettings(settings)).length);

  it('respects the entry and byte limits, unless a single entry is larger', () => {
    expect(sizes({})).toEqual([4, 2, 1, 0]);
    expect(sizes({ maxBatch: '2' })).toEqual([2, 2, 1, 0]);
    expect(sizes({ maxBatchBytes: '50' })).toEqual([2, 1, 1, 0]);
  });
});

describe('settings', () => {
  it.each([
    [{ electionMs: 'soon' }, 'expected the setting electionMs to be an integer from 1'],
    [{ maxBatch: '1.5' }, 'expected the setting maxBatch to be an integer from 1'],
    [
      { reads: 'stale' },
      'expected the setting reads to be one of index, lease, local, got "stale"',
    ],
    [{ heartbeatMs: '300' }, 'expected several heartbeats within an election time-out'],
    [{ reads: 'lease', checkQuorum: 'off' }, 'expected checkQuorum=on with reads=lease'],
  ])('%o are rejected with a reason', (settings, reason) => {
    expect(() => readRaftSettings(settings as Record<string, string>)).toThrow(reason);
  });
});
