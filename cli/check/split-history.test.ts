import { execSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { type Row, toJsonLines } from '../../commands/testing/records.ts';
import { createWorkspace } from '../testing/workspace.ts';

const { directory, dtest, read, write } = createWorkspace();

/** Three clients take turns. Each reads what the previous one wrote, and then writes. */
function recordClients(staleTurn = -1) {
  const rows = Array.from({ length: 36 }, (_, turn) => {
    const [client, start] = [turn % 3, 10 * turn];
    const output = turn === staleTurn ? turn - 1 : turn || null;
    return [
      { client, op: 'read', input: null, output, start, end: start + 2 },
      { client, op: 'write', input: turn + 1, output: null, start: start + 4, end: start + 6 },
    ];
  });
  return [0, 1, 2].map((each) => rows.flat().filter(({ client }) => client === each));
}

const formats: Record<string, (rows: readonly Row[]) => string> = {
  jsonl: (rows) => toJsonLines(rows).trimEnd(),
  json: (rows) => JSON.stringify(rows, null, 2),
  csv: (rows) => [Object.keys(rows[0]!), ...rows.map(Object.values)].join('\n'),
};

it.each(
  Object.keys(formats).flatMap((format) => [
    { format, staleTurn: -1, exitCode: 0 },
    { format, staleTurn: 20, exitCode: 1 },
  ]),
)('the advice joins one $format file per client, and gives exit code $exitCode', async (each) => {
  const taken = write(`joined.${each.format}`, 'kept');
  const files = recordClients(each.staleTurn).map((rows, client) =>
    write(`client=${client} $&.${each.format}`, formats[each.format]!(rows)),
  );
  const { stdout, exitCode } = await dtest('check --sort time', ...files);
  expect(exitCode, stdout).toBe(each.exitCode === 0 ? 2 : 1);
  const [, join, check] = /one history: (.*) && dtest (.*)/.exec(stdout)!;
  execSync(join!, { cwd: directory });
  expect(check).toContain('--sort time');
  expect((await dtest(check!)).exitCode).toBe(each.exitCode);
  expect(read(taken)).toBe('kept');
});

it('the parts of a valid history are not invalid, even with a chosen model', async () => {
  const files = recordClients().map((rows, at) => write(`${at}.jsonl`, toJsonLines(rows)));
  expect((await dtest('check --model register', ...files)).stdout).toContain('3 unknown');
  expect((await dtest('check', files[0]!)).stdout).toContain('check them together');
});

it('an unrelated file that writes the missing value does not hide a violation', async () => {
  const rows = recordClients().flat();
  const lacking = rows.filter(({ input }) => input !== 7);
  const later = rows.map((row) => ({ ...row, start: row.start + 1000, end: row.end + 1000 }));
  const files = [lacking, later].map((some, at) => write(`run-${at}.jsonl`, toJsonLines(some)));
  expect((await dtest('check', ...files)).stdout).toMatch(/2 files: 1 valid, 1 invalid\n$/);
});
