import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { campaign } from '../../index.ts';

const cwd = join(import.meta.dirname, '../../worlds/simulator/go/testing/threads');
const store = createSuiteDirectory();

function search(defect: string, nemesis: string, seeds: string) {
  const systems = join(store, 'threads.system.mts');
  writeFileSync(
    systems,
    `import { defineSystem, http } from 'dtest';
    export default defineSystem({
      name: 'threads', go: '.', cwd: ${JSON.stringify(cwd)}, nodes: 1, fixedPorts: true,
      settings: { defect: 'none' }, recoveryTimeoutMs: 35_000,
      command: ({ program, settings }) => [program, settings.defect],
      client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}' }),
    });`,
  );
  const load = { time: '5s', rate: 40, keys: 1, nemesisInterval: '500ms' };
  return campaign({
    ...load,
    systems,
    set: { defect },
    nemesis,
    seeds,
    failFast: true,
    save: 0,
    store,
    workers: 1,
  });
}

describe.skipIf(!isLinux() || !isInstalled('go'))('a campaign of a Go program', () => {
  it('lists harmless opposite lock orders, and the assertions that never held', async () => {
    const summary = await search('none', 'none', '1..4');
    expect(summary).toMatchObject({
      valid: 'valid',
      assertionsNeverHeld: ['a value is long'],
      oppositeLockOrders: [expect.stringMatching(/main\.go:25 and \S+main\.go:25$/)],
    });
    expect(readFileSync(join(summary.path, 'summary.html'), 'utf8')).toContain('a value is long');
  });

  it('provokes the deadlock that such orders allow', async () => {
    expect((await search('deadlock', 'none', '1..4')).reason).toContain('hangs at a lock');
  });

  it('finds a race that needs a goroutine to stall after it has read a channel', async () => {
    expect((await search('write-back', 'none', '1..4')).valid).toBe('valid');
    const { valid, failures } = await search('write-back', 'ambush:stall', '1..40');
    expect([valid, failures[0]?.kind]).toEqual(['invalid', 'linearizable register']);
    const seed = failures[0]?.examples[0]?.seed;
    expect((await search('none', 'ambush:stall', `${seed}..${seed}`)).valid).toBe('valid');
  });
});
