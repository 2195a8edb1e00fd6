import { Script } from 'node:vm';
import { createHash } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import { buildRunCharts } from './charts/all.ts';
import { revealHiddenCharacters } from '../core/visible-text.ts';
import { hostileValues } from './testing/hostile.ts';
import { hostileRun } from './testing/hostile-run.ts';
import { invalidRun } from './testing/invalid-run.ts';
import { renderHtml } from './testing/render-html.ts';
import { sampleRun } from './testing/sample-run.ts';
import { unescaped } from './testing/tags.ts';

const scriptsIn = (page: string) => [...page.matchAll(/<script([^>]*)>([\s\S]*?)<\/script>/gu)];
const sha256 = (text: string) => createHash('sha256').update(text).digest('base64');

describe('report.html', () => {
  it('starts with the verdict, the reason and the story, and then the command', async () => {
    const run = invalidRun({ ops: 50, seconds: 3 });
    const page = unescaped(await renderHtml(run));
    const places = [
      '✗ Invalid',
      run.results.reason,
      '<h2>What happened',
      run.command,
      'Charts</h2>',
    ].map((text) => page.indexOf(text, page.indexOf('<main>')));
    expect(places).toEqual([...places].sort((a, b) => a - b));
    expect(places[0]).toBeGreaterThan(0);
  });

  it('lists the faults that were active during the failing operation', async () => {
    const run = invalidRun({ ops: 50, seconds: 3 });
    const begin = {
      process: 'nemesis',
      faultId: 99,
      fault: 'partition',
      value: { summary: 'n2 cut off' },
    };
    const events = [
      { ...begin, index: 0, timeNs: 0, phase: 'begin' },
      ...run.history.events(),
      { ...begin, index: 0, timeNs: 6e9, phase: 'end' },
    ] as HistoryEvent[];
    expect(unescaped(await renderHtml({ ...run, history: historyOf(events) }))).toMatch(
      /0\.0000 s.*partition fault: n2 cut off; healed at 6\.000 s/u,
    );
  });

  it('allows only its own script and style, by hash', async () => {
    const page = await renderHtml(sampleRun({ ops: 50, seconds: 3 }));
    const policy = unescaped(/Content-Security-Policy" content="([^"]*)"/u.exec(page)![1]!);
    const [data, script] = scriptsIn(page);
    expect(data![1]).toContain('type="application/json"');
    expect(policy).toContain(`script-src 'sha256-${sha256(script![2]!)}'`);
    expect(policy).toContain(
      `style-src 'sha256-${sha256(/<style>([\s\S]*)<\/style>/u.exec(page)![1]!)}'`,
    );
    expect(policy).toContain("default-src 'none'");
    expect(page).not.toMatch(
      /\sstyle="|\son[a-z]+="|(?:src|href)="(?!#|data:image\/png;|nodes\/n\d\/node\.log")/u,
    );
    expect(new Script(script![2]!)).toBeInstanceOf(Script);
  });

  it('embeds the chart definitions as data', async () => {
    const run = sampleRun({ ops: 50, seconds: 3 });
    const [data] = scriptsIn(await renderHtml(run));
    expect((JSON.parse(data![2]!) as { charts: unknown }).charts).toEqual(buildRunCharts(run));
  });

  const skeletonOf = (page: string) =>
    [...page.matchAll(/<(\/?[a-z][a-z0-9]*)[\s>/]/giu)].map(([, tag]) => tag);
  let harmless: string[] = [];
  beforeAll(async () => {
    harmless = skeletonOf(await renderHtml(hostileRun('harmless'))) as string[];
  });

  it.each(hostileValues)('has the same structure for any value: %j', async (value) => {
    const page = await renderHtml(hostileRun(value));
    expect(skeletonOf(page)).toEqual(harmless);
    expect(scriptsIn(page)).toHaveLength(2);
    expect(unescaped(page).includes(revealHiddenCharacters(value))).toBe(true);
    expect(/[^\P{Cc}\n\t]|\p{Bidi_Control}|\p{Cs}/u.test(page)).toBe(false);
  });

  it('truncates a 10 MB value with a note', async () => {
    const run = sampleRun({ ops: 20, seconds: 2 });
    const page = await renderHtml({ ...run, facts: { blob: 'x'.repeat(10_000_000) } });
    expect(page).toContain('(10,000,000 characters, the first 2,000 shown)');
    expect(page.length).toBeLessThan(2_000_000);
  });
});
