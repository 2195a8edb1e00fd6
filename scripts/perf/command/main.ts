// Measures `dtest check` as a whole process, in alternation with a baseline.
import { readdirSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import type { CheckedFile } from '../../../commands/check/check-source.ts';
import { textTable } from '../../../reports/text-table.ts';
import { describeMachine } from '../machine.ts';
import { readScriptFlags } from '../script-flags.ts';
import { layouts, writeHistory } from './large-history.ts';
import { type Command, type Cost, measureInAlternation } from './measure.ts';

const usage = `Usage: npm run bench:command -- [options]

  --dtest FILE        bin/dtest.js of a checkout or an installed package. Default: this checkout.
  --porcupine DIR     A checkout of Porcupine, for the histories in its test_data.
  --baseline FILE     Porcupine's test binary (go test -c). Needed with --porcupine.
  --operations N      Size of the generated histories; 0 skips them. Default: 1000000.
  --runs N            Measured runs of each command. Default: 5.

Needs GNU time.
`;

const flags = readScriptFlags(
  usage,
  {
    dtest: join(import.meta.dirname, '../../../bin/dtest.js'),
    porcupine: '',
    baseline: '',
    operations: 1_000_000,
    runs: 5,
  },
  ['runs'],
);
if ((flags.porcupine === '') !== (flags.baseline === '')) {
  throw new Error('expected both --porcupine and --baseline, or neither');
}

/** Porcupine's histories, the tests that check them, and what dtest must find. */
const porcupineSuites = [
  {
    name: '102 etcd logs',
    directory: 'test_data/jepsen',
    tests: '^TestEtcdJepsen',
    valid: 23,
    invalid: 79,
  },
  {
    name: '6 KV logs',
    directory: 'test_data/kv',
    tests: '^TestKv[0-9]',
    valid: 3,
    invalid: 3,
  },
];

const rows: string[][] = [];
process.stdout.write(`${describeMachine()}\n\n`);
if (flags.porcupine !== '') await measurePorcupineSuites();
if (flags.operations > 0) await measureLargeHistories();
const titles = ['work', 'dtest CPU', 'memory', 'baseline CPU', 'memory', 'CPU ratio'];
const columns = titles.map((title, index) => ({ title, right: index > 0 }));
process.stdout.write(`${textTable(columns, rows)}\n`);

async function measurePorcupineSuites(): Promise<void> {
  const cwd = resolve(flags.porcupine);
  for (const { name, directory, tests, valid, invalid } of porcupineSuites) {
    const files = readdirSync(join(cwd, directory)).map((file) => join(directory, file));
    const argv = createCheckArguments(files);
    const baseline = {
      argv: [resolve(flags.baseline), '-test.run', tests],
      cwd,
      expected: /^PASS$/,
    };
    const totals = new RegExp(`: ${valid} valid, ${invalid} invalid`);
    await addRow(name, { argv, cwd, expected: totals }, baseline);
    const hasTotals = (json: string): boolean => {
      const checked = (JSON.parse(json) as { readonly files: readonly CheckedFile[] }).files;
      const count = (wanted: string): number =>
        checked.filter(({ verdict }) => verdict.valid === wanted).length;
      return count('valid') === valid && count('invalid') === invalid;
    };
    await addRow(
      `${name}, --json`,
      { argv: [...argv, '--json'], cwd, expected: { test: hasTotals } },
      baseline,
    );
  }
}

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

function formatCost({ cpuSeconds, peakMb }: Cost): string[] {
  return [`${cpuSeconds.toFixed(2)} s`, `${Math.round(peakMb)} MB`];
}
