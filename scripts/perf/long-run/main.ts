// Measures the memory of a long run with one stale read near its end, and of `report` and `check` on that run.
// The arguments are numbers of operations. Exits with 1 if a command exceeds the limit or misses the stale read.
import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';

const maxMemoryMb = 600;
const dtest = join(import.meta.dirname, '../../../bin/dtest.js');
const system = join(import.meta.dirname, 'registers.system.ts');
const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1e6, 1e7];

/** Prints a row for one command. GNU time reports the peak of its largest process. */
async function measure(operations: number, cwd: string, command: readonly string[]): Promise<void> {
  const { stdout, stderr } = await execa(
    'time',
    ['--format', '%e %U %S %M', process.execPath, dtest, ...command],
    { cwd, reject: false, env: { STALE_AFTER: String(0.99 * operations), NO_COLOR: '1' } },
  );
  const [wallS = NaN, userS = NaN, systemS = NaN, peakKb = NaN] =
    stderr.split('\n').at(-1)?.split(' ').map(Number) ?? [];
  const memoryMb = (peakKb * 1024) / 1e6;
  const isFound = /INVALID[^]*stale read/.test(stdout);
  const hasReport = existsSync(join(cwd, 'store/latest/report.html'));
  const cells = [
    operations.toLocaleString('en'),
    command[0],
    `${wallS.toFixed(0)} s`,
    `${(userS + systemS).toFixed(0)} s`,
    `${memoryMb.toFixed(0)} MB`,
  ];
  process.stdout.write(`| ${cells.join(' | ')} |\n`);
  if (command[0] === 'run' || !isFound) process.stderr.write(`${stdout}\n${stderr}\n`);
  if (!isFound || !hasReport || !(memoryMb <= maxMemoryMb)) process.exitCode = 1;
}

process.stdout.write('| Operations | Command | Time | CPU | Memory |\n|--:|---|--:|--:|--:|\n');
for (const operations of sizes) {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-'));
  const limits = ['--time', '8h', '--ops', String(operations)];
  const run = ['run', 'register', system, '--world', 'local', '--nemesis', 'none', ...limits];
  for (const command of [run, ['report', 'store/latest'], ['check', 'store/latest']])
    await measure(operations, directory.path, command);
}
