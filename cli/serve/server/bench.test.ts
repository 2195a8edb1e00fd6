import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sampleBench } from '../../../commands/bench/compare/testing/sample-bench.ts';
import { serveSampleStore } from './testing/served-store.ts';

const { store, request, requestDeletion, follow } = await serveSampleStore();

describe('a benchmark', () => {
  const inFlight = (name: string, rounds: number): string => {
    const bench = sampleBench({ seed: 1 });
    const id = store.bench({ ...bench, name, rounds: bench.rounds.slice(0, rounds) });
    const progress = { done: rounds, rounds: 10, cell: 'raft n3 c16', stage: 'measuring' };
    store.file(`${id}/progress.json`, { schema: 1, ...progress, ok: 7, leftMs: 9 });
    store.setOwner(id, 'running');
    return id;
  };

  it('in progress has no verdict yet and cannot be deleted', async () => {
    const id = inFlight('bench-busy', 2);
    expect((await request(`/run/${id}`)).text).toContain('● running');
    expect((await requestDeletion(id)).status).toBe(409);
    expect(existsSync(join(store.path, id))).toBe(true);
  });

  it('that was killed is unfinished', async () => {
    const id = inFlight('bench-killed', 2);
    store.setOwner(id, 'killed');
    expect((await request(`/run/${id}`)).text).toContain('– unfinished');
  });

  it('is followed until it ends, whatever its progress file contains', async () => {
    const id = inFlight('bench-followed', 2);
    let text = '';
    for await (text of follow(id)) {
      if (text.includes('"done":2') && !text.includes('"done":0')) {
        store.file(`${id}/progress.json`, '{"done": "many", "cell": 5}');
      } else for (const file of ['progress.json', '.owner']) store.remove(`${id}/${file}`);
    }
    expect(text).toContain('"cell":"raft n3 c16"');
    expect(text).toContain('"state":"finished"');
    expect(text).toContain('2 cells, 2 rounds');
    expect(text).toMatch(/event: end\n/u);
  });

  it('without any measured round is not valid', async () => {
    const bench = { ...sampleBench({ seed: 1 }), name: 'bench-nothing', rounds: [] };
    expect((await request(`/run/${store.bench(bench)}`)).text).toContain('? unknown');
  });

  it('reports how many rounds could not be measured', async () => {
    const failures = [{ cell: 'x', round: 1, startedAt: '', why: 'n1 did not start' }];
    const bench = { ...sampleBench({ seed: 1 }), name: 'bench-gaps', failures };
    const { text } = await request(`/run/${store.bench(bench)}`);
    expect(text).toContain('1 other could not be measured');
    expect(text).toContain('? unknown');
  });

  it('is listed with its metrics and plotted as a trend', async () => {
    const id = store.bench(sampleBench({ seed: 1 }));
    const { text } = await request(`/run/${id}`);
    expect(text).toMatch(
      /<th scope="row" class="value">raft, 16 clients, 3 nodes, 50 % reads, 16-byte values, no fault<\/th><td class="number">[\d,]+\/s<\/td>/u,
    );
    store.file(`${id}/bench-report.html`, '<!doctype html>');
    expect((await request(`/run/${id}`)).text).toContain(`/run/${id}/file/bench-report.html">Open`);
    const trend = await request('/trends?kind=bench&figure=raft+n3+c16+r0.5+v16+throughput');
    expect(trend.text).toContain('<svg class="trend"');
    expect(trend.text).toContain('selected>throughput: raft, 16 clients, 3 nodes');
  });
});
