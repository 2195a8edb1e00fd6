import { describe, expect, it, beforeAll } from 'vitest';
import { compareBenches } from '../../commands/bench/compare/compare-benches.ts';
import type { Bench } from '../../core/run/bench.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import { revealHiddenCharacters } from '../../core/visible-text.ts';
import { hostileValues } from '../testing/hostile.ts';
import { sampleBench } from '../testing/sample-bench.ts';
import { unescaped } from '../testing/tags.ts';
import { summarizeCells } from './cells.ts';
import { buildBenchCharts } from './charts.ts';
import { mergeRoundLatencies } from './latencies.ts';
import { renderBenchPage } from './page.ts';
import { renderBench } from './render-bench.ts';
import { summarizeRounds } from './summary.ts';

const bench = sampleBench({ clients: [1, 16, 64], faults: [null, 'kill'], nodes: [3, 5] });
const compared = (of: Bench): Comparison =>
  compareBenches([{ bench: of, path: 'x', label: 'x' }], { gates: [], metrics: [] });
const charts = (of: Bench) => buildBenchCharts(of).sections.flatMap((each) => each.charts);

async function pageFor(of: Bench, comparison: Comparison | null): Promise<string> {
  const drawn = buildBenchCharts(of);
  return unescaped(await renderBenchPage({ bench: of, drawn, comparison, path: 'store/bench/x' }));
}

describe('benchmark charts', () => {
  it('include load curves, percentiles, time series and costs per group, and each swept parameter', () => {
    const names = charts(bench).map(({ name }) => name);
    expect(names.filter((name) => /_3-nodes(_no-fault)?$|by-nodes_no/u.test(name))).toEqual([
      'median-latency-by-throughput_3-nodes_no-fault',
      'throughput-by-nodes_no-fault',
      'p99-latency-by-nodes_no-fault',
      'throughput-by-fault_3-nodes',
      'p99-latency-by-fault_3-nodes',
      'throughput-by-load_3-nodes_no-fault',
      'server-cpu-by-load_3-nodes_no-fault',
      'messages-by-load_3-nodes_no-fault',
      'bytes-by-load_3-nodes_no-fault',
      'fsyncs-by-load_3-nodes_no-fault',
      'p99-latency-by-throughput_3-nodes_no-fault',
      'latency-by-percentile_3-nodes_no-fault',
      'throughput-over-time_3-nodes_no-fault',
      'p99-over-time_3-nodes_no-fault',
    ]);
    expect(names.filter((name) => name.startsWith('outage'))).toEqual([
      'outage-by-load_3-nodes_kill',
      'outage-by-load_5-nodes_kill',
    ]);
    expect(new Set(names).size).toBe(names.length);
  });

  it('plot latency against throughput in order of load, with the range of the rounds', () => {
    const curve = charts(bench).find(({ name }) => name.startsWith('p99-latency-by-throughput'));
    const raft = curve!.series.find(({ label }) => label === 'raft')!;
    expect(raft.pointLabels).toEqual(['1', '16', '64']);
    expect([...raft.x].sort((a, b) => a - b)).toEqual(raft.x);
    const cells = summarizeCells(bench).filter(
      ({ cell }) => cell.subject === 'raft' && cell.nodes === 3 && cell.fault === null,
    );
    expect(raft.x[0]).toBeCloseTo(cells[0]!.throughput!.mean, 0);
    const p99s = cells[1]!.rounds.map((round) => mergeRoundLatencies([round])!.percentileMs(99));
    expect(raft.low![1]).toBeCloseTo(Math.min(...p99s), 1);
    expect(raft.high![1]).toBeCloseTo(Math.max(...p99s), 1);
  });

  it('mark points that the load generator limited', () => {
    const limited = sampleBench({ clients: [64, 256] });
    const curve = charts(limited)[0]!;
    const none = curve.series.find(({ label }) => label === 'null')!;
    expect(none.limited).toEqual([false, true]);
    expect(none.names![1]).toContain('limited');
  });

  it('omit percentiles with too few operations', () => {
    const [few] = bench.rounds;
    const lonely = { ...bench, rounds: [{ ...few!, latencies: {} }] };
    const name = 'latency-by-percentile_3-nodes_no-fault';
    expect(charts(lonely).map((chart) => chart.name)).not.toContain(name);
    const distribution = charts(bench).find((chart) => chart.name === name);
    for (const { x } of distribution!.series) expect(10 ** x.at(-1)!).toBeLessThanOrEqual(24_000);
  });

  it('shade a fault once if it was injected into all systems at the same time', () => {
    const chart = charts(bench).find(({ name }) => name === 'throughput-over-time_3-nodes_kill')!;
    expect(chart.faults.map(({ kind }) => kind)).toEqual(['warm-up', 'kill']);
    expect(chart.faults[1]).toMatchObject({ beginS: 6, healS: 9 });
    expect(chart.description).toContain('raft: kill of the leader from 6.0 s to 9.0 s');
  });

  it('are limited in number, and the page counts the omitted ones', () => {
    const large = sampleBench({
      nodes: [3, 5, 7, 9, 11, 13],
      faults: [null, 'kill', 'pause'],
      clients: [1, 4],
      rounds: 1,
      subjects: ['raft'],
    });
    const { sections, omitted } = buildBenchCharts(large);
    expect(sections.flatMap((each) => each.charts)).toHaveLength(120);
    expect(omitted).toBeGreaterThan(20);
  });
});

it('a summary has the geometric mean and the range', () => {
  expect(summarizeRounds([1, null, 100, 10], (each) => each)).toEqual({
    mean: expect.closeTo(10) as number,
    min: 1,
    max: 100,
  });
  expect(summarizeRounds([], (each) => each)).toBeNull();
});

describe('the result of a rate search', () => {
  const base = sampleBench({ subjects: ['raft'], clients: [8], rounds: 1 });
  const load = { kind: 'open', clients: 8, rate: 900, arrivals: 'poisson' } as const;
  const tried = [
    { rate: 450, measuredMs: 3, met: true },
    { rate: 900, measuredMs: 70, met: false },
  ];
  const objective = {
    subject: 'raft',
    conditions: 'n3 r0.5 v16',
    objective: 'p99<9ms',
    rate: 450,
    tried,
  };

  it.each([
    [null, 'raft (3 nodes, 50 % reads, 16-byte values) meets p99<9ms up to 450 operations/s'],
    ['late', 'inconclusive: dtest itself limited raft (3 nodes'],
  ])('is the headline; generator limited by: %s', async (limitedBy, headline) => {
    const searched: Bench = {
      ...base,
      cells: base.cells.map((cell) => ({ ...cell, load })),
      rounds: base.rounds.map((each) => ({ ...each, generator: { ...each.generator, limitedBy } })),
      objectives: [objective],
    };
    const page = await pageFor(searched, null);
    expect(page).toContain(`<h1><span class="word value">${headline}`);
  });
});

describe('bench-report.html', () => {
  const few = sampleBench({ clients: [16, 256], rounds: 6 });
  const comparison = compared(few);
  let plain = '';
  beforeAll(async () => {
    plain = await pageFor(few, comparison);
  });

  it('starts with which system is faster, by how much and with what confidence', () => {
    const { reason } = comparison;
    expect(reason).toMatch(
      /^In throughput over 1 of 2 configurations, paxos \(0\.7\d×\) and null \(0\.\d\d×\) are slower than raft$/u,
    );
    const places = [
      reason,
      'data-chart="median-latency-by-throughput"',
      'against raft',
      few.command,
      'Costs</h2>',
      'Charts</h2>',
      'Metrics</h2>',
      'Load generator</h2>',
    ].map((text) => plain.indexOf(text, plain.indexOf('<main>')));
    expect(places).toEqual([...places].sort((a, b) => a - b));
    expect(places[0]).toBeGreaterThan(0);
    expect(plain).toMatch(/0\.7\d× \(0\.\d\d× to 0\.\d\d×\)/u);
  });

  it('shows server CPU time, or that it is not available, and no cell IDs', () => {
    expect(plain).toContain('>serverCpu</th>');
    expect(plain).toContain('not available');
    expect(plain).not.toMatch(/n3 c\d+/u);
  });

  it('shows the peak throughput of a single system', async () => {
    const alone = sampleBench({ subjects: ['raft'], clients: [4, 64], rounds: 2 });
    const page = await pageFor({ ...alone, objectives: [] }, null);
    expect(page).toMatch(/raft: [\d,]+\/s at best/u);
    expect(page).toContain('at best (64 clients; p99');
  });

  it('marks generator-limited results, invalid rounds and unmet objectives', async () => {
    const wrong: Bench = {
      ...few,
      rounds: few.rounds.map((round, at) =>
        at === 3 ? { ...round, verdict: { valid: 'invalid', reason: 'a stale read' } } : round,
      ),
    };
    const page = await pageFor(wrong, compared(wrong));
    expect(page).toContain('△ null, 256 clients: limited by the load generator');
    expect(page).toContain('its busiest thread had no time left');
    expect(page).toContain('a stale read');
    expect(page).toContain('class="verdict invalid"');
    expect(page).toContain('✗ no rate met it');
  });

  it('escapes markup in names', async () => {
    const tiny = sampleBench({ subjects: ['raft'], clients: [4], rounds: 1, faults: ['kill'] });
    const kept = new Set(['read', 'write', 'kind', 'valid', 'arrivals', 'distribution', 'world']);
    let next = 0;
    const poisoned = JSON.parse(
      JSON.stringify({ ...tiny, rounds: [] }, (key, value: unknown) =>
        typeof value === 'string' && !kept.has(key)
          ? hostileValues[next++ % hostileValues.length]
          : value,
      ),
    ) as Bench;
    const [cell] = poisoned.cells;
    const rounds = hostileValues.map((value, at) => ({
      ...tiny.rounds[0]!,
      cell: cell!.id,
      round: at + 1,
      verdict: { valid: 'valid' as const, reason: value },
      faults: tiny.rounds[0]!.faults.map((fault) => ({ ...fault, kind: value, summary: value })),
    }));
    const [report, ...files] = await renderBench(
      { ...poisoned, rounds },
      { comparison: null, path: 'x' },
    );
    const vector = files.find(({ path }) => path === 'charts/median-latency-by-throughput.svg')!;
    const tags = new Set(
      Buffer.from(vector.content)
        .toString()
        .match(/(?<=<)\w+/gu),
    );
    expect(tags).toContain('path');
    expect(['svg', 'g', 'path', 'rect', 'clipPath', 'ellipse']).toEqual(
      expect.arrayContaining([...tags]),
    );
    const page = report!.content as string;
    expect([...page.matchAll(/<script/gu)]).toHaveLength(2);
    for (const value of hostileValues) {
      expect(unescaped(page)).toContain(revealHiddenCharacters(value).split('\n')[0]!.trim());
    }
    expect(/[^\P{Cc}\n\t]|\p{Bidi_Control}|\p{Cs}/u.test(page)).toBe(false);
  });
});

it('the page names the cells that were valid without being linearizable', async () => {
  const [first, ...others] = bench.rounds;
  const weaker = { ...first!, verdict: { ...first!.verdict, isLinearizable: false as const } };
  const rounds = others.slice(0, 1);
  expect(await pageFor({ ...bench, rounds: [weaker, ...rounds] }, null)).toContain(
    `1 of 2 rounds had stale or missing values, which the system's guarantee allows: raft, 1 client, 3 nodes, no fault`,
  );
  expect(await pageFor({ ...bench, rounds }, null)).not.toContain('stale or missing values');
});
