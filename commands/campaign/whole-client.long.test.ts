// @module-tag gate
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { campaign, merge, run } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import type { CampaignPlan } from './campaign-plan.ts';

const root = createSuiteDirectory();
const store = join(root, 'store');
const python = '/usr/bin/python3';
const server = join(import.meta.dirname, 'testing/resp-store.py');
const flags = { store, time: '1s', rate: 60, workers: 1, nemesis: 'none', save: 0 };

function writeSystem(quirk: string, requests = ''): string {
  const path = join(root, `${quirk}.system.mts`);
  writeFileSync(
    path,
    `import { defineSystem, resp } from 'dtest';
    export default defineSystem({
      name: '${quirk}', nodes: 1,
      command: ({ port, dataDir }) => ['${python}', '-S', '${server}', port + '', dataDir, '${quirk}'],
      client: resp({ read: 'GET {key}', write: 'SET {key} {value}', ${requests} }),
    });`,
  );
  return path;
}

function writeScanSystem(quirk: string, contentType: string): string {
  const path = join(root, `scan-${quirk}.system.mts`);
  const program = join(import.meta.dirname, 'testing/scan-store.py');
  writeFileSync(
    path,
    `import { defineSystem, http } from 'dtest';
    export default defineSystem({
      name: 'scans', nodes: 1, inMemory: true,
      command: ({ host, port }) => ['${python}', '-S', '${program}', host, port + '', '${quirk}'],
      client: http(
        { read: 'GET /{key}', write: 'PUT /{key} {value}', scan: 'GET /?from={from}&to={to}' },
        { headers: { 'content-type': '${contentType}' } },
      ),
    });`,
  );
  return path;
}

function readAcceptedSizes({ path }: { readonly path: string }): unknown {
  const plan = JSON.parse(readFileSync(join(path, 'campaign.json'), 'utf8')) as CampaignPlan;
  return plan.combinations[0]?.acceptedSizes;
}

const isUnsupported = whyMachineUnsupported() !== null || !isInstalled('cc') || !existsSync(python);

describe.skipIf(isUnsupported)('a campaign of a program', () => {
  it.each([
    ['limit', [0, 16, 300]],
    ['numbers', []],
  ])('writes only what the store with the quirk %s accepts', async (quirk, sizes) => {
    const summary = await campaign({ ...flags, systems: writeSystem(quirk), seeds: '1..2' });
    expect(readAcceptedSizes(summary)).toEqual(sizes);
    expect(summary.outcomes.valid).toBe(2);
  });

  it('finds a value that a restart has cut, with a seed that repeats alone', async () => {
    const system = writeSystem('cuts');
    const faults = { nemesis: 'kill', nemesisInterval: '400ms', time: '2s' };
    const search = { systems: system, seeds: '1..20', failFast: true };
    const failures = JSON.stringify((await campaign({ ...flags, ...faults, ...search })).failures);
    const [cut] = /\d+ cut to 200 of \d+ bytes/.exec(failures) ?? ['no cut'];
    const [, seed] = /--value-sizes 0,16,300.*? --seed (\d+)/.exec(failures) ?? [];
    const alone = { ...faults, system, store, rate: 60, seed: Number(seed) };
    expect((await run({ ...alone, swarm: 'wide', world: 'sim' })).reason).toContain(cut);
  });

  it('finds a scan that cuts long values', async () => {
    const systems = writeScanSystem('cuts', 'text/plain');
    const { valid, failures } = await campaign({ ...flags, systems, seeds: '1..4' });
    expect(valid).toBe('invalid');
    expect(JSON.stringify(failures)).toMatch(/\d+ cut to 200 of \d+ bytes/);
  });

  it('says so if only the scans fail with texts', async () => {
    const systems = writeScanSystem('none', 'application/json');
    const { obligations } = await campaign({ ...flags, systems, seeds: '1..2' });
    const entry = obligations?.find(({ name }) => name === 'texts as values');
    expect(entry).toMatchObject({ isRequired: false, exercised: 0 });
    expect(entry?.reason).toContain('dtest run kv-scan --value-sizes 16');
  });

  it('shares its seeds among the workloads that fit the client, also in shards', async () => {
    const requests = `increment: 'INCR {key}', add: 'SADD {key} {value}', acquire: 'LOCK {key}'`;
    const options = { ...flags, systems: writeSystem('counts', requests), seeds: '1..4' };
    const shards = [
      await campaign({ ...options, shard: '1/2' }),
      await campaign({ ...options, shard: '2/2' }),
    ];
    expect(shards.map(({ done }) => done)).toEqual([2, 2]);
    const merged = await merge({ folders: shards.map(({ path }) => path), store });
    expect(shards.map(({ valid }) => valid)).toEqual(['valid', 'valid']);
    expect(merged).toMatchObject({ valid: 'unknown', done: 4, total: 4 });
    expect(merged.combinations.map(({ workload, done }) => [workload, done])).toEqual([
      ['rw', 2],
      ['counter', 2],
    ]);
    // The store has no sets, and no workload can use a lock that is never released.
    expect(merged.reason).toMatch(/^not tried: add \(the baseline of set failed; dtest run set /);
    expect(merged.obligations).toContainEqual(
      expect.objectContaining({ name: 'acquire', isRequired: true, exercised: 0 }),
    );
  });
});
