// Measures `dtest check` as a whole process on each layout of a history, in alternation with a bare parser.
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { textTable } from '../../../reports/text-table.ts';
import { describeMachine } from '../machine.ts';
import { readScriptFlags } from '../script-flags.ts';
import { layouts, writeHistory } from './large-history.ts';
import { type Command, formatCost, measureInAlternation } from './measure.ts';

const usage = `Usage: npm run bench:command -- [options]

  --dtest FILE        bin/dtest.js of a checkout or an installed package. Default: this checkout.
  --operations N      Size of the generated histories. Default: 1000000.
  --runs N            Measured runs of each command. Default: 5.

Needs GNU time.
`;

const flags = readScriptFlags(
  usage,
  {
    dtest: join(import.meta.dirname, '../../../bin/dtest.js'),
    operations: 1_000_000,
    runs: 5,
  },
  ['operations', 'runs'],
);

const rows: string[][] = [];
process.stdout.write(`${describeMachine()}\n\n`);
await measureLargeHistories();
const titles = ['work', 'dtest CPU', 'memory', 'baseline CPU', 'memory', 'CPU ratio'];
const columns = titles.map((title, index) => ({ title, right: index > 0 }));
process.stdout.write(`${textTable(columns, rows)}\n`);

async function measureLargeHistories(): Promise<void> {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-'));
  const cwd = directory.path;
  const parseLines = join(import.meta.dirname, 'parse-lines.ts');
  for (const layout of layouts) {
    const file = join(cwd, 'history.jsonl');
    const bytes = await writeHistory(file, layout, flags.operations);
    const builtIn = { argv: createCheckArguments([file]), cwd, expected: /^VALID / };
    await addRow(`${layout}, ${Math.round(bytes / 1e6)} MB`, builtIn, {
      argv: [process.execPath, parseLines, file],
      cwd,
      expected: /^\d+ lines$/,
    });
    if (layout !== 'whole operations') continue;
    const mapping = join(cwd, 'mapping.ts');
    await execa(process.execPath, [
      ...builtIn.argv.slice(1),
      '--write-mapping',
      '--output',
      mapping,
    ]);
    const argv = [...builtIn.argv, '--mapping', mapping];
    await addRow(`${layout}, mapping function`, { ...builtIn, argv }, builtIn);
  }
}

function createCheckArguments(files: readonly string[]): string[] {
  return [process.execPath, resolve(flags.dtest), 'check', ...files];
}

async function addRow(name: string, dtest: Command, baseline: Command): Promise<void> {
  process.stderr.write(`measuring ${name}\n`);
  const [own, other] = await measureInAlternation(dtest, baseline, flags.runs);
  const ratio = (own.cpuSeconds / other.cpuSeconds).toFixed(2);
  rows.push([name, ...formatCost(own), ...formatCost(other), ratio]);
}
