import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { checkRecords, checkText } from '../../commands/testing/check-text.ts';
import type { CheckedFile } from '../../commands/check/check-source.ts';
import { type CheckOptions, check } from '../../commands/check/check.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-weigh-'));
afterAll(() => rmSync(directory, { recursive: true }));

type Row = readonly [f: string, input: string, type: string, output?: string, extra?: string];

/** Checks a Jepsen history whose operations run one after the other, each in a new process. */
function checkRows(rows: readonly Row[], options: CheckOptions = {}): Promise<CheckedFile> {
  const lines = rows.flatMap(([f, input, type, output = input, extra = ''], process) => [
    `{:process ${process}, :type :invoke, :f :${f}, :value ${input}${extra}}`,
    `{:process ${process}, :type :${type}, :f :${f}, :value ${output}${extra}}`,
  ]);
  return checkText('history.edn', lines.join('\n'), options);
}

const read = (output: string): Row => ['read', 'nil', 'ok', output];
const finalRead = (output: string): Row => ['read', 'nil', 'ok', output, ', :final? true'];

describe.each([false, true])('with stream: %s', (stream) => {
  it.each<[string, readonly Row[]]>([
    ['every write failed', [['write', '7', 'fail'], read('nil')]],
    ['every write timed out and no read saw one', [['write', '7', 'info'], read('nil')]],
    ['there are only reads', [read('nil'), read('nil')]],
    [
      'only read-only transactions committed',
      [
        ['txn', '[[:w 1 7]]', 'fail'],
        ['txn', '[[:r 1 nil]]', 'ok'],
      ],
    ],
    [
      'every enqueue failed',
      [
        ['enqueue', '7', 'fail'],
        ['dequeue', 'nil', 'ok'],
      ],
    ],
  ])('a history is unknown if %s', async (_name, rows) => {
    expect((await checkRows(rows, { stream })).verdict).toMatchObject({
      valid: 'unknown',
      summary: 'no write succeeded, so the reads prove nothing',
    });
  });

  it('a write that timed out succeeded if a read saw it', async () => {
    const { verdict } = await checkRows([['write', '7', 'info'], read('7')], { stream });
    expect(verdict.valid).toBe('valid');
  });

  it('a kind of operation that never succeeded is named', async () => {
    const rows: readonly Row[] = [['write', '7', 'ok'], ['cas', '[6 8]', 'fail'], read('7')];
    const { verdict, notes } = await checkRows(rows, { stream });
    expect(verdict.valid).toBe('valid');
    expect(notes).toEqual([expect.stringMatching(/^no cas succeeded; --checker stats /)]);
    expect((await checkRows([...rows, ['cas', '[7 8]', 'ok']], { stream })).notes).toEqual([]);
  });

  it('keys that were written but never read are named', async () => {
    const rows: readonly Row[] = [
      ['write', '["left" 7]', 'ok'],
      ['write', '["right" 8]', 'ok'],
      ['read', '["left" nil]', 'ok', '["left" 7]'],
      ['read', '["right" nil]', 'info'],
    ];
    const { verdict, notes } = await checkRows(rows, { stream });
    expect(verdict.valid).toBe('valid');
    expect(notes).toContainEqual(expect.stringMatching(/^1 key was .*never read.*: "right"$/));
  });
});

it('a counter with final reads is checked as Maelstrom does', async () => {
  const rows: readonly Row[] = [['add', '4', 'ok'], read('0')];
  expect((await checkRows([...rows, finalRead('4')])).verdict.valid).toBe('valid');
  expect((await checkRows([...rows, finalRead('0'), finalRead('4')])).verdict.valid).toBe(
    'invalid',
  );
});

it.each<[string, readonly Row[], CheckOptions]>([
  ['--nil-reads unknown', [['write', '7', 'ok'], read('nil')], { nilReads: 'unknown' }],
  ['--stale-reads allow', [['add', '7', 'ok'], read('[]'), read('[7]')], { staleReads: 'allow' }],
  [
    '--checker counter-bounds',
    [['add', '7', 'ok'], read('0'), ['add', '7', 'ok'], read('14')],
    { checker: 'counter-bounds', staleReads: 'allow' },
  ],
  [
    '--consistency causal',
    [
      ['txn', '[[:r 1 nil] [:w 1 7]]', 'ok'],
      ['txn', '[[:r 1 nil] [:w 1 8]]', 'ok'],
    ],
    { consistency: 'causal' },
  ],
])('a note names %s, with which the history is not invalid', async (flag, rows, options) => {
  const { verdict, notes } = await checkRows(rows);
  expect(verdict.valid).toBe('invalid');
  expect(notes).toContainEqual(expect.stringContaining(flag));
  expect((await checkRows(rows, options)).verdict.valid).not.toBe('invalid');
});

it('the files of an etcd report that are not checked are named', async () => {
  const report = join(directory, 'report');
  mkdirSync(join(report, 'client-3'), { recursive: true });
  const events = ['invoke', 'ok'].map((type) =>
    JSON.stringify({ process: 3, type, f: 'write', value: 7 }),
  );
  writeFileSync(join(report, 'client-3', 'operations.json'), events.join('\n'));
  writeFileSync(join(report, 'client-3', 'watch.json'), '{}');
  const [checked] = (await check({ files: report })).files as readonly CheckedFile[];
  expect(checked?.notes).toContainEqual(
    expect.stringContaining('not checked: client-3/watch.json'),
  );
});

it("a run's history.txt is used if its history.edn lacks the results of the final polls", async () => {
  const run = join(directory, 'kafka');
  mkdirSync(run);
  const events = [
    ['invoke', 'send', '[[:send "k" 7]]'],
    ['ok', 'send', '[[:send "k" [0 7]]]'],
    ['invoke', 'poll', '[[:poll]]'],
    ['ok', 'poll', '[[:poll {"k" [[0 7]]}]]'],
  ];
  const edn = events.map(
    ([type, f, value]) =>
      `{:type :${type}, :process 0, :f :${f}, :value ${f === 'poll' ? '[[:poll]]' : value}}`,
  );
  const text = events.map(([type, f, value]) => `0\t:${type}\t:${f}\t${value}`);
  writeFileSync(join(run, 'history.edn'), edn.join('\n'));
  writeFileSync(join(run, 'history.txt'), text.join('\n'));
  expect((await check({ files: join(run, 'history.edn') })).valid).toBe('unknown');
  expect((await check({ files: run })).valid).toBe('valid');
});

describe.each(['sequential', 'sessions'])('%s needs the client', (checker) => {
  /** One client writes and reads in turn, and its eighth read is stale. */
  const checkWith = async (identify: (at: number) => object, isStale = true) => {
    const records = Array.from({ length: 30 }, (_, at) => {
      const value = Math.floor(at / 2) + (isStale && at === 15 ? 0 : 1);
      const op = at % 2 === 0 ? 'write' : 'read';
      return { ...identify(at), op, value, start: 100 * at, end: 100 * at + 50 };
    });
    return (await checkRecords(records, { checker })).verdict;
  };

  it('decides if the records have one', async () => {
    expect((await checkWith(() => ({ client: 4 }))).valid).toBe('invalid');
    expect((await checkWith(() => ({ client: 4 }), false)).valid).toBe('valid');
  });

  it('is not satisfied by one process for each request', async () => {
    const { valid, summary } = await checkWith((at) => ({ requestId: `r${at}` }));
    expect([valid, summary]).toEqual(['unknown', expect.stringContaining('more than one')]);
  });

  it('is not violated by an order that the reader made up', async () => {
    const { valid, summary } = await checkWith(() => ({}));
    expect([valid, summary]).toEqual(['unknown', expect.stringContaining('have no client')]);
  });
});

describe.each([false, true])('a history with a fault, with stream: %s', (stream) => {
  /** The fault covers one write with the given outcome. */
  async function checkFault(fault: string, targets: readonly string[], outcome: string) {
    const createOp = (process: number, op: string, phase: string, value: number) =>
      ['invoke', phase].map((each) => ({ process, node: 'n1', op, phase: each, value }));
    const createFault = (...phases: string[]) =>
      phases.map((phase) => ({ process: 'nemesis', fault, faultId: 0, phase, value: { targets } }));
    const events = [
      ...createOp(0, 'write', 'ok', 1),
      ...createFault('begin', 'active'),
      ...createOp(1, 'write', outcome, 2),
      ...createFault('heal', 'end'),
      ...createOp(2, 'write', 'ok', 3),
      ...createOp(2, 'read', 'ok', 3),
    ];
    const lines = events.map((event, index) => JSON.stringify({ index, timeNs: index, ...event }));
    return (await checkText('faults.jsonl', lines.join('\n'), { stream })).verdict;
  }

  it('is unknown if nothing succeeded during it', async () => {
    const { valid, summary } = await checkFault('partition', [], 'info');
    expect(valid).toBe('unknown');
    expect(summary).toContain('no operation succeeded during a fault (partition; attempts: 1)');
  });

  it.each([
    ['an operation succeeded during it', 'partition', [], 'ok'],
    ['it killed processes', 'kill', [], 'fail'],
    ['clients asked only its target', 'power', ['n1'], 'fail'],
  ])('is valid if %s', async (_name, fault, targets, outcome) => {
    expect((await checkFault(fault, targets, outcome)).valid).toBe('valid');
  });
});
