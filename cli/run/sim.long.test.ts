import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { Results } from '../../core/run/run.ts';
import { createWorkspace } from '../testing/workspace.ts';
import { bin } from '../testing/installation.ts';

const { directory, dtest, json, read, write } = createWorkspace({ hasReports: false });

type Run = Results & { readonly path: string };

const simulate = 'run register -w sim --rate 50';
const run = (flags: string): Promise<Run> => json(`${simulate} ${flags}`);

describe('dtest in the sim world', () => {
  it.each(['raft', 'paxos'])('%s is valid and deterministic across processes', async (system) => {
    const flags = `-s ${system} -t 20s --seed 42 --nemesis all`;
    const one = await run(flags);
    const args = [bin, ...`${simulate} ${flags} --json`.split(' ')];
    const { stdout } = await execa(process.execPath, args, { cwd: directory });
    const other = JSON.parse(stdout) as Run;
    expect(one.valid, one.reason).toBe('valid');
    expect(one.faults.some(({ effective }) => effective > 0)).toBe(true);
    for (const name of ['history.jsonl', 'sightings.jsonl', 'nodes/n1/node.log']) {
      expect(read(one.path, name)).not.toBe('');
      expect(read(other.path, name)).toBe(read(one.path, name));
    }
  });

  it('--verify repeats the seed in addition to the saved run', async () => {
    const { stdout, exitCode } = await dtest(`${simulate} -t 5s --verify -q --seed 3`);
    expect(stdout).toMatch(/verified: two runs had the same \d+ events and \d+ random draws$/m);
    expect(exitCode).toBe(0);
  });

  it('a replay names its run, and keeps a flag whose value is spelled like that run', async () => {
    await dtest(`${simulate} -t 5s --seed 1 --reads local -q --store latest`);
    const { stdout } = await dtest('replay latest --store latest -q --markdown replay.md');
    expect(stdout).toMatch(/^✗ INVALID/u);
    expect(read('replay.md')).toMatch(
      /replay \.\/latest\/\S+ --store latest --quiet --markdown replay.md/u,
    );
  });

  it('rejects --verify outside the simulator', async () => {
    const { stderr, exitCode } = await dtest('run register -w local --verify');
    expect(stderr).toContain('expected --world sim for --verify, got local');
    expect(exitCode).toBe(254);
  });

  it('retries the final reads if the leader fails after the recovery', async () => {
    // Delayed messages to n3 arrive in order after the heal, too late for it to remain leader.
    const faults =
      'kill,disk,flaky,membership,-disk:full,-disk:read-only,-flaky:loss,-flaky:duplication,-flaky:corruption,-membership:leader,-membership:halfway,-membership:churn';
    const flags =
      '-n 3 --rate 17 -t 15s --timeout 10s --nemesis-interval 3750ms --set forward=off --set requestTimeoutMs=10000 --set snapshotEntries=1000 --set electionMs=150 --set maxBatch=4 --seed 102079';
    const { valid, path } = await json(`run register -w sim --nemesis ${faults} ${flags}`);
    const refused = read(path, 'history.jsonl').match(/knows no leader/gu) ?? [];
    expect([valid, refused.length > 12]).toEqual(['valid', true]);
  });

  it('reports an invalid run even if the report cannot be written', async () => {
    write('no-directory.txt', '');
    const line = `${simulate} -t 5s --seed 1 --reads local -q --junit no-directory.txt/junit.xml`;
    // Files of at most 80 KiB: the history fits, the page does not.
    const limited = ['-c', `ulimit -f 160; exec "$@" ${line}`, 'sh', process.execPath, bin];
    const options = { cwd: directory, reject: false };
    const { stdout, stderr, exitCode } = await execa('sh', limited, options);
    expect(stdout).toMatch(/^✗ INVALID {2}not linearizable/u);
    expect(stdout).toMatch(/report\.html could not be written:\s+EFBIG/u);
    expect(stderr).toContain('no-directory.txt/junit.xml could not be written');
    expect(exitCode).toBe(1);
  });

  it('another seed is another execution', async () => {
    const [one, other] = [await run('-t 2s --seed 1'), await run('-t 2s --seed 2')];
    expect(read(other.path, 'history.jsonl')).not.toBe(read(one.path, 'history.jsonl'));
  });

  it('detects local reads, and with --fail-fast stops at the first violation', async () => {
    const flags = '-t 20s --reads local --seed 1';
    const [whole, cut] = [await run(flags), await run(`${flags} --fail-fast`)];
    expect([whole.valid, whole.exitCode, cut.valid]).toEqual(['invalid', 1, 'invalid']);
    expect(cut.stats.durationMs).toBeLessThan(whole.stats.durationMs / 2);
    expect(read(whole.path, 'history.jsonl')).toContain(
      read(cut.path, 'history.jsonl').slice(0, 1000),
    );
  });
});
