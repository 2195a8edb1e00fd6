// cspell:words ipcmk msgget
// @module-tag gate
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { procPath } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { defineSystem, program, run, tcp } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';

const simulator = join(import.meta.dirname, '../../worlds/simulator');
const store = createSuiteDirectory();
const python = '/usr/bin/python3';
const missingFile = procPath('modules');

function runStore(
  path: string,
  mode: 'sync' | 'no-sync',
  script = 'exec "$@"',
  nemesis = 'power:all',
) {
  const system = defineSystem({
    name: 'mapped',
    cwd: join(simulator, 'native/testing'),
    nodePorts: [7000],
    commands: [`sh -c '${script}' sh ${python} -S store.py 7000 ${path} ${mode}`],
    client: program([python, '-S', 'store.py'], ['read', 'write']),
  });
  return run({
    system,
    store,
    world: 'sim',
    nemesis,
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
    it('that crashes before the workload has one clock in its verdict and its timeline', async () => {
      const script = [
        'import socket',
        'server = socket.create_server(("", 7000))',
        'while not (client := server.accept()[0]).recv(99).startswith(b"PUT"):',
        '  client.send(b"null\\n"); client.close()',
        'exit(3)',
      ].join('\n');
      const system = defineSystem({
        name: 'early',
        nodes: 1,
        port: 7000,
        fixedPorts: true,
        command: [python, '-c', script],
        client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
      });
      const { path, witness } = await run({ system, store, world: 'sim', nemesis: 'none' });
      const [, seconds] = /(\S+) n1 exit /.exec(readFileSync(join(path, 'timeline.log'), 'utf8'))!;
      expect(Number(seconds)).toBeCloseTo(witness!.atNs! / 1e9, 3);
    });

    it('keeps its synced data in a power loss, and the result lists other files that it has only written', async () => {
      const script = 'echo >> /tmp/log; echo > /tmp/settings; cat /tmp/settings; exec "$@"';
      const result = await runStore('{dataDir}/registers', 'sync', script);
      expect(result.run.results.valid).toBe('valid');
      expect(result.exercised?.notTried.join()).toContain('power loss in /tmp/log');
      expect(result.run.facts.programFiles).toHaveProperty(['store.py']);
    });

    it.each([
      ['{dataDir}', 'no-sync'],
      ['/dev/shm', 'sync'],
    ] as const)('loses its data in %s with %s', async (directory, mode) => {
      const { results } = (await runStore(`${directory}/registers`, mode)).run;
      expect(results.valid).toBe('invalid');
      expect(results.reason).toContain('not linearizable');
    });

    it('is unknown if it relies on a file that no power loss reaches', async () => {
      const { results } = (await runStore('/tmp/registers', 'no-sync')).run;
      expect(results).toMatchObject({ valid: 'unknown', findings: [{ status: 'doubt' }] });
      expect(results.reason).toContain('read /tmp/registers after a power loss');
    });

    it.each([
      ['a refused call at its start', 'ipcmk -Q', 'the system call msgget'],
      ['a later refused call', '"$@" & sleep 1.5; ipcmk -Q', 'the system call msgget'],
      ['an exit at a gap', `cat ${missingFile}`, `lacks the file ${missingFile}`],
      [
        'an exit after a gap that is new',
        `"$@" & sleep 1; cat ${missingFile}; sleep 0.5; exit 3`,
        `lacks the file ${missingFile}`,
      ],
    ])('is unknown after %s', async (_, script, cause) => {
      const { results } = (await runStore('{dataDir}/registers', 'sync', script, 'none')).run;
      expect(results).toMatchObject({ valid: 'unknown', exitCode: 2 });
      expect(results.reason).toContain(cause);
    });

    it('is invalid if it has given a wrong result before a refused call', async () => {
      const script = 'timeout 1 "$@"; rm {dataDir}/registers; "$@" & sleep 0.7; ipcmk -Q';
      const { results } = (await runStore('{dataDir}/registers', 'sync', script, 'none')).run;
      expect(results.valid).toBe('invalid');
      expect(results.findings?.map(({ summary }) => summary)).toEqual([
        expect.stringContaining('not linearizable'),
        expect.stringContaining('the system call msgget'),
      ]);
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
