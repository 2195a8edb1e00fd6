import { describe, expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import type { SimulatedEnvironment } from '../core/simulation/environment.ts';
import { markdown } from './markdown.ts';
import { revealHiddenCharacters } from '../core/visible-text.ts';
import { hostileValues } from './testing/hostile.ts';
import { hostileRun } from './testing/hostile-run.ts';
import { invalidRun } from './testing/invalid-run.ts';
import { sampleRun } from './testing/sample-run.ts';
import { formatWhole } from './document/verbose.ts';
import { createRunDocument } from './run-document.ts';

describe('the terminal summary', () => {
  it('starts with the verdict and ends with the command', () => {
    const run = invalidRun({ ops: 200, seconds: 10 });
    const lines = formatWhole(createRunDocument(run)).split('\n');
    expect(`${lines[0]} ${lines[1]?.trim()}`).toBe(`✗ INVALID  ${run.results.reason}`);
    expect(lines).toContain(`report     ${run.path}/report.html`);
    expect(lines.at(-1)).toBe(`reproduce  ${run.command}`);
  });

  it('quotes the first unclear outcome of an unknown run', () => {
    const run = sampleRun({ ops: 20, seconds: 2 });
    const event = { index: 0, timeNs: 0, process: 0, op: 'write', value: 1 };
    const unclear = { ...event, phase: 'info', reason: 'unclear', error: 'is locked' } as const;
    const stats = { ...run.results.stats, reasons: { unclear: 1 } };
    const results = { ...run.results, stats, valid: 'unknown' as const };
    expect(
      formatWhole(createRunDocument({ ...run, results, history: historyOf([unclear]) })),
    ).toContain('such as: is locked');
  });

  it('numbers the steps, and marks the operation that cannot be linearized', () => {
    const text = formatWhole(createRunDocument(invalidRun({ ops: 10 })));
    expect(text).toMatch(/^ +\d+\. 4\.0070 s {2}process 0: write 5 on n1, ok after 895 ms/mu);
    expect(text).toMatch(
      /^✗ +\d+\. 4\.9200 s {2}process 12: read → 2 on n3 .*;\s+cannot be linearized/mu,
    );
  });

  it('says if bursts have raised the latencies', () => {
    const run = sampleRun({ ops: 20, seconds: 2 });
    const plan = { ...run.plan, conditions: { burstPeriodMs: 250 } as SimulatedEnvironment };
    expect(formatWhole(createRunDocument(run))).not.toContain('in bursts');
    expect(formatWhole(createRunDocument({ ...run, plan }))).toContain('in bursts');
  });

  it('has colors only on request', () => {
    const run = sampleRun({ ops: 20, seconds: 2 });
    expect(formatWhole(createRunDocument(run))).not.toContain('\u{1b}');
    const met = { ...run, results: { ...run.results, thresholds: [], exitCode: 0 } };
    expect(formatWhole(createRunDocument(met), { color: true })).toMatch(
      /^\u{1b}\[1;32m✓ VALID\u{1b}\[0m /u,
    );
  });

  it('explains a missed threshold whose metric is within the limit', () => {
    const run = sampleRun({ ops: 20, seconds: 2 });
    const why = '3 operations were due and never sent';
    const thresholds = [{ text: 'p99<10s', measured: 945, met: false, why }];
    const text = formatWhole(
      createRunDocument({ ...run, results: { ...run.results, thresholds } }),
    );
    expect(text).toContain(`945 ms  ✗ missed: ${why}`);
  });

  it.each(hostileValues)('lets %j neither move the cursor nor add a line', (value) => {
    const text = formatWhole(createRunDocument(hostileRun(value)));
    // Harmless text of the same length wraps into the same number of lines.
    const tame = revealHiddenCharacters(value).replace(/\s+/gu, ' ');
    expect(text).not.toMatch(/[^\P{Cc}\n]|\p{Bidi_Control}/u);
    expect(text.split('\n')).toHaveLength(
      formatWhole(createRunDocument(hostileRun(tame))).split('\n').length,
    );
  });
});

describe('the summary in Markdown', () => {
  it.each(hostileValues)('keeps %j out of its structure', async (value) => {
    const render = async (text: string): Promise<string> =>
      (await markdown.render(hostileRun(text)))[0]!.content as string;
    const [tables] = (await render(value)).split('sh\n');
    const [plain] = (await render('x')).split('sh\n');
    expect(tables?.split('\n').length).toBe(plain?.split('\n').length);
    expect(tables).not.toMatch(/<|\[link\]\(|!\[/u);
    const cells = (text: string | undefined) =>
      text?.split('\n').map((line) => line.split('|').length);
    expect(cells(tables)).toEqual(cells(plain));
  });
});
