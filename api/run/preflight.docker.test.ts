import { mkdtempSync, readFileSync, rmSync, globSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { run } from '../../index.ts';

let store = '';
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'dtest-preflight-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(store, { recursive: true });
});

it('a fault that cannot work on this program is refused before the first operation', async () => {
  vi.stubEnv('DTEST_WALL_CLOCK', 'libfaketime');
  const running = run({
    system: 'etcd',
    nodes: 1,
    world: 'docker',
    nemesis: 'wall-clock:all',
    store,
  });
  await expect(running).rejects.toHaveProperty(
    'cause.message',
    expect.stringMatching(
      /the fault "wall-clock:all" cannot be injected: .* it is a Go program.* as root on the Docker host/,
    ),
  );
  const histories = globSync(join(store, '**/history.jsonl'));
  expect(histories.map((path) => readFileSync(path, 'utf8')).join('')).toBe('');
});
