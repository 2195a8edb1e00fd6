import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { makePathsRelative } from '../../commands/explore/save.ts';
import { allKinds, resultKinds } from '../../results/kinds.ts';
import { readEntry } from '../serve/server/entry.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { directory, dtest, read, write } = createWorkspace();
const allCommands = new Set(allKinds.flatMap((kind) => resultKinds[kind].commands));

describe.each(allKinds)('the directory of the kind %s', (kind) => {
  const { marker, noun, commands } = resultKinds[kind];
  it.each([...allCommands.difference(new Set(commands))])(
    'is named by %s, with a command that opens it',
    async (command) => {
      write(`kinds/${kind}/${marker}`, '{}');
      const { exitCode, stderr } = await dtest(command, `kinds/${kind}`);
      expect(stderr).toContain(`got ${noun} in `);
      expect(stderr).toContain(`dtest ${commands[0]}`);
      expect(exitCode).toBe(254);
    },
  );
});

describe('an exploration without a schema field', () => {
  const pin = 'reset after web>db COMMIT';
  const scenario = {
    name: '<b>books</b>',
    valid: 'invalid',
    reason: 'booked twice',
    cases: [{ pin, result: 'failed', durationMs: 4 }],
    leftOut: {},
    failures: [{ kind: 'assertion', message: 'booked twice', log: [], pin, steps: [] }],
    baseline: { durationMs: 2, steps: [] },
    warnings: [],
    elapsedMs: 7,
  };
  const saved = {
    valid: 'invalid',
    system: 'hotel',
    startedAt: '2026-01-31T12:00:00.000Z',
    elapsedMs: 9,
    path: join(directory, 'elsewhere'),
    scenarios: [scenario],
  };
  const path = 'store/explore-hotel/1';
  const file = write(`${path}/exploration.json`, JSON.stringify(saved));

  it.each([path, file, 'explore-hotel', 'latest'])(
    'is reported as %s, where it is now',
    async (name) => {
      const { exitCode, stdout } = await dtest('report', name);
      expect(exitCode).toBe(0);
      expect(stdout).toContain(pin);
      expect(read(path, 'report.html')).toContain('booked twice');
      expect(read(path, 'summary.md')).toContain('invalid: &#60;b&#62;books');
    },
  );

  it('is listed by serve', async () => {
    const entry = await readEntry(join(directory, path));
    expect(entry).toMatchObject({
      kind: 'exploration',
      state: 'finished',
      valid: 'invalid',
      reason: '<b>books</b>: booked twice',
    });
  });

  it('needs --system for a replay', async () => {
    expect((await dtest('replay', path)).stderr).toContain('add --system FILE');
  });

  it.each([{ schema: 3 }, { valid: 'fine' }, { scenarios: [{}] }, { inputs: null }])(
    'is rejected with %j',
    async (change) => {
      const changed = write('changed/exploration.json', JSON.stringify({ ...saved, ...change }));
      expect(await dtest('report', changed)).toMatchObject({ exitCode: 254 });
    },
  );
});

it.each([
  ['opened /var/results/explore-hotel/1/work/n1', 'opened explore-hotel/1/work/n1'],
  [
    `at book (file://${import.meta.filename}:3:9)`,
    'at book (./cli/report/result-kinds.test.ts:3:9)',
  ],
  ['at /opt/pool.js:1:2', expect.stringMatching(/^at \.\.\/.*pool\.js:1:2$/)],
  ['POST /rooms/7', 'POST /rooms/7'],
  ['GET /slots/10:30:00', 'GET /slots/10:30:00'],
])('a saved exploration has relative file paths, and exact requests: %s', (text, expected) => {
  expect(makePathsRelative(text, '/var/results/explore-hotel/1')).toEqual(expected);
});
