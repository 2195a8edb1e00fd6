import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Reason } from '../../core/history/reason.ts';
import type { RunStats } from '../../core/run/run.ts';
import { computeRunStats } from './stats.ts';
import { checkThreshold, parseThreshold } from './thresholds.ts';

const latencyMs = { p50: 2, p90: 5, p99: 20, p999: 80, max: 120, mean: 3 };
const stats: RunStats = {
  durationMs: 100_000,
  counts: { ok: 9500, fail: 300, info: 200 },
  unissued: 0,
  byOp: {},
  throughput: 95,
  latencyMs,
};

describe('thresholds', () => {
  it.each([
    ['p99<50ms', true],
    ['p99<20ms', false],
    ['p99<=20ms', true],
    ['p99.9 < 0.1s', true],
    ['throughput>90', true],
    ['throughput>=95.5', false],
    ['errors<5%', false],
    ['errors<=5%', true],
    ['throughput>90/s', true],
    ['max<119000us', false],
  ])('%s is met: %s', (text, met) => {
    expect(checkThreshold(parseThreshold(text), stats).met).toBe(met);
  });

  it.each([
    'p99',
    'p42<5ms',
    'p99<fast',
    '',
    'p99<5kg',
    '<5ms',
    'p99<50%',
    'throughput>5ms',
    'errors<5s',
    'toString<1',
  ])('%j is rejected with the accepted forms', (text) => {
    expect(() => parseThreshold(text)).toThrow(/expected a threshold like "p99<50ms"/);
  });

  it.each([
    ['p99>50ms', 'as in "p99<50ms", because less is better'],
    ['errors>=1%', 'as in "errors<1%", because less is better'],
    ['throughput<1000', 'as in "throughput>1000", because more is better'],
    ['p99<0ms', 'that can be met, above 0'],
    ['errors<0%', '"errors<=0%" allows none'],
    ['errors<150%', 'which all runs meet'],
  ])('%s is rejected because it decides nothing', (text, why) => {
    expect(() => parseThreshold(text)).toThrow(why);
  });

  it('can require zero errors', () => {
    expect(checkThreshold(parseThreshold('errors<=0%'), stats).met).toBe(false);
  });

  /**
   * A hundred sequential cas operations of which ten fail: this many as mismatches, the rest for
   * this reason.
   */
  const withFailedCas = (mismatches: number, reason?: Reason): RunStats => {
    const events = Array.from({ length: 100 }, (_, at): OpEvent[] => {
      const asked = { process: 0, op: 'cas', value: [1, 2] };
      const why = at < mismatches ? 'mismatch' : reason;
      const end: Pick<OpEvent, 'phase' | 'reason'> =
        at < 10
          ? { phase: 'fail', ...(why === undefined ? {} : { reason: why }) }
          : { phase: 'ok' };
      return [
        { ...asked, index: 2 * at, timeNs: 2 * at, phase: 'invoke' },
        { ...asked, index: 2 * at + 1, timeNs: 2 * at + 1, ...end },
      ];
    }).flat();
    return computeRunStats(historyOf(events), 1e9);
  };

  it.each<[string, RunStats, number]>([
    ['a cas that did not match is no error', withFailedCas(10), 0],
    ['a cas that lost its connection is one', withFailedCas(6, 'disconnected'), 4],
    ['a cas that never left is one', withFailedCas(7, 'unreachable'), 3],
    ['a failed cas of a history that does not say why is none', withFailedCas(0), 0],
  ])('%s', (_, counted, percent) => {
    expect(checkThreshold(parseThreshold('errors<1%'), counted)).toMatchObject({
      measured: percent,
      met: percent === 0,
    });
  });

  it('a failed cas without a recorded reason is not an error', () => {
    const cas = { ok: 1, fail: 300, info: 0, latencyMs };
    const some = { ...stats, byOp: { cas } };
    expect(checkThreshold(parseThreshold('errors<=2%'), some)).toMatchObject({
      measured: 2,
      met: true,
    });
  });

  it('no latency threshold is met by an open loop that left operations unsent', () => {
    const late = { ...stats, unissued: 10_000 };
    expect(checkThreshold(parseThreshold('p99<50ms'), late)).toEqual({
      text: 'p99<50ms',
      measured: 20,
      met: false,
      why: '10000 operations were due and never sent, so latencies are worse than measured',
    });
    expect(checkThreshold(parseThreshold('throughput>90'), late).met).toBe(true);
    expect(checkThreshold(parseThreshold('errors<50%'), late).met).toBe(false);
  });

  it.each([
    ['p90<1s', 10],
    ['p99<1s', 100],
    ['p99.9<1s', 1000],
  ])('%s needs %i successes', (text, needed) => {
    const check = (ok: number) =>
      checkThreshold(parseThreshold(text), { ...stats, counts: { ok, fail: 0, info: 0 } });
    expect(check(needed).met).toBe(true);
    expect(check(needed - 1)).toMatchObject({
      met: false,
      why: expect.stringContaining(`at least ${needed} successful operations`) as string,
    });
  });

  it('nothing is met by a run without a single success', () => {
    const none = { ...stats, counts: { ok: 0, fail: 5, info: 0 } };
    expect(checkThreshold(parseThreshold('p99<50ms'), none)).toMatchObject({
      met: false,
      why: 'no operation succeeded',
    });
  });
});
