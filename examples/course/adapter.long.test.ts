import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { run } from '../../index.ts';

const directory = createSuiteDirectory();

describe.skipIf(!isLinux() || !isInstalled('go'))('the adapter for the course', () => {
  it('is formatted', async () => {
    expect((await execa('gofmt', ['-d', import.meta.dirname])).stdout).toBe('');
  });

  it('lets a store that only calls Save survive power losses', async () => {
    for (const part of ['testing', 'common', '2025'])
      cpSync(join(import.meta.dirname, part), directory, { recursive: true });
    await execa('go', ['vet', './...'], { cwd: directory });
    const { valid, reason } = await run({
      system: join(directory, 'dtest.system.ts'),
      store: join(directory, 'store'),
      world: 'sim',
      seed: 1,
      nodes: 1,
      nemesis: 'power',
      time: '10s',
      rate: 20,
    });
    expect(valid, reason).toBe('valid');
  });
});
