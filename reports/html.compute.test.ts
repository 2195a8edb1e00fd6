import { describe, expect, it } from 'vitest';
import { invalidRun } from './testing/invalid-run.ts';
import { renderHtml } from './testing/render-html.ts';

describe('report.html', () => {
  it('stays under 5 MB for a million operations', async () => {
    const page = await renderHtml(invalidRun({ ops: 1e6, seconds: 200 }));
    expect(page.length).toBeLessThan(5_000_000);
    // The page contains the data of charts and operations, not only text.
    expect(page.length).toBeGreaterThan(1_000_000);
  });

  it('stays under 5 MB for a long run with many failures', async () => {
    const run = invalidRun({ ops: 100_000, seconds: 60 });
    const [part] = run.results.verdict.parts!;
    const [failure] = part!.details!.failures as Record<string, unknown>[];
    const operations = Array.from({ length: 300 }, (_, at) => ({
      ...(failure!.operations as object[])[at % 9],
      process: at,
      label: `write ${'y'.repeat(5000)}`,
      input: 'y'.repeat(5000),
    }));
    const failures = Array.from({ length: 40 }, (_, at) => ({
      ...failure,
      ...(at > 0 && { summary: `failure ${at}` }),
      operations,
    })) as never;
    const verdict = { ...part!, details: { failures } };
    const page = await renderHtml({ ...run, results: { ...run.results, verdict } });
    expect(page.length).toBeLessThan(5_000_000);
    expect(page).toContain('39 more examples');
  });
});
