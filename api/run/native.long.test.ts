import { once } from 'node:events';
import { existsSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { procPath } from '../../core/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { defineSystem, program, run } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';

const simulator = join(import.meta.dirname, '../../worlds/simulator');
const store = createSuiteDirectory();
const python = '/usr/bin/python3';

function runStore(path: string, mode: 'sync' | 'no-sync') {
  const system = defineSystem({
    name: 'mapped',
    cwd: join(simulator, 'native/testing'),
    nodePorts: [7000],
    commands: [`${python} -S store.py 7000 ${path} ${mode}`],
    client: program([python, '-S', 'store.py'], ['read', 'write']),
  });
  return run({
    system,
    store,
    world: 'sim',
    nemesis: 'power:all',
    nemesisInterval: '1s',
    time: '2s',
    keys: 20,
    rate: 200,
    concurrency: 1,
    seed: 1,
    date: '2027-01-15',
  });
}

function listProcessesIn(directory: string): string[] {
  return readdirSync(procPath()).filter((pid) => {
    try {
      return readlinkSync(procPath(`${pid}/cwd`)).startsWith(directory);
    } catch {
      return false;
    }
  });
}

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc') || !existsSync(python))(
  'a program with child processes in the simulator',
  () => {
    it('keeps its synced data in a power loss', async () => {
      const result = await runStore('{dataDir}/registers', 'sync');
      expect(result.run.results.valid).toBe('valid');
      expect(result.run.facts.programFiles).toHaveProperty(['store.py']);
    });

    it('loses its unsynced data', async () => {
      const { results } = (await runStore('{dataDir}/registers', 'no-sync')).run;
      expect(results.valid).toBe('invalid');
      expect(results.reason).toContain('not linearizable');
    });

    it('is told which of its files no power loss has reached', async () => {
      const { exercised } = await runStore('/tmp/registers', 'no-sync');
      expect(exercised?.notTried.join()).toContain('power loss in /tmp/registers');
    });

    it('leaves no process and no file after SIGKILL, even if a child spins', async () => {
      const script = `
      import { runAlone } from './linux/run-alone.ts';
      import { createNativeGuest } from './native/guest.ts';
      const guest = createNativeGuest();
      const start = (options) => guest.start({ ...options, onOutput: () => console.log(options.launcher.directory) });
      runAlone({ ...guest, start }, 1, { command: () => ['sh', '-c', 'sleep 9 & (echo; while :; do :; done) & wait'] });`;
      const child = execa(process.execPath, ['--input-type=module', '-e', script], {
        cwd: simulator,
        reject: false,
      });
      onTestFinished(() => void child.kill('SIGKILL'));
      const directory = String(await once(child.stdout, 'data')).trim();
      expect(listProcessesIn(directory).length).toBeGreaterThanOrEqual(4);
      child.kill('SIGKILL');
      await expect
        .poll(() => [listProcessesIn(directory), existsSync(directory)])
        .toEqual([[], false]);
    });
  },
);
