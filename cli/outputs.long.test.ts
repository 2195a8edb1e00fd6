// Every command says its result within the same limits. cli/testing/outputs/ has what each has printed for a
// small service, so that a change of wording shows in a review. DTEST_UPDATE=1 records those files again.
// @module-tag gate
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { createWorkspace } from './testing/workspace.ts';

const { directory, dtest, write } = createWorkspace({ hasReports: false });
const service = [process.execPath, join(import.meta.dirname, 'testing/defective-service.ts')];

write('package.json', '{}');
write(
  'dtest.system.mjs',
  `import { defineSystem, http } from 'dtest';
const env = ({ port, host, dataDir, settings }) =>
  ({ HOST: host, PORT: port, DATA_DIR: dataDir, SHARED_DIR: dataDir, DEFECT: settings.defect, AT_WRITE: settings.at });
export default defineSystem({
  name: 'shelf',
  settings: { defect: 'none', at: 12 },
  roles: { web: { nodes: 1, command: ${JSON.stringify(service)}, env } },
  client: http({ read: 'GET /{key} -> value', write: 'PUT /{key}/{value}' }),
});
export const scenarios = {
  async 'stores a value'({ web }) {
    await web.request('PUT /a/1');
    await web.request('GET /a');
  },
};`,
);

const load = '--world local --time 1s --rate 100 --concurrency 2 --keys 2 --timeout 30s';
const run = `run rw ${load} --nemesis none --seed 1`;
const campaign = `campaign ${load} --nemesis none --seeds 1..2 --workers 1`;
const bench = `bench ${load} --pinning off --rounds 1`;
const explore = 'explore dtest.system.mjs --pin';
const pin = 'fin after test>web GET /a';
const crash = '--set defect=crash';

/** The replays repeat the run before them. */
const cases = [
  ['run-valid', run, 0],
  ['replay-valid', 'replay latest', 0],
  ['run-invalid', `${run} ${crash}`, 1],
  ['replay-invalid', 'replay latest', 1],
  ['campaign-valid', campaign, 0],
  ['campaign-invalid', `${campaign} ${crash}`, 1],
  ['try-valid', 'try --world local --timeout 30s', 0],
  ['try-invalid', `try --world local --timeout 30s ${crash} --set at=4`, 1],
  ['explore-valid', explore, 0],
  ['explore-invalid', explore.replace('--pin', `${crash} --set at=1 --pin`), 1],
  ['bench-valid', bench, 0],
  ['bench-invalid', `${bench} ${crash}`, 1],
] as const;

function expectWithinLimits(output: string, exitCode: number): void {
  const lines = output.trimEnd().split('\n');
  expect(lines[0]).toMatch(exitCode === 0 ? /^✓ VALID {2}\S/u : /^✗ INVALID {2}\S/u);
  expect(lines.length, output).toBeLessThanOrEqual(exitCode === 0 ? 12 : 20);
  const prose = lines.filter((line) => !/^(?:next|report) /u.test(line));
  expect(prose.filter((line) => line.length > 120)).toEqual([]);
  expect(lines.filter((line) => /^(?:next|reproduce|replay|shrink) /u.test(line))).toEqual([
    expect.stringMatching(/^next +(?:npx )?dtest .* {3}# /u),
  ]);
  expect(output.split('exited with code 7'), output).toHaveLength(exitCode === 0 ? 1 : 2);
  expect(output).toMatch(/^tested /mu);
  // By the time of the next command, `latest` is another run.
  expect(output).not.toContain('replay latest');
}

it.for(cases)('%s fits on one screen, and has one next command', async ([name, line, expected]) => {
  const { exitCode, stdout, stderr } = await dtest(line, ...(line.endsWith('--pin') ? [pin] : []));
  expect(exitCode, stdout + stderr).toBe(expected);
  expectWithinLimits(stdout, expected);

  const path = join(import.meta.dirname, 'testing/outputs', `${name}.txt`);
  const portable = stdout
    .replaceAll(`${directory}/`, '')
    .replaceAll(/(?<=^node data +)\S+/gmu, (data) => `…/${basename(data)}`);
  if (process.env.DTEST_UPDATE !== undefined) writeFileSync(path, portable);
  expectWithinLimits(readFileSync(path, 'utf8'), expected);
});
