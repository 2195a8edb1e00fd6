import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { saveBench } from '../../commands/bench/compare/command/testing/saved-samples.ts';
import { reportLateFailure } from '../shared/late-failure.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { directory, dtest, read } = createWorkspace();

describe('dtest compare', () => {
  const store = join(directory, 'store');
  saveBench(store, 'bench-old', { seed: 1, rounds: 8 });
  saveBench(store, 'bench-slow', { seed: 2, rounds: 8, speeds: { raft: 0.7 } });
  const compare = 'compare bench-old bench-slow';

  it('reports a regression, and exits with code 3 if it fails a gate', async () => {
    const { stdout, exitCode } = await dtest(compare, '--fail-on', 'throughput<-5%');
    expect([exitCode, stdout]).toEqual([3, expect.stringContaining('▼ worse')]);
    expect((await dtest(compare)).exitCode).toBe(0);
  });

  it('prints nothing but the comparison as JSON', async () => {
    const { stdout } = await dtest(compare, '--json', '--metrics', 'p50,p99');
    const comparison = JSON.parse(stdout) as { readonly rows: readonly { figure: string }[] };
    expect(new Set(comparison.rows.map(({ figure }) => figure))).toEqual(new Set(['p50', 'p99']));
    expect(comparison).not.toHaveProperty('sources');
  });

  it('writes Markdown, JUnit and a page', async () => {
    const files = ['--markdown', 'c.md', '--junit', 'c.xml', '--html', 'c.html'];
    await dtest(compare, ...files, '--fail-on', 'throughput<-5%');
    const [markdown, junit, page] = ['c.md', 'c.xml', 'c.html'].map((name) => read(name));
    expect(markdown).toMatch(/^## ❌ .*: 1 gate missed/u);
    expect(junit).toContain('failures="1"');
    expect(junit).toContain('<property name="command" value="dtest compare bench-old bench-slow');
    expect(page).toContain('▼ worse');
    expect(page).toContain('data-chart="p99-latency-by-throughput"');
    expect(page).not.toMatch(/(?:src|href)="https?:/u);
  });

  it('corrects its files if the command fails after they have shown a pass', async () => {
    await dtest(
      compare,
      '--junit',
      join(directory, 'late.xml'),
      '--html',
      join(directory, 'late.html'),
      '--fail-on',
      'throughput<-60%',
    );
    expect(read('late.html')).toContain('class="verdict valid"');
    await reportLateFailure({ exitCode: 255, reason: 'the disk is full' });
    expect(read('late.html')).toContain('class="verdict invalid"');
    expect(read('late.xml')).toContain('the disk is full');
  });

  it.each([
    [['--junit', '.'], 'expected --junit to name a file'],
    [['--fail-on', 'p99>'], '--fail-on: expected gates like'],
  ])('rejects %j', async (more, why) => {
    const { exitCode, stderr } = await dtest(compare, ...more);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(why)]);
  });
});
