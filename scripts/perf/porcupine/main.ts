// Measures `dtest check` and Porcupine as whole processes, on the same generated files.
import { createWriteStream } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { count, plural } from '../../../reports/format.ts';
import { textTable } from '../../../reports/text-table.ts';
import { joinLines } from '../command/large-history.ts';
import { type Command, formatCost, measureInAlternation } from '../command/measure.ts';
import { generateLines } from '../histories/generate.ts';
import type { HistoryOptions } from '../histories/history-options.ts';
import { describeMachine } from '../machine.ts';
import { print } from '../print.ts';
import { readScriptFlags } from '../script-flags.ts';

const usage = `Usage: npm run bench:porcupine -- [options]

  --dtest FILE          bin/dtest.js of a checkout or an installed package. Default: this checkout.
  --only TEXT           Measure only the histories whose description has this text.
  --max-operations N    Shorten longer histories. Default: 500000.
  --runs N              Measured runs of each command. Default: 3.

Needs Go and GNU time. Porcupine gets 5 GB of address space.
`;

const flags = readScriptFlags(
  usage,
  {
    dtest: join(import.meta.dirname, '../../../bin/dtest.js'),
    only: '',
    'max-operations': 500_000,
    runs: 3,
  },
  ['max-operations', 'runs'],
);

/** Many keys with few operations each are easy. One key is hard, the more so the more operations overlap. */
const histories: readonly HistoryOptions[] = [
  { kind: 'kv', operations: 40_000, clients: 10, keys: 600, crashed: 10, seed: 1 },
  { kind: 'kv', operations: 500_000, clients: 10, keys: 1000, values: 5, crashed: 100, seed: 2 },
  { kind: 'register', operations: 10_000, clients: 10, values: 5, seed: 3 },
  { kind: 'register', operations: 10_000, clients: 10, crashed: 20, seed: 4 },
  { kind: 'register', operations: 50_000, clients: 10, seed: 5 },
  { kind: 'register', operations: 1000, clients: 20, seed: 6 },
  { kind: 'register', operations: 1000, clients: 10, crashed: 5, mutation: 'stale-read', seed: 7 },
];

const maxAddressSpaceKb = 5_000_000;

await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-porcupine-'));
const cwd = directory.path;
const porcupine = join(cwd, 'porcupine');
await execa('go', ['build', '-o', porcupine, '.'], { cwd: import.meta.dirname });
print(`${describeMachine()}\n`);
const rows: string[][] = [];
for (const each of histories) {
  const options = { ...each, operations: Math.min(each.operations, flags['max-operations']) };
  const name = describeHistory(options);
  if (!name.includes(flags.only)) continue;
  process.stderr.write(`measuring ${name}\n`);
  rows.push([name, ...(await measureHistory(options))]);
}
const titles = ['history', 'dtest CPU', 'memory', 'Porcupine CPU', 'memory', 'CPU ratio'];
const columns = titles.map((title, index) => ({ title, right: index > 0 }));
print(textTable(columns, rows, Infinity));

function describeHistory(options: HistoryOptions): string {
  const { operations, keys = 1, clients, values, crashed, mutation } = options;
  return [
    `${count(operations)} operations on ${plural(keys, 'key')}`,
    plural(clients, 'client'),
    ...(values === undefined ? [] : [`${values} values`]),
    ...(crashed === undefined ? [] : [`${crashed} timeouts`]),
    ...(mutation === undefined ? [] : ['one stale read']),
  ].join(', ');
}

async function measureHistory(options: HistoryOptions): Promise<string[]> {
  const file = join(cwd, 'history.jsonl');
  await pipeline(joinLines(generateLines(options)), createWriteStream(file));
  const expected = options.mutation === undefined ? /^VALID\b/ : /^INVALID\b/;
  const dtest = { argv: [process.execPath, resolve(flags.dtest), 'check', file], cwd, expected };
  const limited = `ulimit -v ${maxAddressSpaceKb}; exec "$0" "$1" 2>&1`;
  let isOutOfMemory = false as boolean;
  const baseline: Command = {
    argv: ['sh', '-c', limited, porcupine, file],
    cwd,
    expected: {
      test: (output) => expected.test(output) || (isOutOfMemory = output.includes('out of memory')),
    },
  };
  const [own, other] = await measureInAlternation(dtest, baseline, flags.runs);
  const [time = '', memory = ''] = formatCost(other);
  if (isOutOfMemory) return [...formatCost(own), 'out of memory', memory, '–'];
  return [...formatCost(own), time, memory, (own.cpuSeconds / other.cpuSeconds).toFixed(2)];
}
