import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type StagingCluster,
  startStagingCluster,
} from '../worlds/existing/testing/staging-cluster.ts';
import { readEntry } from './serve/server/entry.ts';
import { createWorkspace } from './testing/workspace.ts';
import { skipReports } from '../reports/testing/skip-reports.ts';

const { directory, dtest, json, read, write } = createWorkspace();
let staging: StagingCluster;

beforeAll(async () => {
  staging = await startStagingCluster();
  write('staging.system.mts', staging.systemSource);
  const program = `import { mkdirSync } from 'node:fs';
import { run } from ${JSON.stringify(join(import.meta.dirname, '../index.ts'))};
const [store, event] = process.argv.slice(2);
const onProgress = ({ phase, ok }) => {
  if (phase === event && (phase !== 'running' || ok > 10)) process.kill(process.pid, 'SIGKILL');
  if (phase === 'checking' && event === 'unwritable') mkdirSync(store + '/latest/results.json', { recursive: true });
};
const options = { system: './staging.system.mts', nemesis: 'none', rate: 100, time: event === 'running' ? '5m' : '1s' };
process.exitCode = (await run({ ...options, store, onProgress })).exitCode;`;
  write('run.mjs', program);
});
afterAll(() => staging[Symbol.asyncDispose]());

/** Starts a run that would be valid, and that kills itself in the phase `event`. */
async function runUntil(event: string) {
  const options = { cwd: directory, reject: false, env: { XDG_STATE_HOME: directory } };
  const ended = await execa(process.execPath, ['run.mjs', event, event], options);
  const { signal, stderr, exitCode } = ended;
  return { signal, stderr, exitCode, path: realpathSync(join(directory, event, 'latest')) };
}

async function expectNoCommandToPass(path: string): Promise<void> {
  const checked = await dtest('check', path, '--junit', 'junit.xml');
  expect(checked.exitCode, checked.stdout + checked.stderr).toBe(2);
  expect(read('junit.xml')).toContain('<failure');
  expect((await dtest('compare', path, path)).exitCode).toBe(254);
  expect((await readEntry(path))?.valid).not.toBe('valid');
}

it.for(['starting', 'running', 'healing', 'final', 'stopping', 'checking'])(
  'a run that is killed in the phase "%s" is valid for no command',
  async (phase) => {
    const { signal, stderr, path } = await runUntil(phase);
    expect(signal, stderr).toBe('SIGKILL');
    await expectNoCommandToPass(path);
    expect((await dtest('report', path)).stdout).toMatch(/^\W*UNKNOWN/);
    expect(JSON.parse(read(path, 'results.json'))).toMatchObject({
      valid: 'unknown',
      exitCode: 2,
      isAborted: true,
    });
    expect(read(path, 'junit.xml')).toContain('<failure');
    await expectNoCommandToPass(path);
  },
);

it('the valid verdict that an earlier report gave a killed run is disregarded', async () => {
  const { exitCode, path } = await runUntil('never');
  expect([exitCode, (await dtest('check', path)).exitCode]).toEqual([0, 0]);
  const results = JSON.parse(read(path, 'results.json')) as object;
  const reason = 'all is linearizable; dtest itself was killed before the end';
  writeFileSync(join(path, 'results.json'), JSON.stringify({ ...results, schema: 1, reason }));
  await expectNoCommandToPass(path);
  expect((await dtest('report', path)).stdout).toMatch(/^\W*UNKNOWN/);
  expect((await dtest('replay', path)).stdout).toContain('the saved run was aborted');
});

it('a valid run whose verdict cannot be saved exits with code 255', async () => {
  expect((await runUntil('unwritable')).exitCode).toBe(255);
});

it('every command exits with an error if a requested file cannot be written', async () => {
  write('file', '');
  using _ = await skipReports();
  const small = '--time 1s --rate 50 --nodes 3 --nemesis none';
  const campaign = `campaign --seeds 1 --workloads register --workers 1 --swarm off ${small}`;
  for (const line of [
    `run --world sim ${small}`,
    'check store/latest',
    'compare latest latest',
    campaign,
    'merge store/campaign --store merged',
  ]) {
    const { exitCode, stderr } = await dtest(line, '--junit', 'file/junit.xml');
    expect(exitCode, line).toBe(255);
    expect(stderr).toContain('file/junit.xml could not be written');
  }
  const { path } = await json(campaign);
  rmSync(join(directory, path, 'summary.json'));
  mkdirSync(join(directory, path, 'summary.json'));
  expect((await dtest('campaign', '--resume', path)).exitCode).toBe(255);
});
