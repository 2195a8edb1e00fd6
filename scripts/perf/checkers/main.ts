import { textTable } from '../../../reports/text-table.ts';
import type { HistoryOptions } from '../histories/history-options.ts';
import { describeMachine } from '../machine.ts';
import { readScriptFlags } from '../script-flags.ts';
import { median } from '../statistics.ts';
import { cases, describeCase, hardCases } from './cases.ts';
import { type Measurement, measureCheck } from './measure.ts';

const usage = `Usage: npm run bench:checkers -- [flags]

Measures the CPU time and the memory of the checkers on generated histories, each in a new process.
  --set NAME    ordinary (default), or hard: registers with few values and many timeouts
  --only TEXT   only the histories whose description contains TEXT, such as queue
  --runs N      runs for each history, of which the median is shown; default 3
`;

const flags = readScriptFlags(usage, { set: 'ordinary', only: '', runs: 3 }, ['runs']);

const columns = [
  { title: 'history' },
  { title: 'CPU', right: true },
  { title: 'memory', right: true },
  { title: 'evidence', right: true },
  { title: 'decided by' },
];

if (flags.set !== 'ordinary' && flags.set !== 'hard')
  throw new Error(`expected --set to be ordinary or hard, got "${flags.set}"`);
const available = flags.set === 'hard' ? hardCases : cases;
const selected = available.filter((options) => describeCase(options).includes(flags.only));
if (selected.length === 0) {
  const known = available.map(describeCase).join('\n');
  throw new Error(
    `expected --only to match one of these histories, got "${flags.only}":\n${known}`,
  );
}

const machine = describeMachine();
const rows: string[][] = [];
for (const options of selected) {
  process.stderr.write(`[${rows.length + 1}/${selected.length}] ${describeCase(options)}\n`);
  rows.push(await measureRow(options));
}
process.stdout.write(`${machine}\n\n${textTable(columns, rows, Infinity)}\n`);

async function measureRow(options: HistoryOptions): Promise<string[]> {
  const runs: Measurement[] = [];
  while (runs.length < flags.runs) runs.push(await measureCheck(options));
  const evidenceMs = median(runs.map((run) => run.evidenceMs));
  return [
    describeCase(options),
    formatDuration(median(runs.map((run) => run.cpuMs))),
    `${Math.round(median(runs.map((run) => run.peakMb)))} MB`,
    options.mutation === undefined ? '–' : formatDuration(evidenceMs),
    runs[0]?.algorithms ?? '–',
  ];
}

function formatDuration(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}
