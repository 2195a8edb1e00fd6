import { describe, expect, it } from 'vitest';
import type { FaultEvent, OpEvent } from '../../core/history/event.ts';
import { type Operation, historyOf, operationsOf } from '../../core/history/history.ts';
import { sampleRun } from '../testing/sample-run.ts';
import { buildRunCharts } from './all.ts';
import { buildFaultBands, listLaneNames, placeLabel } from './fault-bands.ts';
import { type Observations, latencyMs, observe, ok } from './observations.ts';
import { divideIntoWindows } from './windows.ts';

const run = sampleRun({ ops: 3000 });
const operations = operationsOf(run.history);
const chart = (name: string, of = run) => buildRunCharts(of).find((each) => each.name === name)!;
const startS = ({ invoke }: Operation): number => (invoke.dueNs ?? invoke.timeNs) / 1e9;
const lastedMs = ({ invoke, complete }: Operation): number =>
  (complete!.timeNs - (invoke.dueNs ?? invoke.timeNs)) / 1e6;

function event(index: number, timeMs: number, rest: Partial<OpEvent>): OpEvent {
  return {
    index,
    timeNs: timeMs * 1e6,
    process: 0,
    phase: 'invoke',
    op: 'read',
    value: null,
    ...rest,
  };
}

function fault(faultId: number, phase: FaultEvent['phase'], timeS: number): FaultEvent {
  const value = { summary: 'n1 cut off', variant: 'isolate' };
  return {
    index: 0,
    timeNs: timeS * 1e9,
    process: 'nemesis',
    phase,
    fault: 'partition',
    faultId,
    value,
  };
}

describe('the chart data of a history', () => {
  it('agrees with the pairs of invocation and completion', () => {
    const seen = observe(run.history);
    expect(seen.length).toBe(operations.length);
    operations.forEach((operation, at) => {
      expect(latencyMs(seen, at)).toBe(lastedMs(operation));
      expect(seen.ops[seen.op[at]!]).toBe(operation.invoke.op);
    });
  });

  it('measures latency from the time an operation was due', () => {
    const seen = observe(historyOf([event(0, 50, { dueNs: 10e6 }), event(1, 60, { phase: 'ok' })]));
    expect(latencyMs(seen, 0)).toBe(50);
  });

  it('treats an incomplete operation as waiting until the end of the history', () => {
    const seen = observe(
      historyOf([
        event(0, 10, {}),
        event(1, 20, { process: 1 }),
        event(2, 90, { process: 1, phase: 'fail' }),
      ]),
    );
    expect(latencyMs(seen, 0)).toBe(80);
  });

  it('has a sample of a long history, which counts each outcome to within its stride', () => {
    const all = observe(run.history);
    const seen = observe(run.history, 500);
    expect(seen.total).toBe(operations.length);
    expect(seen.length).toBeLessThanOrEqual(500);
    const countIn = (each: Observations, op: string, outcome: number): number =>
      each.stride *
      each.isSampled.filter(
        (isSampled, at) =>
          isSampled && each.ops[each.op[at]!] === op && each.outcome[at] === outcome,
      ).length;
    for (const op of all.ops)
      expect(Math.abs(countIn(seen, op, ok) - countIn(all, op, ok))).toBeLessThan(seen.stride);
    seen.ordinal.forEach((ordinal, at) =>
      expect(latencyMs(seen, at)).toBe(latencyMs(all, ordinal)),
    );
  });

  it('keeps the slowest operation and the evidence in a sample', () => {
    const wanted = operations.slice(-40, -30).map(({ invoke }) => invoke);
    const seen = observe(run.history, 500, (invoke) => wanted.includes(invoke));
    const getServiceNs = ({ invoke, complete = invoke }: Operation) =>
      complete.timeNs - invoke.timeNs;
    const kept = Array.from(seen.ordinal, (ordinal) => operations[ordinal]!);
    expect(kept.map(({ invoke }) => invoke)).toEqual(expect.arrayContaining(wanted));
    expect(Math.max(...kept.map(getServiceNs))).toBe(Math.max(...operations.map(getServiceNs)));
  });

  it('limits the number of distinct operation types', () => {
    const many = Array.from({ length: 500 }, (_, at) =>
      event(at, at, { process: at, op: `op${String(at)}` }),
    );
    const seen = observe(historyOf(many));
    expect(seen.ops).toHaveLength(200);
    expect(seen.ops[seen.op[499]!]).toBe('others');
  });
});

describe('latency-raw', () => {
  it('draws every operation of a short run once, by outcome', () => {
    const { series, subtitle } = chart('latency-raw');
    const drawn = series.map(({ x }) => x.length);
    const counts = ['ok', 'fail', 'info'].map(
      (phase) => operations.filter(({ complete }) => complete?.phase === phase).length,
    );
    expect(drawn).toEqual(counts);
    expect(subtitle).toContain(`all ${operations.length.toLocaleString('en-US')} operations drawn`);
  });

  it('downsamples a long run to about ten thousand points and says so', () => {
    const long = chart('latency-raw', sampleRun({ ops: 60_000, seconds: 60 }));
    const drawn = long.series.reduce((sum, { x }) => sum + x.length, 0);
    expect(drawn).toBeLessThanOrEqual(12_000);
    expect(drawn).toBeGreaterThan(6000);
    expect(long.subtitle).toContain(`${drawn.toLocaleString('en-US')} of 60,000 operations drawn`);
  });

  it('sorts points by time, as chart.js expects of parsed data', () => {
    for (const { x } of chart('latency-raw').series)
      expect(x).toEqual([...x].sort((a, b) => a - b));
  });
});

describe('a cas that did not match', () => {
  const ended = (at: number, more: Partial<OpEvent>): OpEvent[] => [
    event(2 * at, 10 * at, { op: 'cas' }),
    event(2 * at + 1, 10 * at + 2, { op: 'cas', phase: 'fail', ...more }),
  ];
  const history = historyOf([
    ...ended(0, { reason: 'mismatch' }),
    ...ended(1, {}),
    ...ended(2, { reason: 'unreachable' }),
  ]);

  it('is plotted separately from failed operations', () => {
    const points = chart('latency-raw', { ...run, history }).series;
    expect(points.map(({ mark, x }) => [mark, x.length])).toEqual([
      ['ok', 0],
      ['mismatch', 2],
      ['fail', 1],
      ['info', 0],
    ]);
    const lines = chart('throughput', { ...run, history }).series;
    const busy = lines.filter(({ y }) => y.some((value) => (value ?? 0) > 0));
    expect(busy.map(({ mark }) => mark)).toEqual(['mismatch', 'fail']);
  });

  it('has no series in a run without mismatches', () => {
    expect(chart('throughput').series.map(({ mark }) => mark)).not.toContain('mismatch');
  });
});

describe('latency-quantiles', () => {
  it('agrees with a reference implementation', () => {
    const { series, xMax } = chart('latency-quantiles');
    const windows = divideIntoWindows(xMax);
    const isTimeout = ({ complete }: (typeof operations)[number]) => complete?.reason === 'timeout';
    for (let window = 0; window < windows.count; window++) {
      const sorted = operations
        .filter(
          (each) =>
            (each.complete?.phase === 'ok' || isTimeout(each)) &&
            windows.windowOf(startS(each)) === window,
        )
        .map((each) => Math.max(lastedMs(each), isTimeout(each) ? run.plan.timeoutMs : 0))
        .sort((a, b) => a - b);
      [0.5, 0.9, 0.99, 1].forEach((share, at) => {
        const expected = sorted[Math.ceil(share * sorted.length) - 1];
        const got = series[at]!.y[window] ?? null;
        expect(got).toBe(expected === undefined ? null : Number(expected.toPrecision(4)));
      });
    }
  });

  it('shows a gap if nothing succeeded', () => {
    const silent = historyOf([
      event(0, 0, {}),
      event(1, 1, { phase: 'ok' }),
      event(2, 5000, {}),
      event(3, 9000, { phase: 'info' }),
    ]);
    const median = chart('latency-quantiles', { ...run, history: silent }).series[0]!;
    expect(median.y.filter((value) => value !== null)).toEqual([1]);
  });
});

describe('throughput', () => {
  it('adds up to the operations that completed', () => {
    const { series, xMax } = chart('throughput');
    const windows = divideIntoWindows(xMax, series[0]!.x.length + 1);
    const totals = series.map(({ y }) =>
      Math.round(y.reduce<number>((sum, rate, at) => sum + (rate ?? 0) * windows.lengthS(at), 0)),
    );
    const expected = ['cas', 'read', 'write'].map(
      (op) =>
        operations.filter(({ complete }) => complete?.phase === 'ok' && complete.op === op).length,
    );
    expect(series.slice(3).map(({ label }) => label)).toEqual(['cas ok', 'read ok', 'write ok']);
    expect(totals.slice(3)).toEqual(expected);
    expect(totals[0]).toBe(expected.reduce((sum, each) => sum + each));
  });

  it('merges the rarest of many operation types', () => {
    const many = Array.from({ length: 80 }, (_, at) => [
      event(2 * at, at, { op: `op${String(at % 8)}` }),
      event(2 * at + 1, at + 0.5, { op: `op${String(at % 8)}`, phase: 'ok' as const }),
    ]).flat();
    const labels = chart('throughput', { ...run, history: historyOf(many) }).series.map(
      ({ label }) => label,
    );
    expect(labels).toHaveLength(8);
    expect(labels).toContain('others ok');
  });
});

describe('fault bands', () => {
  it('run from begin over active and heal to end', () => {
    const events = [
      fault(0, 'begin', 1),
      fault(0, 'active', 2),
      fault(0, 'heal', 5),
      fault(0, 'end', 6),
    ];
    expect(buildFaultBands(events, 9e9)).toMatchObject([
      { kind: 'partition', beginS: 1, activeS: 2, healS: 5, endS: 6, failed: false, lane: 0 },
    ]);
  });

  it('last until the end of the history if a fault was never healed', () => {
    expect(buildFaultBands([fault(0, 'begin', 1), fault(0, 'active', 2)], 9e9)).toMatchObject([
      { healS: 9, endS: 9 },
    ]);
  });

  it('mark a fault whose injection failed', () => {
    const [band] = buildFaultBands([fault(0, 'begin', 1), fault(0, 'failed', 2)], 9e9);
    expect(band).toMatchObject({ activeS: null, endS: 2, failed: true });
    expect(band?.labels[0]).toBe('partition: n1 cut off (failed)');
  });

  it.each([5, 5000])('cover each of %i faults, in a lane that names its kind', (count) => {
    const kinds = ['kill', 'pause', 'partition'];
    const events = Array.from({ length: count }, (_, id) =>
      (['begin', 'active', 'heal', 'end'] as const).map((phase, step) => ({
        ...fault(id, phase, id + step / 4),
        fault: kinds[id % 3]!,
      })),
    ).flat();
    const { faults } = chart('throughput', { ...run, history: historyOf(events) });
    const names = listLaneNames(faults);
    const isCovered = ({ fault: kind, timeNs }: FaultEvent): boolean =>
      faults.some(
        ({ lane, beginS, endS }) =>
          beginS <= timeNs / 1e9 && timeNs / 1e9 <= endS && names[lane] === kind,
      );
    expect(events.filter((each) => each.phase === 'heal' && !isCovered(each))).toEqual([]);
    expect(faults.length).toBeLessThan(3100);
  });

  it('are joined by the holds, the longest gap and the phases', () => {
    const { stats } = run.results;
    const periods = { ...stats.periods!, holds: [{ fromMs: 8000, toMs: 9000 }] };
    const results = { ...run.results, stats: { ...stats, periods } };
    const { faults } = chart('throughput', { ...run, results });
    expect(listLaneNames(faults).slice(-3)).toEqual(['clients held', 'longest gap', 'phase']);
    expect(faults.find(({ kind }) => kind === 'clients held')).toMatchObject({
      beginS: 8,
      endS: 9,
    });
  });

  it.each([
    ['inside where it fits', 100, 200, { text: 'kill: n1 killed', x: 4 }],
    ['inside in fewer words rather than behind', 50, 200, { text: 'kill', x: 4 }],
    ['behind a band that is too short', 20, 200, { text: 'kill: n1 killed', x: 24 }],
    ['not at all where the next one is too near', 20, 40, null],
  ])('have their label %s', (_, to, end, place) => {
    const widthOf = (text: string): number => text.length * 6;
    const labels = ['kill: n1 killed', 'kill'];
    expect(placeLabel(labels, { widthOf, from: 0, to, end })).toEqual(place);
  });
});

it('the final reads are shaded and excluded from rates and quantiles', () => {
  const { stats } = run.results;
  const loaded = { ...run, results: { ...run.results, stats: { ...stats, durationMs: 20_000 } } };
  const before = operations.filter(({ invoke }) => invoke.timeNs <= 20e9).length;
  const after = operations.length - before;
  for (const name of ['throughput', 'latency-quantiles']) {
    const { series, faults } = chart(name, loaded);
    for (const { x, y } of series)
      expect(y.filter((value, at) => value !== null && x[at]! > 20.5)).toEqual([]);
    expect(faults.find(({ kind }) => kind === 'final reads')?.beginS).toBe(20);
  }
  const words = `all ${before.toLocaleString('en-US')} operations and ${after.toLocaleString('en-US')} final reads drawn`;
  expect(chart('latency-raw', loaded).subtitle).toContain(words);
});

it('an empty history has charts, too', () => {
  for (const each of buildRunCharts({ ...run, history: historyOf([]) })) {
    expect(each.yMax).toBeGreaterThan(each.yMin);
    expect(each.series.every(({ y }) => y.every((value) => value === null || value === 0))).toBe(
      true,
    );
  }
});
