import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { importInstalled } from '../../cli/testing/installation.ts';

const { run } = await importInstalled();
const isMissing = !isInstalled('valkey-server');

it.skipIf(isMissing)('concurrent runs of a database form separate clusters', async (context) => {
  const store = mkdtempSync(join(tmpdir(), 'dtest-concurrent-'));
  context.onTestFinished(() => rmSync(store, { recursive: true }));
  const options = { system: 'valkey-cluster', world: 'local', nemesis: 'none', ops: 100 } as const;
  const results = await Promise.all(
    [1, 2].map((seed) => run({ ...options, workload: 'rw', seed, store })),
  );
  for (const { valid, reason } of results) expect(valid, reason).toBe('valid');
});
