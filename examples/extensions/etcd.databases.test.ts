import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { NemesisNode } from '../../index.ts';
import etcd from './etcd.system.ts';
import { importInstalled } from '../../cli/testing/installation.ts';

const { run } = await importInstalled();

const store = mkdtempSync(join(tmpdir(), 'dtest-etcd-hooks-'));
afterAll(() => rmSync(store, { recursive: true }));

const options = { system: etcd, store, world: 'local', time: '2s', rate: 50, concurrency: 3 };

it('etcd stays linearizable while its leader is replaced and transferred', async () => {
  const nemesis = [
    { fault: 'transfer', at: '100ms', for: '100ms' },
    { fault: 'membership:leader', at: '500ms', for: '500ms' },
  ];
  const { valid, reason, faults } = await run({ ...options, nemesis });
  expect(valid, reason).toBe('valid');
  expect(faults.map(({ fault, effective }) => `${fault} ${effective}`)).toEqual([
    'membership 1',
    'transfer 1',
  ]);
});

it('a member that is wiped without being removed crashes', async () => {
  const remove = (node: NemesisNode): Promise<void> => node.wipe();
  const membership = { uses: ['wipe'] as const, remove, add: () => undefined };
  const nemesis = [{ fault: 'membership:follower', at: '500ms', for: '200ms' }];
  const { valid, reason } = await run({ ...options, system: { ...etcd, membership }, nemesis });
  expect([valid, reason]).toEqual(['invalid', expect.stringContaining('node crash')]);
});

it('a rollback of all nodes loses acknowledged writes', async () => {
  const nemesis = [{ fault: 'rollback:all', at: '200ms', for: '1500ms' }];
  const { valid, reason } = await run({ ...options, nemesis, time: '4s', opsPerKey: 10 });
  expect([valid, reason]).toEqual(['invalid', expect.stringContaining('not linearizable')]);
});
