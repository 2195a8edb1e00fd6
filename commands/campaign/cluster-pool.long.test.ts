import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { campaign } from '../../index.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-clusters-'));
afterAll(() => {
  rmSync(store, { recursive: true });
});

it('a campaign on real clusters keeps only the failing runs', async () => {
  const { outcomes, failures } = await campaign({
    world: 'local',
    nodes: 3,
    workloads: 'bank',
    keys: 5,
    rate: 50,
    time: '2s',
    nemesis: 'none',
    swarm: 'off',
    // The five accounts hold 500, so the second run is invalid whatever its timing.
    total: '500,499',
    seeds: '1',
    save: 1,
    store,
  });
  expect(outcomes).toEqual({ valid: 1, invalid: 1, crashed: 0, unknown: 0 });
  const saved = failures.flatMap(({ examples }) => examples.flatMap(({ path }) => path ?? []));
  expect(saved).toHaveLength(failures.length);
  const left = readdirSync(join(store, 'bank-raft')).map((name) => join(store, 'bank-raft', name));
  expect(left.sort()).toEqual(saved.sort());
  expect(existsSync(join(saved[0] ?? '', 'report.html'))).toBe(true);
});
