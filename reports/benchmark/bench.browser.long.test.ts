import { beforeAll, describe, expect, it } from 'vitest';
import { compareBenches } from '../../commands/bench/compare/compare-benches.ts';
import { sampleBench } from '../testing/sample-bench.ts';
import { lacksBrowser, overflow, shareBrowser } from '../testing/shared-browser.ts';
import { buildBenchCharts } from './charts.ts';
import { renderBenchPage } from './page.ts';

describe.skipIf(lacksBrowser)('bench-report.html in a browser (skipped without Chromium)', () => {
  const { open } = shareBrowser();
  let report = '';
  beforeAll(async () => {
    const bench = sampleBench({ clients: [4, 64, 256], faults: [null, 'kill'] });
    const comparison = compareBenches([{ bench, path: 'x', label: 'x' }], {
      gates: [],
      metrics: [],
    });
    report = await renderBenchPage({
      bench,
      drawn: buildBenchCharts(bench),
      comparison,
      path: 'x',
    });
  });

  it.each([
    ['light', 400],
    ['dark', 1280],
    ['light', 3840],
  ] as const)(
    'renders completely and without errors in %s at %i px',
    async (colorScheme, width) => {
      const opened = await open(report, { colorScheme, width });
      expect(await opened.page.evaluate(overflow)).toBe(0);
      expect(opened.complaints).toEqual([]);
      const elsewhere = opened.requests.filter((url) => !/^(?:file:|data:image)/u.test(url));
      expect(elsewhere).toEqual([]);
    },
  );

  it('has the answer and the chart of latency against throughput on the first screen', async () => {
    const { page } = await open(report, { width: 1280 });
    expect(await page.locator('h1').textContent()).toContain('slower than raft');
    const box = await page
      .locator('[data-chart="median-latency-by-throughput_no-fault"] canvas')
      .boundingBox();
    expect(box!.y + box!.height).toBeLessThan(800);
  });

  it('renders the charts of a collapsed group when it is opened', async () => {
    const { page, complaints } = await open(report);
    const canvas = page.locator('details canvas').first();
    expect(await canvas.isVisible()).toBe(false);
    await page.locator('summary', { hasText: 'fault kill' }).click();
    await expect.poll(async () => (await canvas.boundingBox())?.width ?? 0).toBeGreaterThan(300);
    expect(complaints).toEqual([]);
  });

  it('zooms all time charts together and leaves the others unchanged', async () => {
    const { page } = await open(report);
    const axisOf = (name: string): Promise<number> =>
      page.evaluate(
        `Object.values(Chart.instances).find((each) => each.canvas.closest('[data-chart]').dataset.chart === '${name}').scales.x.max`,
      );
    const curve = await axisOf('p99-latency-by-throughput_no-fault');
    await page.locator('summary', { hasText: /closed loop$/u }).click();
    await page.locator('[data-chart="throughput-over-time_no-fault"]').focus();
    await page.keyboard.press('+');
    expect(await axisOf('throughput-over-time_no-fault')).toBeLessThan(10);
    expect(await axisOf('p99-over-time_no-fault')).toBe(
      await axisOf('throughput-over-time_no-fault'),
    );
    expect(await axisOf('p99-latency-by-throughput_no-fault')).toBe(curve);
  });
});
