import { describe, expect, it } from 'vitest';
import { serveSampleStore } from './testing/served-store.ts';

const { store, request, follow } = await serveSampleStore();

const underWay = {
  schema: 1,
  done: 250,
  total: 1000,
  runsPerSecond: 50,
  outcomes: { valid: 248, invalid: 2, crashed: 0, unknown: 0 },
  workers: [{ name: 'host-a:17', threads: 8, runs: 250, quietMs: 900 }],
};

function inFlight(id: string, progress: unknown = underWay): string {
  store.file(`${id}/campaign.json`, { seeds: '1..1000', command: 'dtest', combinations: [] });
  store.file(`${id}/progress.json`, progress);
  store.setOwner(id, 'running');
  return id;
}

describe('a campaign in progress', () => {
  it('is followed until it ends, with its workers', async () => {
    const id = inFlight('campaign/2026-02-01T00-00-00.001');
    expect((await request(`/run/${id}`)).text).toContain('● running');
    let text = '';
    for await (text of follow(id)) {
      store.file(`${id}/summary.json`, { valid: 'invalid', reason: '3 failed' });
      store.remove(`${id}/.owner`);
    }
    expect(text).toContain('"done":"250 of 1,000"');
    expect(text).toContain('"left":"15 s"');
    expect(text).toContain('{"cell":"host-a:17","texts":["8","250","1 s ago"]}');
    expect(text).toContain('2 runs failed so far');
    expect(text).toContain('"state":"finished"');
    expect(text).toMatch(/event: end\n/u);
  });

  it.each([[{}], [null], [{ workers: 7, outcomes: 'many' }]])(
    'is followed whatever its progress file contains: %j',
    async (progress) => {
      const id = inFlight('campaign/2026-02-01T00-00-00.002', progress);
      let text = '';
      for await (text of follow(id)) {
        if (/"state":"\w+"/u.test(text)) break;
      }
      expect(text).toContain('"state":"running"');
    },
  );
});
