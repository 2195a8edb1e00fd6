import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { createReplayOutcome } from '../../cli/replay/output.ts';
import { createWorkspace } from '../../cli/testing/workspace.ts';
import { findSeed } from '../../core/testing/find-seed.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { replay, run } from '../../index.ts';

const store = createSuiteDirectory();

it('a failure whose seed now gives another run is unknown, even within one version', async () => {
  const options = {
    world: 'sim',
    nodes: 3,
    rate: 100,
    time: '2s',
    nemesis: 'none',
    reads: 'local',
    store,
  } as const;
  const { path } = await findSeed(
    (seed) => run({ ...options, seed }),
    ({ valid }) => valid === 'invalid',
  );
  // Stands for a change of the protocol.
  const file = join(path, 'test.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"reads": "local"', '"reads": "index"'));

  const { reason, text, json, exitCode } = createReplayOutcome(await replay({ run: path, store }), {
    command: 'dtest replay',
    verbose: false,
  });
  expect(exitCode).toBe(2);
  expect(json).toMatchObject({ valid: 'unknown', failures: 0, runs: [{ valid: 'valid' }] });
  expect(reason).toContain('does not show a fix');
  expect(text).toMatch(/a different history from line \d+/u);
});

it('a change that leaves a bug in place is found by other seeds, although the saved one passes', async () => {
  const options = {
    world: 'sim',
    nodes: 3,
    rate: 60,
    keys: 1,
    time: '1s',
    nemesis: 'none',
    reads: 'local',
    store,
  } as const;
  const { path } = await findSeed(
    (seed) => run({ ...options, seed }),
    ({ valid }) => valid === 'invalid',
  );
  const { valid, runs, notes } = await findSeed(
    (change) => replay({ run: path, store, set: { heartbeatMs: 10 + change } }),
    (replayed) => replayed.runs[0]?.valid === 'valid',
  );
  expect([valid, runs.length]).toEqual(['invalid', 2]);
  expect(notes.join()).toContain('the saved seed now passes, but seed');
});

describe('a replay with changes', () => {
  const { directory, dtest, json, read } = createWorkspace({ hasReports: false });
  const short = 'run register -w sim -n 3 --rate 300 --keys 1 -t 2s --nemesis none';
  let failed = '';
  beforeAll(async () => {
    ({ path: failed } = await findSeed(
      (seed) => json(`${short} --reads local --seed ${seed}`),
      ({ valid }) => valid === 'invalid',
    ));
  });

  it('compares its failures with those of unchanged replays, also in the reports for CI', async () => {
    const unmeasured = await dtest('replay', failed, '--set', 'reads=index');
    expect(unmeasured.exitCode, unmeasured.stdout).toBe(0);
    expect(unmeasured.stdout).toContain('did not recur in 30 runs');

    const reports = '--times 3 --junit junit.xml --markdown summary.md';
    const { failures } = await json<{ failures: number }>(`replay ${reports}`, failed);
    expect(read('junit.xml')).toContain(`failed ${failures} of 3 times`);
    expect(read('junit.xml')).toContain('<failure');
    expect(read('summary.md')).toMatch(/^## ❌.*not linearizable/su);

    const fixed = await dtest(`replay --set reads=index ${reports}`, failed);
    expect(fixed.exitCode).toBe(0);
    // The first repetition had the saved seed.
    for (const text of [fixed.stdout, read('junit.xml'), read('summary.md')])
      expect(text).toContain(`failed ${failures - 1} of 2 times before, and 0 of `);
    expect(read('junit.xml')).not.toContain('<failure');
  });

  it('is unknown if it is interrupted before its last repetition', async () => {
    const interrupt = new AbortController();
    const replayed = await replay({
      run: resolve(directory, failed),
      set: ['reads=index'],
      times: 50,
      store,
      signal: interrupt.signal,
      onProgress({ phase }) {
        if (phase === 'stopping') interrupt.abort();
      },
    });
    const { exitCode, reason } = createReplayOutcome(replayed, {
      command: 'dtest replay',
      verbose: false,
    });
    expect([exitCode, reason]).toEqual([2, expect.stringContaining('interrupted after 0 of 50')]);
  });

  it('keeps the settings that another system has', async () => {
    expect(await json('replay --system paxos', failed)).toMatchObject({
      notes: expect.arrayContaining(['changed to paxos']) as unknown,
      runs: [{ plan: { system: 'paxos', settings: { reads: 'local' } } }],
    });
  });

  it('drops the settings that another system lacks, with a note', async () => {
    const { path } = await json(`${short} --seed 1 --set preVote=off`);
    expect(await json('replay --system chain', path)).toMatchObject({
      valid: 'valid',
      notes: [
        'changed to chain',
        'not carried over: the setting preVote=off, which chain does not have',
      ],
    });
  });

  it.each([
    ['reads=sometimes', 'expected the setting reads to be'],
    ['color=red', 'setting of raft'],
  ])('refuses --set %s', async (setting, message) => {
    const { exitCode, stderr } = await dtest('replay', failed, '--set', setting);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(message)]);
  });
});

describe('the replay of a history file', () => {
  const { directory, dtest, json, read, write } = createWorkspace({ hasReports: false });
  const format = (process: number, f: string, value: string): string =>
    `${process}\t:invoke\t:${f}\t${value}\n${process}\t:ok\t:${f}\t${value}\n`;
  const traffic = (first: number): string =>
    Array.from({ length: 21 }, (_, at) => format(at % 3, 'write', `${first + at}`)).join('');
  const nemesis = (f: string, value: string): string =>
    `:nemesis\t:info\t:${f}\tnil\n:nemesis\t:info\t:${f}\t${value}\n`;
  const grudge = '[:isolated {"n3" #{"n1" "n2"}, "n1" #{"n3"}, "n2" #{"n3"}}]';
  // Process 5 reads from the isolated node, long after the others have overwritten its value.
  const parts = [traffic(100), nemesis('start', grudge), traffic(200), traffic(300), traffic(400)];
  const end = [
    format(5, 'read', 'nil'),
    traffic(500),
    nemesis('stop', 'nil'),
    traffic(600),
    format(0, 'read', 'nil'),
  ];
  const file = write('jepsen.log', [...parts, ...end].join(''));
  interface Replayed {
    valid: string;
    runs: [{ path: string }];
  }

  it('is a saved run, whose verdict is that of the new system', async () => {
    const { valid, runs } = await json<Replayed>(
      'replay --set reads=local -s raft -w sim --seed 1',
      file,
    );
    const [{ path }] = runs;
    expect(valid).toBe('invalid');
    expect((await dtest('check', path)).stdout).toMatch(/^INVALID .* on n3/);
    expect((await json('replay', path)).notes).toEqual(['the same history, byte for byte']);
    expect((await json('replay', path, '--set', 'reads=index')).valid).toBe('valid');
    expect((await dtest('replay', path, '--nemesis', 'kill')).stderr).toContain(
      'only with a history',
    );

    const own = write('own.jsonl', read(path, 'history.jsonl'));
    expect(await json('replay -s paxos -w sim --seed 1', own)).toMatchObject({
      runs: [{ valid: 'valid', faults: [{ fault: 'partition', effective: 1 }] }],
    });
  });

  it('is unknown without a fault, until the user passes back the edited schedule', async () => {
    write('jepsen/history.txt', [...parts, nemesis('flood', 'nil'), ...end].join(''));
    const command = 'replay jepsen -s raft -w sim --seed 1';
    const lost = await json<{ schedulePath: string }>(command);
    expect(lost).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining(`--nemesis-file ${lost.schedulePath}`) as string,
      lostFaults: [{ fault: 'flood' }],
    });
    const unedited = await dtest(command, '--nemesis-file', lost.schedulePath);
    expect([unedited.exitCode, unedited.stderr]).toEqual([254, expect.stringContaining('fault 2')]);

    const edited = write(
      'edited.json',
      read(lost.schedulePath).replace('"flood"', '"kill", "nodes": ["n3"]'),
    );
    expect(await json(command, '--nemesis-file', edited)).toMatchObject({
      valid: 'valid',
      runs: [
        {
          faults: [
            { fault: 'kill', injected: 1 },
            { fault: 'partition', injected: 1 },
          ],
        },
      ],
    });
  });

  it('is unknown if it runs out of time before its last operation', async () => {
    // With the slow network of some seeds, one client needs more than the minute that it gets.
    const rows = Array.from({ length: 2000 }, (_, at) => `0,put,1,${at},${2 * at},${2 * at + 1}`);
    const fast = write('fast.csv', ['client,op,key,value,start_ms,end_ms', ...rows].join('\n'));
    const options = { run: join(directory, fast), system: 'raft', world: 'sim', nodes: 3, store };
    const replayed = await findSeed(
      (seed) => replay({ ...options, seed }),
      ({ runs }) => runs.some(({ stats, plan }) => stats.durationMs >= 2 * plan.timeMs + 60_000),
    );
    expect(replayed).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('ran out of time') as string,
      runs: [{ valid: 'valid' }],
    });
  });

  it('sends free-form text only with --trust-values', async () => {
    const text = write('text.log', format(0, 'write', '"a; b"'));
    const { exitCode, stderr } = await dtest('replay -s raft -w sim --workload rw', text);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('--trust-values')]);
  });
});
