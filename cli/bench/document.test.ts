import { build, encodeIntoCompressedBase64 } from 'hdr-histogram-js';
import { expect, it } from 'vitest';
import { sampleBench } from '../../commands/bench/compare/testing/sample-bench.ts';
import { compareSubjects } from '../../commands/bench/run/render.ts';
import type { Bench, BenchRound } from '../../core/run/bench.ts';
import { buildBenchCharts } from '../../reports/benchmark/charts.ts';
import { formatHeadline } from '../../reports/headline.ts';
import { createBenchDocument } from './document.ts';
import { formatBrief } from '../../reports/document/blocks.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';

function print(bench: Bench, { isBrief = false } = {}): string {
  const comparison = compareSubjects(bench, 'x')!;
  const outcome = { comparison, path: 'x', interrupted: false, problem: null, color: false };
  const document = createBenchDocument(bench, outcome, comparison, []);
  if (!isBrief) return formatVerbose(document).trimStart();
  return `${formatHeadline(comparison, false)}\n${formatBrief(document)}`;
}

function encode(latencyMs: number): string {
  const histogram = build();
  histogram.recordValue(1000 * latencyMs);
  return encodeIntoCompressedBase64(histogram);
}

const pair = sampleBench({
  seed: 1,
  subjects: ['star', 'ring'],
  speeds: { ring: 0.5 },
  clients: [6],
  rounds: 3,
});

/** Adds cells at a round trip of 30 ms, where a write takes one round trip, or three in the ring. */
function addDistance(limitedBy: string | null): Bench {
  const cells = pair.cells.map((cell) => ({
    ...cell,
    id: `${cell.id} @30ms`,
    geography: { rttMs: 30 },
  }));
  const rounds = pair.rounds.map((round): BenchRound => {
    const latencies = { read: encode(31), write: encode(round.cell.startsWith('ring') ? 93 : 31) };
    const network = {
      limitedBy,
      roundTrips: [{ from: 'n1', to: 'n2', rttMs: 30, measuredMs: 31 }],
      leaders: [{ node: 'n2', region: 'n2' }],
      clientRegions: [
        { region: 'n1', counts: round.counts, latencies },
        { region: 'n2', counts: round.counts, latencies: { read: encode(2) } },
      ],
    };
    return { ...round, cell: `${round.cell} @30ms`, latencies, network };
  });
  return { ...pair, cells: [...pair.cells, ...cells], rounds: [...pair.rounds, ...rounds] };
}

it('five systems fit on one screen, and --verbose prints every cell', () => {
  const subjects = ['a', 'b', 'c', 'd', 'e'];
  const bench = sampleBench({
    seed: 1,
    subjects,
    speeds: { c: 0.6 },
    clients: [1, 8, 99],
    rounds: 3,
  });
  const lines = print(bench, { isBrief: true }).split('\n');
  expect(lines.join(' ').replaceAll(/ +/gu, ' ')).toMatch(/c \(0\.\d\d×\) is slower than a/u);
  expect(lines.length).toBeLessThanOrEqual(12);
  expect(print(bench)).toMatch(/^e, 99 clients +[\d,]+ /mu);
});

it('a difference is explained in round trips, with the regions and the leader', () => {
  const text = print(addDistance(null));
  expect(text).toContain('over 2 configurations');
  expect(text).toContain(
    '30 ms round trip, ring (slowest) has 3.0× the round trips per write of star',
  );
  expect(text).toMatch(/^ring +31\/93(\.1)? +2\/– +31\/30 +n2$/mu);
});

it('a cell that the delay mechanism limited is marked, and left out of the answer', () => {
  const bench = addDistance('late timers');
  const text = print(bench);
  expect(text).toContain('over 1 of 2 configurations');
  expect(text).toContain('limited by the delay mechanism (late timers)');
  expect(text).not.toContain('(slowest)');
  expect(buildBenchCharts(bench).sections[0]!.charts[1]).toMatchObject({
    name: 'throughput-by-round-trip',
    names: ['0ms', '30ms'],
    series: [{ limited: [false, true] }, { limited: [false, true] }],
  });
});

it('names only the system whose throughput still rose after the warm-up', () => {
  const rounds = pair.rounds.map((round) => {
    const counts = round.cell.startsWith('ring') ? [1, 5, 60, 70, 80, 90] : [1, 5, 80, 81, 79, 83];
    const windows = counts.map((ok, at) => ({ atMs: 500 * at, ok, errors: 0, p50Ms: 1, p99Ms: 1 }));
    return { ...round, windows };
  });
  expect(print({ ...pair, rounds })).toMatch(/^ring: throughput was still rising/mu);
});
