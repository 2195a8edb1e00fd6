import { parse } from 'csv-parse/sync';
import { describe, expect, it } from 'vitest';
import { compareBenches } from '../../commands/bench/compare/compare-benches.ts';
import type { Bench, BenchRound } from '../../core/run/bench.ts';
import { sampleBench } from '../testing/sample-bench.ts';
import { summarizeCells } from './cells.ts';
import { explainDifference } from './costs.ts';
import { listNotes } from './notes.ts';
import { renderRoundsCsv } from './rounds-csv.ts';
import { findStallMs } from './stalls.ts';
import { listMeasuredSubjects, listUnequalTerms } from './subjects.ts';

const bench = sampleBench({ subjects: ['raft', 'paxos'], clients: [16], faults: [null, 'kill'] });
const first = bench.rounds[0]!;

describe('rounds.csv', () => {
  const read = (of: Bench) => parse<Record<string, string>>(renderRoundsCsv(of), { columns: true });

  it('has a row for each round, with its parameters and figures', () => {
    const rows = read(bench);
    expect(rows).toHaveLength(bench.rounds.length);
    expect(rows[0]).toMatchObject({ system: 'raft', clients: '16', fault: 'none', round: '1' });
    expect(Number(rows[0]!.throughput)).toBeCloseTo(first.counts.ok / 10);
    expect(Number(rows[0]!.read_p99_ms)).toBeGreaterThan(Number(rows[0]!.read_p50_ms));
    expect(rows.map((row) => row.without_service_ms !== '')).toEqual(
      rows.map(({ fault }) => fault === 'kill'),
    );
  });

  it('has a round that could not be measured, and keeps its text from becoming a formula', () => {
    const why = '=1+1, "so"\nit said';
    const failures = [{ cell: first.cell, round: 5, startedAt: '2030', why }];
    expect(read({ ...bench, failures }).at(-1)).toMatchObject({
      system: 'raft',
      verdict: 'not measured',
      reason: `'${why}`,
      throughput: '',
    });
  });
});

describe('a stall', () => {
  /** Each character is a window of 100 ms: a digit is its successes times `scale`. */
  function withWindows(counts: string, scale = 100, p50Ms = 1): BenchRound {
    const windows = Array.from(counts, (digit, at) => {
      return { atMs: 100 * at, ok: scale * Number(digit), errors: 0, p50Ms, p99Ms: p50Ms };
    });
    return { ...first, windows, windowMs: 100, warmUpMs: 200 };
  }

  it.each([
    ['a long gap', withWindows('555000000555'), 600],
    ['a gap until the end', withWindows('550000000000'), 1000],
    ['a short gap', withWindows('555000055555'), null],
    ['a gap that is mostly warm-up', withWindows('000000555555'), null],
    ['a gap at a low rate', withWindows('111000000111', 1), null],
    ['a gap of two round trips', withWindows('555000000555', 100, 300), null],
  ])('is found, or not, in %s', (_, round, stallMs) => {
    expect(findStallMs(round)).toBe(stallMs);
  });

  it('is not the outage of a fault', () => {
    const [fault] = bench.rounds.flatMap(({ faults }) => faults);
    const round = { ...withWindows('555000000555'), faults: [{ ...fault!, beginMs: 350 }] };
    expect(findStallMs(round)).toBeNull();
  });

  it('has a note', () => {
    const notes = listNotes({ ...bench, rounds: [withWindows('555000000555')] }).flat();
    expect(notes).toEqual([expect.stringMatching(/^1 round stalled .* round 1 \(600 ms\)$/u)]);
  });
});

it('the terms in which systems differ are named, and no others', () => {
  const terms = { version: null, guarantee: 'linearizable', durability: 'synced' } as const;
  const subjects = [
    { ...terms, name: 'raft' },
    { ...terms, name: 'paxos', durability: 'memory', roles: { web: 2, db: 1 } },
  ] as const;
  const rounds = bench.rounds.map((round) => {
    const cpuPerOperationUs = round.cell.startsWith('raft') ? 90 : 630;
    return { ...round, generator: { ...round.generator, cpuPerOperationUs } };
  });
  expect(listUnequalTerms(listMeasuredSubjects({ ...bench, subjects, rounds }))).toEqual([
    'durability: synced to disk (raft) against in memory (paxos)',
    'nodes: all alike (raft) against 2 web and 1 db (paxos)',
    'client CPU per operation: 90 µs (raft) against 630 µs (paxos)',
  ]);
});

it('a system is called the slowest only if its own interval says so', () => {
  const three = sampleBench({ subjects: ['raft', 'paxos', 'chain'], clients: [16] });
  const rounds = three.rounds.map((round) => ({
    ...round,
    serverCpuPerOperationUs: round.cell.startsWith('chain') ? 200 : 100,
  }));
  const saved = { bench: { ...three, rounds }, path: '', label: '' };
  const measured = summarizeCells(saved.bench);
  const comparison = compareBenches([saved], { gates: [], metrics: [] });
  expect(explainDifference(measured, comparison)).toEqual([
    expect.stringContaining('chain (slowest)'),
  ]);
  const overall = comparison.overall!.map((row) =>
    row.thing === 'chain' ? { ...row, change: { ...row.change!, high: 5 } } : row,
  );
  expect(explainDifference(measured, { ...comparison, overall })).toEqual([]);
});
