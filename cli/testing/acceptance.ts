import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import type { Results } from '../../core/run/run.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { bin } from './installation.ts';
import { type TerminalOptions, openTerminal } from './terminal.ts';

interface RunJson extends Results {
  readonly path: string;
  readonly command: string;
  readonly facts: { readonly kept?: Record<string, Record<string, string>> };
}

/** A duration that a test never reaches, because something else stops the run. */
const longMs = 300_000;
const longCalm = `-n 3 -t ${longMs}ms --rate 200 --nemesis none`;

/**
 * Defines the end-to-end tests that every non-simulated cluster environment (`world`) must pass.
 * `leftBehind` lists the resources that a run leaked.
 */
export function acceptance(
  world: string,
  leftBehind: (path: string) => Promise<readonly string[]>,
) {
  // The tests mostly wait, so they run concurrently in separate directories.
  describe.concurrent(`dtest in the ${world} world`, () => {
    const home = mkdtempSync(join(tmpdir(), 'dtest-acceptance-'));
    afterAll(() => {
      rmSync(home, { recursive: true });
    });

    const systems = world === 'local' ? ['raft', 'paxos'] : ['raft'];
    it.each(systems)('%s survives partitions, kills and pauses', async (system) => {
      const { directory, run } = createWorkspace(home, world);
      // Other variants may cut only a link between followers, which can be idle for as long as the cut lasts.
      const faults = '--nemesis partition:isolate-leader,kill,pause --nemesis-interval 3s';
      // A partition must outlast the timeout, or the leader's clients may send nothing during it.
      const json = await run(`register -s ${system} -n 3 -t 11s --rate 200 --timeout 1s ${faults}`);
      expect(json.valid, json.reason).toBe('valid');
      for (const { fault, injected, effective } of json.faults) {
        expect([fault, injected > 0, effective > 0]).toEqual([fault, true, true]);
      }
      for (const name of ['test.json', 'history.jsonl', 'results.json', 'report.html']) {
        expect(existsSync(join(directory, json.path, name)), name).toBe(true);
      }
      expect(readFileSync(join(directory, json.path, 'nodes/n1/node.log'), 'utf8')).not.toBe('');
      expect(await leftBehind(join(directory, json.path))).toEqual([]);
    });

    it('leaves a kept cluster up where it says, until dtest clean', async () => {
      // `dtest clean` must not see the records of other tests.
      const { directory, dtest, run } = createWorkspace(home, world, { TMPDIR: home });
      const { facts, path } = await run('-n 3 -t 2s --rate 200 --nemesis none --keep');
      const health = await fetch(`http://${facts.kept?.n1?.http ?? ''}/healthz`);
      expect(await health.text()).toContain('ok');
      expect((await dtest('clean')).exitCode).toBe(0);
      expect(await leftBehind(join(directory, path))).toEqual([]);
    });

    it('ends early, in order and with a verdict on Ctrl-C', async () => {
      const { directory, dtest } = createWorkspace(home, world);
      using terminal = openTerminal();
      const child = dtest(`run -w ${world} ${longCalm}`, terminal.options);
      await waitForSuccesses(join(directory, 'store/latest/history.jsonl'));
      child.kill('SIGINT');
      const { exitCode, stdout } = await child;
      expect([exitCode, stdout.includes('VALID')]).toEqual([0, true]);
      expect(await leftBehind(join(directory, 'store/latest'))).toEqual([]);
    });

    it('a kill -9 leaves nothing behind, and its history can be checked', async ({ expect }) => {
      const { directory, dtest } = createWorkspace(home, world);
      const child = dtest(`run -w ${world} ${longCalm}`);
      await waitForSuccesses(join(directory, 'store/latest/history.jsonl'));
      child.kill('SIGKILL');
      await child;
      await expect
        .poll(() => leftBehind(join(directory, 'store/latest')), { interval: 500 })
        .toEqual([]);
      const report = await dtest('report latest --json');
      const { valid, stats } = JSON.parse(report.stdout) as RunJson;
      expect([valid, stats.counts.ok > 0]).toEqual(['unknown', true]);
    });

    // The other cases do not depend on the world, so they run only in the cheapest one.
    if (world !== 'local') return;

    it('is unknown, and is saved, if its job is canceled with SIGINT', async () => {
      const { directory, dtest } = createWorkspace(home, world);
      const child = dtest(`run -w ${world} ${longCalm}`);
      await waitForSuccesses(join(directory, 'store/latest/history.jsonl'));
      child.kill('SIGINT');
      const { exitCode, stdout } = await child;
      expect([exitCode, stdout]).toEqual([2, expect.stringContaining('cut short by SIGINT')]);
      expect(existsSync(join(directory, 'store/latest/results.json'))).toBe(true);
    });

    it.each(['append', 'set', 'counter'])(
      '%s is right while nodes are killed',
      async (workload) => {
        const { run } = createWorkspace(home, world);
        const json = await run(
          `${workload} -n 3 -t 5s --rate 200 --nemesis kill --nemesis-interval 2s`,
        );
        expect(json.valid, json.reason).toBe('valid');
      },
    );

    it('detects local reads in run, check and replay', async () => {
      const { directory, dtest, run } = createWorkspace(home, world);
      // A healthy follower may keep up, but an isolated one cannot.
      const isolation = { fault: 'partition', nodes: ['n3'], at: '0s', for: '6s' };
      writeFileSync(join(directory, 'faults.json'), JSON.stringify([isolation]));
      const json = await run(
        'register --reads local -n 3 --rate 200 -t 7s --nemesis-file faults.json',
      );
      expect(json.valid).toBe('invalid');
      expect(json.exitCode).toBe(1);
      expect(readFileSync(join(directory, json.path, 'report.html'), 'utf8')).toContain(
        'cannot be linearized',
      );
      const again = await dtest(`check ${json.path}`);
      expect([again.exitCode, again.stdout.includes('INVALID')]).toEqual([1, true]);
      const replayed = await dtest(`replay ${json.path} --times 2 --json`);
      const { times, failures } = JSON.parse(replayed.stdout) as {
        times: number;
        failures: number;
      };
      expect([replayed.exitCode, times]).toEqual([1, 2]);
      // Replays run in real time, so one may miss the anomaly.
      expect(failures).toBeGreaterThan(0);
      expect(await leftBehind(join(directory, json.path))).toEqual([]);
    });

    it('ends at the first violation when asked, long before its time', async () => {
      const { directory, run } = createWorkspace(home, world);
      const flags = `--reads local -n 3 -t ${longMs}ms --nemesis none --fail-fast`;
      const { valid, stats, path } = await run(`register ${flags}`);
      expect([valid, stats.durationMs < longMs]).toEqual(['invalid', true]);
      expect(await leftBehind(join(directory, path))).toEqual([]);
    });
  });
}

/** Creates a directory for one test, and functions that run `dtest` in it. */
function createWorkspace(home: string, world: string, env: Record<string, string> = {}) {
  const directory = mkdtempSync(join(home, 'test-'));
  const dtest = (line: string, terminal?: TerminalOptions) =>
    execa(process.execPath, [bin, ...line.split(' ')], {
      ...terminal,
      cwd: directory,
      env: { ...env, ...terminal?.env },
      reject: false,
    });
  const run = async (flags: string) => {
    const { exitCode, stdout, stderr } = await dtest(`run -w ${world} --json ${flags}`);
    expect(stdout, stderr).not.toBe('');
    const json = JSON.parse(stdout) as RunJson;
    expect(json.exitCode).toBe(exitCode);
    return json;
  };
  return { directory, dtest, run };
}

/** Resolves once every kind of operation has succeeded; until then a run is inconclusive. */
function waitForSuccesses(path: string): Promise<true> {
  return eventually('every kind of operation to succeed', () => {
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
    return ['read', 'write', 'cas'].every((op) =>
      lines.some((line) => line.includes('"phase":"ok"') && line.includes(`"op":"${op}"`)),
    );
  });
}
