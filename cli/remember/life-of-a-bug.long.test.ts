// cspell:ignore execv compileall
// Follows the bugs of a simulated C program through edits of its source.
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, rmSync, utimesSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { RememberResult } from '../../commands/remember/remember.ts';
import type { ReplayResult } from '../../commands/replay/replay.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { directory, dtest, json, read, write } = createWorkspace({ hasReports: false });
const index = join(import.meta.dirname, '../../index.ts');
const load =
  '--rate 40 --time 1s --keys 4 --ops-per-key 6 --read-ratio 0.5 --swarm off --workers 1';

function build(...macros: string[]): void {
  const source = join(import.meta.dirname, 'testing/journal.c');
  const flags = macros.map((macro) => `-D${macro}`);
  execFileSync('cc', [...flags, source, '-o', 'journal'], { cwd: directory });
}

function writeSystem(name: string, command: string): string {
  return write(
    `${name}.system.mts`,
    `import { defineSystem, tcp } from ${JSON.stringify(index)};
export default defineSystem({
  name: '${basename(name)}',
  nodes: 1,
  command: ({ port, dataDir }) => [${command}, String(port), dataDir],
  client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
});`,
  );
}

const campaign = (flags: string) =>
  json<CampaignSummary>(`campaign --systems ./journal.system.mts ${load} ${flags}`);
const replay = (path: string, flags = '') => json<ReplayResult>(`replay ${flags}`.trim(), path);
const listBugs = ({ bugs }: CampaignSummary) =>
  bugs.map(({ status, identity }) => `${status} ${identity.after ?? identity.failure}`);

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))('a simulated bug', () => {
  beforeEach(() => {
    writeSystem('journal', "'./journal'");
    for (const name of ['dtest-bugs', 'store'])
      rmSync(join(directory, name), { recursive: true, force: true });
  });

  it('is found, known, fixed and back again, and never hides another', async () => {
    const flags = '--nemesis none;power:all --nemesis-interval 400ms --seeds 1..3';
    build('UNSYNCED', 'DROP_ONE_IN=2');
    const first = await campaign(flags);
    expect(listBugs(first)).toEqual(['new wrong result', 'new power loss']);
    const { path, bugNumber } = first.bugs[1]!.example!;

    build('UNSYNCED');
    const { path: file } = await json<RememberResult>(
      'remember --note tracked',
      `${path!}#${bugNumber}`,
    );
    expect(await campaign(flags)).toMatchObject({
      valid: 'valid',
      bugs: [{ status: 'known', note: 'tracked' }],
    });

    build('UNSYNCED', 'EDITED');
    expect((await replay(file)).reason).toContain('the bug is still there');

    build('DROP_ONE_IN=2');
    const other = await dtest('replay', file);
    expect(other.exitCode).toBe(1);
    expect(other.stdout).toMatch(/INVALID +another bug: [^]*cannot\s+be\s+linearized/);
    expect(read(file)).toContain('"known"');

    build('EDITED');
    expect(await replay(file, '--budget 2')).toMatchObject({
      valid: 'unknown',
      times: 3,
    });
    expect(read(file)).toContain('"known"');
    expect((await replay(file)).valid).toBe('valid');
    expect(read(file)).toContain('"fixed"');

    // These seeds have no fault, so only the bug's own plan can show it.
    const calm = '--nemesis none --seeds 1..2';
    for (const shard of ['1/2', '2/2']) await campaign(`${calm} --shard ${shard} --store parts`);
    expect(await json('merge parts')).toMatchObject({
      valid: 'valid',
      bugs: [{ status: 'fixed' }],
    });
    build('UNSYNCED', 'EDITED');
    expect(listBugs(await campaign(calm))).toEqual(['returned power loss']);
  });

  it('that is approximate is known only where it can occur, or where it logs its line', async () => {
    const flags = '--nemesis kill --nemesis-interval 300ms --seeds 2..9';
    build('FORGETFUL');
    expect(listBugs(await campaign(flags))).toEqual(['new wrong result']);
    const { bug, path } = await json<RememberResult>('remember --budget 60');
    expect(bug.needs).toEqual(['restart']);
    const known = await campaign(flags);
    // Every kill shows the known bug, so no run could have shown what else a kill breaks.
    expect([known.valid, listBugs(known)]).toEqual(['unknown', ['known wrong result']]);
    expect(known.reason).toContain('not tried: kill');
    expect(known.reason).toContain('another bug could be among them');
    expect(known.bugs).toMatchObject([{ avoidingRuns: 4 }]);
    expect(known.faults.find(({ fault }) => fault === 'kill')?.runs).toBeLessThanOrEqual(4);
    expect((await replay(path)).reason).toContain('or another with the same symptom');

    const refused = await dtest('remember --budget 4 --log-line absent');
    expect([refused.exitCode, refused.stderr]).toEqual([254, expect.stringContaining('"absent"')]);
    const exact = await json<RememberResult>('remember latest --log-line', 'skipped record');
    expect(exact).toMatchObject({
      path,
      isNew: false,
      bug: { logLine: 'skipped record', needs: ['restart'] },
    });
    expect((await campaign(flags)).reason).toMatch(/; also 1 known bug(?!.*by symptom)/u);
    expect((await replay(path)).reason).toContain('the bug is still there');

    build('DROP_ONE_IN=1');
    expect(listBugs(await campaign(flags))).toContain('new wrong result');
  });

  it('that needs no fault is never excused, and becomes a test within the budget of a campaign', async () => {
    const flags = '--nemesis none --seeds 1..6';
    build('DROP_ONE_IN=2');
    await campaign(flags);
    const { path, bug } = await json<RememberResult>('remember --budget 8');
    expect(bug).toMatchObject({ schema: 3, status: 'open' });
    expect(listBugs(await campaign(flags))).toEqual(['new wrong result', 'open wrong result']);

    build('EDITED');
    expect((await replay(path)).valid).toBe('valid');
    expect(await campaign(flags)).toMatchObject({
      valid: 'valid',
      bugs: [{ status: 'fixed', regression: { passes: 3 } }],
    });
    build('DROP_ONE_IN=2');
    expect(listBugs(await campaign(`${flags} --fail-fast`))).toEqual(['returned wrong result']);
  });

  it('is replayed by the command that remember prints, also if its system file needs naming', async () => {
    build('DROP_ONE_IN=1');
    const system = writeSystem('store/nested/journal', "'../../journal'");
    await dtest(`campaign --systems ./${system} ${load} --nemesis none --seeds 1..2`);
    const open = await json<RememberResult>('remember --budget 4');
    const { confirmCommand, path } = await json<RememberResult>(
      'remember --budget 4 --log-line cache',
    );
    expect([open.bug.status, path]).toEqual(['open', open.path]);
    expect(confirmCommand).toContain('--system');
    expect((await dtest(confirmCommand.replace('dtest ', ''))).exitCode).toBe(1);
  });

  it('that is rare needs as many passes as its campaign says, also after a copy and a replay', async () => {
    build('DROP_ONE_IN=12');
    const { bugs, done } = await campaign('--nemesis none --seeds 1..200 --fail-fast');
    expect(done).toBeGreaterThan(2);
    const again = await replay(bugs[0]!.example!.path!);
    expect(again.notes).toEqual(['the same history, byte for byte']);

    build('EDITED');
    expect(await replay('latest', '--budget 3')).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining(`failed 1 of ${done} runs in its campaign`) as string,
      times: 4,
    });
  });

  it('ends its run soon, unless the project has a known bug behind which another may come', async () => {
    build('DROP_ONE_IN=1');
    const flags =
      'campaign --systems ./journal.system.mts --rate 10 --keys 2 --swarm off --nemesis none --seeds 1 --workers 1';
    const early = await json<CampaignSummary>(flags);
    expect(early.virtualMs).toBeLessThan(10_000);
    expect((await json<CampaignSummary>(`${flags} --time 20s`)).virtualMs).toBeGreaterThan(20_000);
    const { command, reason } = early.bugs[0]!.example!;
    const whole = await json<{ reason: string }>(
      command.replace('dtest ', '').replace('--fail-fast', '--full-run'),
    );
    expect(whole.reason).toContain(reason);

    const plan = { workload: 'rw', flags: {}, failures: 1, times: 2 };
    const other = { schema: 2, title: 'other', status: 'known', identity: { failure: 'other' } };
    write(
      'dtest-bugs/other.json',
      JSON.stringify({ ...other, system: './journal.system.mts', plan }),
    );
    expect((await json<CampaignSummary>(flags)).virtualMs).toBeGreaterThan(60_000);
  });

  it('is shrunk to a run with its schedule', async () => {
    build('UNSYNCED');
    await campaign('--nemesis power:all --nemesis-interval 400ms --seeds 1..5 --fail-fast');
    const { schedulePath } = await json<{ schedulePath: string }>('shrink latest --budget 4');
    expect(read(schedulePath)).toContain('power');
  });

  it('is replayed with the name of another program on the path', async () => {
    const system = writeSystem('found', "'journal'");
    const use = (name: string, ...macros: string[]): void => {
      build(...macros);
      mkdirSync(join(directory, name));
      copyFileSync(join(directory, 'journal'), join(directory, name, 'journal'));
      vi.stubEnv('PATH', `${join(directory, name)}:${process.env.PATH!}`);
    };
    try {
      use('old', 'DROP_ONE_IN=1');
      // The histories differ only if the first run reads a key whose write was dropped.
      const flags = '--world sim --nemesis none --time 1s --ops-per-key 6 --seed 1';
      expect((await dtest(`run --system ./${system} ${flags}`)).exitCode).toBe(1);
      use('new', 'EDITED');
      expect((await replay('latest', '--budget 1')).notes).toContain(
        'this replay read new/journal, but that run did not',
      );
    } finally {
      vi.unstubAllEnvs();
    }
  });

  it.skipIf(!existsSync('/usr/bin/python3'))(
    'repeats in Python with another home, file time and cache',
    async () => {
      build('DROP_ONE_IN=1');
      write('starter.py', 'import os, sys\ndef start(): os.execv("./journal", sys.argv)\n');
      write(
        'main.py',
        'import os, time, starter\ntime.sleep(len(os.environ["HOME"]) / 1000)\nstarter.start()\n',
      );
      const system = writeSystem('python', "'/usr/bin/python3', '-S', 'main.py'");
      await dtest(`run --system ./${system} --world sim --nemesis none --time 1s --ops-per-key 6`);
      utimesSync(join(directory, 'starter.py'), 1e9, 1e9);
      execFileSync('/usr/bin/python3', ['-m', 'compileall', '-q', 'starter.py'], {
        cwd: directory,
      });
      vi.stubEnv('HOME', directory);
      try {
        expect((await replay('latest')).notes).toEqual(['the same history, byte for byte']);
      } finally {
        vi.unstubAllEnvs();
      }
    },
  );
});
