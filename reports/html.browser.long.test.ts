import { beforeAll, describe, expect, it } from 'vitest';
import type { WatchedPage } from './testing/browser.ts';
import { cycleRun } from './testing/cycle-run.ts';
import { hostileValues } from './testing/hostile.ts';
import { hostileRun } from './testing/hostile-run.ts';
import { invalidRun } from './testing/invalid-run.ts';
import { renderHtml } from './testing/render-html.ts';
import { sampleRun } from './testing/sample-run.ts';
import { lacksBrowser, overflow, shareBrowser } from './testing/shared-browser.ts';
import { tracedRun } from './testing/traced-run.ts';
import type { TimelineEvent } from '../core/run/timeline.ts';
import { findFocus } from '../diagnosis/focus.ts';

describe.skipIf(lacksBrowser)('report.html in a browser (skipped without Chromium)', () => {
  const { open } = shareBrowser();
  /** The reports of traced runs with 100, 500 and 2,000 operations. */
  let small: string, medium: string, large: string;
  beforeAll(async () => {
    small = await renderHtml(tracedRun({ ops: 100 }));
    medium = await renderHtml(tracedRun({ ops: 500 }));
    large = await renderHtml(tracedRun({ ops: 2000 }));
  });

  /** Returns the range of a chart's x axis, in seconds. */
  const axisOf = ({ page }: WatchedPage, at: number): Promise<[number, number]> =>
    page.evaluate(
      `(() => { const { min, max } = Object.values(Chart.instances)[${String(at)}].scales.x; return [min, max]; })()`,
    );

  it('renders everything without errors or network requests', async () => {
    const { page, complaints, requests } = await open(medium);
    expect(await page.evaluate('Object.keys(Chart.instances).length')).toBe(4);
    const notes = { operations: /^[\d,]+ op/u, messages: /^[1-9][\d,]* of [\d,]+ matching items/u };
    for (const [name, note] of Object.entries(notes)) {
      const stage = page.locator(`[data-stage="${name}"]`);
      await expect.poll(() => stage.locator('.note').textContent()).toMatch(note);
    }
    expect(complaints).toEqual([]);
    expect(requests.filter((url) => !/^(?:file:.*report\.html|data:image)/u.test(url))).toEqual([]);
  });

  it.each(['light', 'dark'] as const)(
    'fits screens of 400, 1280 and 3840 px in %s: only tables and timelines scroll sideways',
    async (colorScheme) => {
      for (const width of [400, 1280, 3840]) {
        const opened = await open(small, { colorScheme, width });
        expect(await opened.page.evaluate(overflow), `at ${String(width)} px`).toBe(0);
        expect(opened.complaints).toEqual([]);
      }
    },
  );

  it('shows all essential content without JavaScript', async () => {
    const { page } = await open(small, { javaScriptEnabled: false });
    expect(await page.locator('.plot img').first().isVisible()).toBe(true);
    expect(await page.locator('.item.culprit').first().isVisible()).toBe(true);
    expect(await page.locator('.unscripted').first().isVisible()).toBe(true);
    expect(await page.locator('button:visible').count()).toBe(0);
  });

  it('zooms all charts to a dragged range with finer windows, and resets on double click', async () => {
    const opened = await open(await renderHtml(invalidRun({ ops: 3000 })));
    const { page } = opened;
    const whole = await axisOf(opened, 0);
    const canvas = page.locator('.plot canvas').first();
    await canvas.scrollIntoViewIfNeeded();
    const { x, y, width, height } = (await canvas.boundingBox())!;
    await page.mouse.move(x + width * 0.4, y + height / 2);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.5, y + height / 2);
    await page.mouse.move(x + width * 0.6, y + height / 2);
    await page.mouse.up();
    const zoomed = await axisOf(opened, 0);
    expect(zoomed[1] - zoomed[0]).toBeGreaterThan(4);
    expect(zoomed[1] - zoomed[0]).toBeLessThan(9);
    expect(await axisOf(opened, 2)).toEqual(zoomed);
    expect(await page.locator('.window-caption').nth(1).textContent()).toContain(
      'windows of 100 ms',
    );
    await canvas.dblclick({ position: { x: width / 2, y: height / 2 } });
    expect(await axisOf(opened, 0)).toEqual(whole);
    expect(opened.complaints).toEqual([]);
  });

  it('zooms with the wheel only if the chart has focus, so that the page still scrolls', async () => {
    const opened = await open(medium);
    const { page } = opened;
    const whole = await axisOf(opened, 0);
    const plot = page.locator('.plot').first();
    await plot.scrollIntoViewIfNeeded();
    await plot.hover();
    await page.mouse.wheel(0, -200);
    expect(await axisOf(opened, 0)).toEqual(whole);
    await plot.focus();
    await plot.hover();
    await page.mouse.wheel(0, -200);
    await expect.poll(async () => (await axisOf(opened, 1))[1]).toBeLessThan(whole[1]);
  });

  it('zooms by keys and by buttons', async () => {
    const opened = await open(await renderHtml(invalidRun({ ops: 100 })));
    const { page } = opened;
    const whole = await axisOf(opened, 1);
    await page.locator('.plot').first().focus();
    await page.keyboard.press('+');
    const [from, to] = await axisOf(opened, 1);
    expect((to - from) / whole[1]).toBeCloseTo(0.5);
    expect(from / whole[1]).toBeCloseTo(0.25);
    await page.keyboard.press('0');
    expect((await axisOf(opened, 1))[0]).toBe(0);
    await page.getByRole('button', { name: 'Zoom in' }).first().click();
    await page.getByRole('button', { name: 'Later' }).first().click();
    expect((await axisOf(opened, 2))[0] / whole[1]).toBeCloseTo(0.375);
    await page.getByRole('button', { name: 'Show the whole run' }).click();
    expect((await axisOf(opened, 2))[0]).toBe(0);
  });

  it('steps through an explanation with keys and the pointer', async () => {
    const opened = await open(await renderHtml(invalidRun({ ops: 100 })));
    const failure = opened.page.locator('.failure').first();
    const details = (): Promise<string | null> => failure.locator('.details').textContent();
    const textOf = (number: number): Promise<string | null> =>
      opened.page.locator(`.story > li:nth-child(${number}) > .value`).textContent();
    expect(await details()).toContain('cannot be linearized');
    await failure.locator('[data-order="1"]').focus();
    expect(await details()).toBe(await textOf(1));
    await opened.page.keyboard.press('ArrowRight');
    expect(await details()).toBe(await textOf(2));
    await failure.locator('[data-order="5"] .what').hover();
    expect(await details()).toBe(await textOf(5));
  });

  it('navigates the timeline by keyboard without trapping the focus', async () => {
    const opened = await open(large);
    const { page } = opened;
    const stage = page.locator('[data-stage="operations"]');
    const details = (): Promise<string | null> => stage.locator('.details').textContent();
    await stage.locator('.scene').focus();
    await page.keyboard.press('ArrowRight');
    const first = await details();
    expect(first).toMatch(/process \d+ on n\d, key \d/u);
    await page.keyboard.press('ArrowDown');
    expect(await details()).not.toBe(first);
    for (let step = 0; step < 30; step++) await page.keyboard.press('ArrowRight');
    const range = await stage.locator('.range-caption').textContent();
    await page.keyboard.press('+');
    await expect.poll(() => stage.locator('.range-caption').textContent()).not.toBe(range);
    await page.keyboard.press('Tab');
    expect(await stage.locator('.scene:focus').count()).toBe(0);
    expect(opened.complaints).toEqual([]);
  });

  it('filters the timeline, jumps to faults and lists the visible operations', async () => {
    const opened = await open(large);
    const stage = opened.page.locator('[data-stage="operations"]');
    const visibleCount = async (): Promise<number> =>
      Number(
        /^([\d,]+)/u.exec((await stage.locator('.note').textContent())!)?.[1]?.replace(',', ''),
      );
    await stage.getByRole('button', { name: 'Show everything' }).click();
    await expect.poll(visibleCount).toBeGreaterThan(1000);
    const all = await visibleCount();
    await stage.getByLabel('Outcome').selectOption('fail');
    await expect.poll(visibleCount).toBeLessThan(all);
    await stage.getByLabel('Outcome').selectOption('all');
    await stage.getByLabel('Only').fill('p3');
    await stage.getByLabel('Lanes').selectOption('by key');
    await stage.getByText('Visible operations as a list').click();
    await expect
      .poll(async () => (await stage.locator('ol li').allTextContents()).slice(0, -1).join('\n'))
      .toMatch(/^(?:.*process 3 .*\n?)+$/u);
    await stage.getByLabel('Only').fill('');
    await stage.getByLabel('Go to').selectOption({ index: 2 });
    await expect.poll(visibleCount).toBeLessThan(all / 2);
  });

  it('shows the range selected in the charts in the timeline', async () => {
    const { page } = await open(await renderHtml(sampleRun({ ops: 2000 })));
    await page.locator('.plot').first().focus();
    await page.keyboard.press('+');
    await expect
      .poll(() => page.locator('[data-stage="operations"] .range-caption').textContent())
      .toMatch(/^7\.\d+ s to 22\.\d+ s$/u);
  });

  it('shows the saved messages of a run without a timeline', async () => {
    const { page } = await open(medium);
    const stage = page.locator('[data-stage="messages"]');
    const listed = () => stage.locator('.events').textContent();
    await expect.poll(listed).toMatch(/n\d send +m\d+ to n\d \| append(?:-reply)? term 4/u);
    await stage.getByLabel('Text', { exact: true }).fill('lost -violation');
    await expect.poll(listed).toMatch(/^(?:.* lost .*\n?)+$/u);
    await stage.locator('.scene').focus();
    await page.keyboard.press('ArrowRight');
    expect(await stage.locator('.details').textContent()).toMatch(/lost +m\d+ to n\d/u);
  });

  it('opens a million events at the violation, filters them and follows a value', async () => {
    const run = invalidRun();
    const { atNs } = findFocus(run);
    const markup = '</script><img src=x onerror=stolen=1>';
    const recorded: TimelineEvent[] = [
      {
        timeNs: atNs - 5e3,
        node: 'n1',
        kind: 'invoke',
        id: 'p900',
        text: '',
        output: 'write key=pear value=7771',
      },
      {
        timeNs: atNs - 4e3,
        node: 'n1',
        kind: 'send',
        id: 'm1',
        text: 'to n2',
        output: String.raw`pear\x047771`,
      },
      {
        timeNs: atNs - 3e3,
        node: 'n2',
        kind: 'receive',
        id: 'm1',
        text: 'from n1',
        output: String.raw`pear\x047771`,
      },
      { timeNs: atNs - 2e3, node: 'n2', kind: 'write', text: '/data/log', output: 'pear 77712' },
      { timeNs: atNs - 1e3, node: 'n3', kind: 'log', text: '', output: markup },
      { timeNs: atNs, node: 'n1', kind: 'violation', text: 'stale read' },
    ];
    const noise = Array.from({ length: 1e6 }, (_, at): TimelineEvent => ({
      timeNs: atNs - 1e3 * (1e6 + 9 - at),
      node: 'n1',
      kind: 'sync',
      text: 'synced',
    }));
    const traced = { ...run, timeline: noise.concat(recorded) };
    const html = await renderHtml(traced);
    expect(html.length).toBeLessThan(2e6);
    const { page, complaints } = await open(html);
    const stage = page.locator('[data-stage="messages"]');
    const listed = () => stage.locator('.events').textContent();
    const kinds = async () =>
      (await listed())!.split('\n').map((line) => line.trim().split(/ +/)[2]);
    await expect.poll(listed).toContain('violation - stale read');
    expect(await listed()).toContain(markup);
    expect(await stage.locator('.note').textContent()).toContain('timeline.log has 980,006 more');
    await stage.getByRole('button', { name: 'Show everything' }).click();
    await expect.poll(() => stage.locator('.note').textContent()).toContain('One in 7 is drawn');
    await stage.getByLabel('Key', { exact: true }).fill('pear');
    await expect.poll(kinds).toEqual(['invoke', 'send', 'receive', 'write', 'violation']);
    await stage.getByLabel('Follow the value').fill('7771');
    await expect.poll(kinds).toEqual(['invoke', 'send', 'receive', 'violation']);
    await stage.getByRole('combobox', { name: 'Node' }).selectOption('n2');
    await expect.poll(kinds).toEqual(['send', 'receive']);
    expect(complaints).toEqual([]);
  });

  it('draws a transaction cycle', async () => {
    const opened = await open(await renderHtml(cycleRun()));
    expect(await opened.page.locator('svg.ring').count()).toBe(1);
    expect(opened.complaints).toEqual([]);
  });

  it.each(hostileValues)('does not execute %j', async (value) => {
    const opened = await open(await renderHtml(hostileRun(value)));
    expect(await opened.page.evaluate('globalThis.stolen')).toBeUndefined();
    expect(await opened.page.evaluate('Object.keys(Chart.instances).length')).toBe(3);
    expect(opened.complaints).toEqual([]);
  });
});
