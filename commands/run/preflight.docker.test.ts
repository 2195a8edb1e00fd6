import { readFileSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { importInstalled } from '../../cli/testing/installation.ts';

const { run } = await importInstalled();

const store = createSuiteDirectory();
afterEach(() => vi.unstubAllEnvs());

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
