import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { systems as allSystems } from '../systems/index.ts';
import { inProcess } from './testing/in-process.ts';
import { commands } from './commands.ts';
import { createWorkspace } from './testing/workspace.ts';
import { bin } from './testing/installation.ts';
import { calmPlan } from '../runner/testing/finished-run.ts';

const { directory, dtest, write } = createWorkspace();

const line = (process: number, type: string, f: string, value: unknown): string =>
  `${JSON.stringify({ process, type, f, value })}\n`;

const valid = [
  line(0, 'invoke', 'write', 1),
  line(0, 'ok', 'write', 1),
  line(1, 'invoke', 'read', null),
  line(1, 'ok', 'read', 1),
].join('');

const stale = [
  line(0, 'invoke', 'write', 1),
  line(0, 'ok', 'write', 1),
  line(0, 'invoke', 'write', 2),
  line(0, 'ok', 'write', 2),
  line(1, 'invoke', 'read', null),
  line(1, 'ok', 'read', 1),
].join('');

describe('invalid arguments exit with code 254 and an explanation, without a stack trace', () => {
  it.each([
    ['runn', 'did you mean "run"'],
    ['run regster', 'did you mean "register"'],
    ['run --system rafft', 'did you mean "raft"'],
    ['run --nemesis partition:sideways', 'expected a variant of partition'],
    ['run --time soon', 'expected a duration for --time'],
    ['run --nodes 0', 'expected --nodes to be an integer greater than or equal to 1, got "0"'],
    ['run --nodes 2 -w sim --mode liveness', 'expected at least 3 nodes'],
    ['run register --system quorum', 'needs cas, which the system "quorum" does not'],
    ['run lock --system quorum', 'its workloads are kv, rw'],
    ['run --set readQuorum=9 --system quorum', 'expected readQuorum to be at most'],
    ['run --time 0s', 'expected a duration for --time'],
    ['run --nemesis-interval 1ms', 'expected --nemesis-interval of at least 100ms'],
    ['run --set reads', 'expected --set name=value'],
    ['run --set color=red', 'expected a setting of raft'],
    ['run --set reads=sometimes', 'expected the setting reads to be one of'],
    ['run --world sim --transport grpc', 'transport=grpc has no effect in --world sim'],
    ['run --set electionMs=soon', 'expected the setting electionMs to be an integer'],
    ['run --set electionMs=40', 'expected several heartbeats within an election time-out'],
    ['run --set members=n9', 'expected the setting members to list some of n1'],
    ['run --nemesis none,kill', 'expected --nemesis none or faults, got both'],
    ['run --nemesis ,', 'expected a fault'],
    ['run --read-ratio 2', 'from 0 to 1'],
    ['run --threshold p98<1ms', 'expected a threshold like'],
    ['run --world moon', 'expected a world'],
    ['run --junit .', 'expected --junit to name a file, got the directory'],
    ['run --frobnicate', 'expected known flags, got --frobnicate'],
    [
      'check',
      'expected an argument, file (History files, run directories or names, or latest), got none',
    ],
    ['check x --keyed perhaps', 'expected --keyed to be one of auto, yes, no, got "perhaps"'],
    ['check x --init', 'expected a value for --init, got none'],
    ['check nowhere.jsonl', 'found nothing at nowhere.jsonl'],
    ['report nowhere', 'expected a run'],
    ['replay nowhere', 'expected a run'],
    ['list nothings', 'expected a kind (systems, '],
  ])('%s: %s', async (command, expected) => {
    const { exitCode, stderr } = await dtest(command);
    expect(stderr).toContain(expected);
    expect(stderr).not.toMatch(/\n\s+at /);
    expect(exitCode).toBe(254);
  });
});

describe('dtest check', () => {
  it('exits with code 0 for a valid history and 1 for an invalid one', async () => {
    expect((await dtest('check', write('valid.jsonl', valid))).exitCode).toBe(0);
    const { exitCode, stdout } = await dtest('check', write('stale.jsonl', stale));
    expect(exitCode).toBe(1);
    expect(stdout).toContain('INVALID stale.jsonl');
    expect(stdout).toContain('cannot be linearized');
  });

  it('merges the verdicts of several files', async () => {
    const paths = [write('valid.jsonl', valid), write('stale.jsonl', stale)];
    const { exitCode, stdout } = await dtest('check --json', ...paths);
    expect(exitCode).toBe(1);
    const { valid: merged, files } = JSON.parse(stdout) as {
      valid: string;
      files: { verdict: { valid: string } }[];
    };
    expect(merged).toBe('invalid');
    expect(files.map(({ verdict }) => verdict.valid)).toEqual(['valid', 'invalid']);
  });

  it('exits with code 2 when the step limit is reached', async () => {
    // Values are written twice and concurrently, so the read matches no single write and a search
    // is needed.
    const exchanges = (type: string): string =>
      [0, 1, 2, 3].map((at) => line(at, type, 'cas', [at % 2, (at + 1) % 2])).join('');
    const hard = [
      exchanges('invoke'),
      line(5, 'invoke', 'write', 0),
      exchanges('ok'),
      line(5, 'ok', 'write', 0),
      line(6, 'invoke', 'read', null),
      line(6, 'ok', 'read', 0),
    ];
    const path = write('hard.jsonl', hard.join(''));
    const { exitCode, stdout } = await dtest('check --max-steps 1', path);
    expect([exitCode, stdout.split(' ')[0]]).toEqual([2, 'UNKNOWN']);
  });

  it('reports an empty history as unknown', async () => {
    const { exitCode, stdout } = await dtest('check', write('empty.jsonl', ''));
    expect([exitCode, stdout]).toEqual([
      2,
      expect.stringContaining('the history has no operations'),
    ]);
  });

  it('takes the initial value from --init', async () => {
    const read = line(1, 'invoke', 'read', null) + line(1, 'ok', 'read', 88);
    const update = line(1, 'invoke', 'write', 5) + line(1, 'ok', 'write', 5);
    const reread = line(1, 'invoke', 'read', null) + line(1, 'ok', 'read', 5);
    const path = write('init.jsonl', read + update + reread);
    expect((await dtest('check', path)).exitCode).toBe(1);
    expect((await dtest('check', path, '--init', '88')).exitCode).toBe(0);
    expect((await dtest('check', path, '--init', 'eighty')).exitCode).toBe(254);
  });

  it('names the file and line of a parse error', async () => {
    const path = write('bad.jsonl', `${valid}{"process": 1, "type": "maybe", "f": "read"}\n`);
    const { exitCode, stderr } = await dtest('check', path);
    expect(exitCode).toBe(254);
    expect(stderr).toContain('bad.jsonl:5');
  });
});

describe('a run whose files were damaged', () => {
  const describeTest = (plan: object): string =>
    JSON.stringify({ schema: 1, name: 'register-raft', startedAt: '', command: 'dtest run', plan });
  const plan = describeTest(calmPlan);
  it.each([
    ['{', undefined, 'expected JSON in'],
    [describeTest({ ...calmPlan, system: undefined }), '', 'expected `plan.system` in'],
    [plan, undefined, "expected the run's history.jsonl"],
    [plan, '{"index"\n{}\n', 'history.jsonl:3: expected }'],
  ])('is rejected with code 254: %s, %s', async (test, history, expected) => {
    const damaged = mkdtempSync(join(directory, 'damaged-'));
    writeFileSync(join(damaged, 'test.json'), test);
    if (history !== undefined) writeFileSync(join(damaged, 'history.jsonl'), history);
    for (const command of ['report', 'replay']) {
      const { exitCode, stderr } = await dtest(command, damaged);
      expect([exitCode, stderr]).toEqual([254, expect.stringContaining(expected)]);
    }
  });
});

describe('dtest', () => {
  it('works without a writable compile cache', async () => {
    const env = { NODE_COMPILE_CACHE: '/dev/null/nowhere' };
    const { stdout, stderr, exitCode } = await execa(process.execPath, [bin, '--version'], { env });
    expect([stdout, stderr, exitCode]).toEqual([expect.stringMatching(/^dtest/u), '', 0]);
  });

  it('lists every command once in its help, beginning with run', async () => {
    const listed = (await dtest('--help')).stdout.match(/(?<=^ {2})[a-z]+/gm) ?? [];
    expect(listed[0]).toBe('run');
    expect(listed.toSorted()).toEqual(Object.keys(commands).sort());
  });

  it('prints its version and help', async () => {
    expect((await dtest('--version')).stdout).toMatch(/^dtest\/\d+\.\d+\.\d+ /);
    expect((await dtest('-v')).stdout).toMatch(/^dtest\/\d/);
    for (const args of [
      ['--help'],
      ['-h'],
      ['help', 'run'],
      ['check', '--help'],
      ['run', '-h'],
      [],
    ]) {
      const { exitCode, stdout } = await inProcess(directory, args);
      expect([exitCode, stdout.includes('USAGE')]).toEqual([0, true]);
    }
  });

  it('every command has examples', async () => {
    for (const name of ['run', 'check', 'replay', 'report', 'list', 'doctor', 'clean']) {
      expect((await dtest(name, '--help')).stdout).toContain('EXAMPLES');
    }
  });

  it('lists systems as JSON', async () => {
    const { stdout } = await dtest('list', 'systems', '--json');
    const { systems } = JSON.parse(stdout) as { systems: { name: string }[] };
    expect(systems.map(({ name }) => name)).toEqual(Object.keys(allSystems));
  });

  it('loads a configuration that imports dtest in any directory', async () => {
    const inside = mkdtempSync(join(directory, 'configured-'));
    const config =
      "import { defineConfig } from 'dtest';\nexport default defineConfig({ nodes: 0 });\n";
    writeFileSync(join(inside, 'dtest.config.ts'), config);
    const { stderr } = await execa(process.execPath, [bin, 'run'], { cwd: inside, reject: false });
    expect(stderr).toContain('expected --nodes to be an integer');
  });

  it('keeps its exit code when standard output is closed', async () => {
    const pipe = execa('sh', ['-c', `"${process.execPath}" "${bin}" list formats; echo $? >&2`], {
      cwd: directory,
      reject: false,
    });
    pipe.stdout.destroy();
    expect((await pipe).stderr).toBe('0');
  });

  it('looks for `latest` in the configured results directory, whatever the command', async () => {
    const inside = mkdtempSync(join(directory, 'configured-'));
    writeFileSync(join(inside, 'dtest.config.json'), '{ "store": "kept" }');
    for (const command of ['replay', 'remember', 'shrink', 'report'])
      expect((await inProcess(inside, [command, 'latest'])).stderr).toContain('a name under kept');
    const run = 'run --world sim --nodes 3 --time 1s --rate 40 --nemesis none --seed 1 --quiet';
    await inProcess(inside, run.split(' '));
    const { exitCode, stdout } = await inProcess(inside, ['check', 'latest']);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('kept/register-raft/')]);
  });

  it('does not ignore a configuration whose name has the wrong case', async () => {
    const inside = mkdtempSync(join(directory, 'configured-'));
    writeFileSync(join(inside, 'dtest.config.JSON'), '{ "nodes": 0 }');
    const { exitCode, stderr } = await inProcess(inside, ['run']);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('dtest.config.json')]);
  });

  it.each([
    ['{ nodse: 3 }', '"nodse"'],
    ['{ nodes: "three" }', 'to be an integer of at least 1 and at most 2000, got "three"'],
    ['{ nodes: 0 }', 'to be an integer of at least 1'],
    ['{ time: 30 }', 'expected a duration for --time'],
    ['{ set: ["color=red"] }', 'expected a setting of raft'],
    ['{ time: { s: 3 } }', 'expected "time" to be a string, a number or an array'],
  ])('validates the configuration %s like flags', async (text, expected) => {
    const inside = mkdtempSync(join(directory, 'configured-'));
    const config = `export default ${text};\n`;
    writeFileSync(join(inside, 'dtest.config.ts'), config);
    const { exitCode, stderr } = await inProcess(inside, ['run']);
    expect(stderr).toContain(expected);
    expect(exitCode).toBe(254);
  });
});
