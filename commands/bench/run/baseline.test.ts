import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { sampleBench } from '../compare/testing/sample-bench.ts';
import { saveBench, saveRun } from '../compare/command/testing/saved-samples.ts';
import { type PlannedBench, openBaseline } from './baseline.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-baseline-'));
afterAll(() => {
  rmSync(store, { recursive: true, force: true });
});

const asked = { store, baseline: undefined, failOn: undefined };

describe('the baseline of a benchmark', () => {
  const now = sampleBench({ seed: 9, rounds: 8, speeds: { raft: 0.6 } });
  const directory = join(store, 'bench-now/1');
  const planned: PlannedBench = { subjects: 1, rounds: 8, cells: now.cells };
  mkdirSync(directory, { recursive: true });

  it('is compared with the new results in a report page', async () => {
    saveBench(store, 'bench-before', { seed: 8, rounds: 8 });
    const given = { ...asked, baseline: 'bench-before', failOn: ['throughput<-5%'] };
    const { comparison } = await (await openBaseline(given, planned)).compare(now, directory);
    expect([comparison?.exitCode, comparison?.gates[0]?.outcome]).toEqual([3, 'missed']);
    expect(readFileSync(join(directory, 'compare.html'), 'utf8')).toContain('▼ worse');
  });

  it('is not compared unless requested', async () => {
    const baseline = await openBaseline(asked, planned);
    expect(await baseline.compare(now, directory)).toEqual({ comparison: null, notCompared: null });
  });

  it.each([
    ['a typing error', { failOn: ['p99>'] }, {}, '--fail-on: expected gates like'],
    [
      'a gate without a baseline',
      { failOn: ['p99>+5%'] },
      {},
      'expected --baseline with --fail-on',
    ],
    [
      'a baseline that is a run',
      { baseline: 'register-raft/1' },
      {},
      'got the run register-raft/1',
    ],
    [
      'too few rounds',
      { failOn: ['p99>+5%'] },
      { subjects: 2, rounds: 2 },
      'expected --rounds 3 or more with --fail-on',
    ],
    [
      'a baseline of another shape',
      { baseline: 'bench-before' },
      { cells: sampleBench({ seed: 1, clients: [256] }).cells },
      'also measured (raft, 16 clients; raft, 64 clients, …; all with 3 nodes, 50 % reads, 16-byte values, no fault), got raft, 256 clients',
    ],
    ['an empty baseline', { baseline: 'bench-empty' }, {}, 'of which none was measured'],
  ])('rejects %s before measuring', async (_, given, other, why) => {
    saveRun(store, 'register-raft/1', { seed: 1 });
    saveBench(store, 'bench-before', { seed: 8, rounds: 8 });
    saveBench(store, 'bench-empty', { seed: 8, rounds: 0 });
    const opened = openBaseline({ ...asked, ...given }, { ...planned, ...other });
    await expect(opened).rejects.toThrow(why);
  });

  it('does not lose the results if the comparison fails', async () => {
    const given = { ...asked, baseline: 'bench-before', failOn: ['p99>+5%'] };
    const baseline = await openBaseline(given, { ...planned, cells: [] });
    const other = sampleBench({ seed: 1, clients: [256] });
    const { comparison, notCompared } = await baseline.compare(other, directory);
    expect(comparison).toBeNull();
    expect(notCompared).toMatch(/^expected at least one combination/u);
  });
});
