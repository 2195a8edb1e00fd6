import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../index.ts';

it('an async node has its connections and files in containers', async () => {
  const store = mkdtempSync(join(tmpdir(), 'dtest-async-node-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const system = join(
    import.meta.dirname,
    '../../systems/bundled/async-node/testing/relay.node.js',
  );
  const options = { world: 'docker', nodes: 2, time: '1s', rate: 30, nemesis: 'none' } as const;
  const { valid, reason } = await run({ system, store, ...options });
  expect(valid, reason).toBe('valid');
});
