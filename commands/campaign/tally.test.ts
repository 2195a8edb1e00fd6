import { describe, expect, it } from 'vitest';
import { classifyMessage } from '../../diagnosis/failure-kind.ts';
import { createFailureGroups } from './failure-groups.ts';
import type { ResultLine } from './result-line.ts';
import { Tally, listBuckets } from './tally.ts';

const line = (seed: number, more: Partial<ResultLine> = {}): ResultLine => ({
  combination: 0,
  seed,
  outcome: 'valid',
  ok: 8,
  fail: 1,
  info: 1,
  virtualMs: 1000,
  events: 50,
  wallMs: 100,
  faults: {},
  ...more,
});

const stale = (seed: number, toViolation: number, more: Partial<ResultLine> = {}): ResultLine =>
  line(seed, { outcome: 'invalid', kind: 'stale read', reason: 'because', toViolation, ...more });

describe('Tally', () => {
  it('counts outcomes in total and per combination, with the throughput of one thread', () => {
    const tally = new Tally();
    for (const each of [line(1), line(2), stale(3, 5, { combination: 1, wallMs: 500 })])
      tally.add(each, true);
    expect(tally.counts).toEqual({ valid: 2, invalid: 1, crashed: 0, unknown: 0 });
    expect(tally.combination(0)).toMatchObject({
      counts: { valid: 2, invalid: 0, crashed: 0, unknown: 0 },
      seedsPerSecond: 10,
    });
    expect(tally.combination(1).seedsPerSecond).toBe(2);
    expect([tally.done(), tally.virtualMs, tally.events]).toEqual([3, 3000, 150]);
    expect(tally.operations).toEqual({ ok: 24, fail: 3, info: 3, mismatch: 0 });
  });

  it('counts the effective injections of each fault, and the runs affected', () => {
    const tally = new Tally();
    const faults = { kill: { injected: 3, effective: 2 }, pause: { injected: 1, effective: 0 } };
    tally.add(line(1, { faults }), true);
    tally.add(
      line(2, {
        faults: { kill: { injected: 1, effective: 1 }, pause: { injected: 0, effective: 0 } },
      }),
      true,
    );
    expect([...tally.faults.values()]).toEqual([
      { fault: 'kill', injected: 4, effective: 3, runs: 2, runsAffected: 2 },
      { fault: 'pause', injected: 1, effective: 0, runs: 1, runsAffected: 0 },
    ]);
    expect(listBuckets(tally.effectiveFaultsPerRun)).toEqual([
      { from: 1, to: 1, runs: 1 },
      { from: 2, to: 4, runs: 1 },
    ]);
  });

  it('counts coverage points among the runs that report them', () => {
    const tally = new Tally();
    tally.add(line(1, { reached: ['leader deposed', 'killed leading'] }), true);
    tally.add(line(2, { reached: ['leader deposed'] }), true);
    tally.add(line(3), true);
    const { surveyed, coveragePoints } = tally.combination(0);
    expect(surveyed).toBe(2);
    expect(Object.fromEntries(coveragePoints)).toEqual({
      'leader deposed': 2,
      'killed leading': 1,
    });
  });

  it('assigns every size to a bucket, and includes the empty buckets in between', () => {
    const tally = new Tally();
    for (const ok of [0, 7, 999, 1000]) tally.add(line(ok, { ok, fail: 0, info: 0 }), true);
    const buckets = listBuckets(tally.operationsPerRun);
    expect(buckets.map(({ runs }) => runs)).toEqual([1, 0, 0, 1, 0, 0, 0, 0, 0, 1, 1]);
    expect(buckets.at(0)).toEqual({ from: 0, to: 0, runs: 1 });
    expect(buckets.at(-1)).toEqual({ from: 1000, to: 1999, runs: 1 });
  });
});

describe('createFailureGroups', () => {
  const commandOf = ({ seed }: ResultLine): string => `--seed ${seed}`;

  it('groups similar failures, smallest first and violations before exceptions', () => {
    const groups = createFailureGroups();
    groups.add(line(9, { outcome: 'crashed', kind: 'it threw', ok: 0, fail: 0, info: 0 }));
    groups.add(stale(1, 90));
    groups.add(stale(2, 30));
    groups.add(stale(3, 20, { kind: 'lost write' }));
    const found = groups.list(['invalid', 'crashed'], commandOf);
    expect(found.map(({ kind, count }) => [kind, count])).toEqual([
      ['lost write', 1],
      ['stale read', 2],
      ['it threw', 1],
    ]);
    expect(
      found[1]?.examples.map(({ seed, operations, command }) => [seed, operations, command]),
    ).toEqual([
      [2, 30, '--seed 2'],
      [1, 90, '--seed 1'],
    ]);
  });

  it('quotes the excuse of a run, whose paths are whole', () => {
    const groups = createFailureGroups();
    const excused = (seed: number): ResultLine => {
      const statedExcuse = `a write to /data/n${seed}/log failed`;
      const excuse = classifyMessage(statedExcuse);
      const finding = {
        status: 'excused',
        kind: 'exit',
        reason: '',
        excuse,
        statedExcuse,
      } as const;
      return line(seed, { otherFindings: [finding] });
    };
    for (const seed of [2, 1]) groups.add(excused(seed));
    expect(groups.listOthers(commandOf)).toMatchObject([
      { count: 2, excuse: 'a write to /data/n1/log failed, or the like' },
    ]);
  });

  it('does not depend on the order of completion', () => {
    const lines = Array.from({ length: 40 }, (_, at) => stale(at, 100 - (at % 7)));
    const one = createFailureGroups();
    const other = createFailureGroups();
    for (const each of lines) one.add(each);
    for (const each of lines.toReversed()) other.add(each);
    expect(one.list(['invalid'], commandOf)).toEqual(other.list(['invalid'], commandOf));
  });

  it('keeps a bounded number of examples, plus every saved run', () => {
    const groups = createFailureGroups();
    const large = stale(5000, 5000);
    groups.add(large);
    groups.saved(large, 'store/x');
    for (let seed = 1; seed <= 1000; seed++) groups.add(stale(seed, seed));
    const [group] = groups.list(['invalid'], commandOf);
    expect([group?.count, group?.examples.length]).toEqual([1001, 11]);
    expect(group?.examples.at(-1)).toMatchObject({ seed: 5000, path: 'store/x' });
  });
});
