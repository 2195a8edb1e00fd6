import { mkdirSync, mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { table } from '../../../reports/markup/markdown-text.ts';
import { openResultJournal } from '../../perf/journal.ts';
import { readScriptFlags } from '../../perf/script-flags.ts';
import { findSuite, listGateFiles } from '../../repository/tiers.ts';
import { hashWorkingTree, listWorkingFiles } from '../../repository/working-tree.ts';
import { copyCheckout } from './copy.ts';
import { type Mutant, describeChange, drawMutants, judgeDirectories, listMutants } from './draw.ts';
import { type TrialResult, runTrial } from './trial.ts';
import { probeTests } from './triggers.ts';

const usage = `Usage: npm run mutants -- [flags]

Mutation testing of dtest's verdicts: changes one place of the code that judges at a time, in a copy of the checkout,
and runs the tests of the gate that trigger the change until one fails. Prints each result and a table.
  --count N         mutants to draw; default 40
  --draw N          seed of the draw; default 1
  --only PATTERN    test only the drawn mutants whose id or file matches
  --tests PATTERN   use only the test files that match; default: the gate's suites unit, compute and long
  --budget N        seconds of tests for each mutant; default 30
  --directory DIR   keeps the copy and the results, and resumes from them; default: a new temporary directory
`;

const flags = readScriptFlags(
  usage,
  { count: 40, draw: 1, only: '', tests: '', budget: 30, directory: '' },
  ['budget'],
);

const root = join(import.meta.dirname, '../../..');
const directory = flags.directory || mkdtempSync(join(tmpdir(), 'dtest-mutants-'));
mkdirSync(directory, { recursive: true });
// Vitest reports real paths.
const copy = join(realpathSync(directory), 'checkout-copy');
print(`To resume, add --directory ${directory}`);

const version = hashWorkingTree(root);
const mutants = listMutants(root);
copyCheckout(root, copy);
const tests = await probeTests(copy, listTestFiles(), mutants, join(directory, 'triggers.jsonl'));
const journal = openResultJournal<TrialResult>(join(directory, 'results.jsonl'));

const results = new Map<Mutant, TrialResult>();
const only = new RegExp(flags.only, 'u');
for (const mutant of drawMutants(mutants, flags.draw, flags.count)) {
  if (!only.test(mutant.id) && !only.test(mutant.file)) continue;
  const result = await runOrRecall(mutant);
  results.set(mutant, result);
  print(`${result.outcome} ${mutant.id} ${mutant.file}:${mutant.line}`);
  print(`  ${describeChange(mutant)}\n  ${result.reason}`);
}
print(`\n${renderTable()}`);

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** The suites `docker` and `package` are left out, because they would install each mutant. */
function listTestFiles(): string[] {
  const plain = listWorkingFiles(root).filter(
    (file) => file.endsWith('.test.ts') && findSuite(file) === undefined,
  );
  const pattern = new RegExp(flags.tests, 'u');
  return [...plain, ...listGateFiles('compute'), ...listGateFiles('long')].filter((file) =>
    pattern.test(file),
  );
}

async function runOrRecall(mutant: Mutant): Promise<TrialResult> {
  const task = [version, mutant.id, flags.tests, flags.budget];
  const earlier = journal.get(task);
  if (earlier !== undefined) return earlier;
  const result = await runTrial(copy, mutant, tests, 1000 * flags.budget);
  journal.note(task, result);
  return result;
}

/** Counts by directory all mutants and those that some test triggers, and then the drawn ones. */
function renderTable(): string {
  const triggered = new Set(tests.flatMap(({ triggers }) => triggers));
  const rows = [...judgeDirectories, ''].map((prefix) => {
    const own = mutants.filter(({ file }) => file.startsWith(prefix));
    const drawn = own.flatMap((mutant) => results.get(mutant) ?? []);
    const counts = [
      own.length,
      own.filter(({ id }) => triggered.has(id)).length,
      drawn.length,
      drawn.filter(({ outcome }) => outcome === 'detected').length,
    ];
    return [prefix || 'all', ...counts.map(String)];
  });
  return table(['Directory', 'Mutants', 'Triggered', 'Drawn', 'Detected'], rows);
}
