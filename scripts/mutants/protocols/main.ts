import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { mapConcurrent } from '../../../core/concurrent/for-each-concurrent.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import { openResultJournal } from '../../perf/journal.ts';
import { readScriptFlags } from '../../perf/script-flags.ts';
import { type Half, type Mutant, drawMutants, halves } from './draw.ts';
import { type Label, type TestedMutant, labelNames, renderMutationTable } from './table.ts';
import { type TrialResult, runTrial } from './trial.ts';

const usage = `Usage: npm run mutants:protocols -- [flags]

Mutation testing: changes one place in the protocol code at a time, and runs the default campaign until its first failure.
Prints each result and a table. Exits with code 1 if the unchanged code fails, which would make the results meaningless.
  --half NAME       tuning or held-out; default tuning. Never change the search because of a held-out mutant
  --count N         mutants to draw from that half; default 100
  --draw N          seed of the draw; default 1
  --only PATTERN    test only the drawn mutants whose id matches (raft/, snapshot)
  --seeds N         seeds for each mutant; default 100
  --first-seed N    default 1
  --hang N          CPU-seconds after which one run counts as hung; default 60
  --labels FILE     JSON object from the id of a survivor to equivalent, performance-only or missed
  --journal FILE    record results and resume from them; valid for one version of the code
  --workers N       threads; default one for each core
`;

const flags = readScriptFlags(
  usage,
  {
    half: 'tuning',
    count: 100,
    draw: 1,
    only: '',
    seeds: 100,
    'first-seed': 1,
    hang: 60,
    labels: '',
    journal: '',
    workers: availableParallelism(),
  },
  ['count', 'seeds', 'hang', 'workers'],
);
assertKnown([flags.half], halves, 'a half');

const journal = openResultJournal<TrialResult>(flags.journal);
const labels = readLabels(flags.labels);
const mutants = drawMutants(flags.draw, flags.half as Half, flags.count).filter(({ id }) =>
  new RegExp(flags.only).test(id),
);

const tested = await mapConcurrent<Mutant, TestedMutant>(mutants, flags.workers, async (mutant) => {
  const result = await runOrRecall(mutant.systems, mutant);
  printResult(`${mutant.id}, line ${mutant.line}`, result);
  return { mutant, result, label: labels.get(mutant.id) };
});
process.stdout.write(`\n${renderMutationTable(tested)}\n`);

const bySystems = Map.groupBy(tested, ({ mutant }) => mutant.systems.join());
await mapConcurrent([...bySystems], flags.workers, async ([names, own]) => {
  const control = await runOrRecall(names.split(','), null);
  printResult(`unchanged ${names}`, control);
  if (control.outcome !== 'survived') process.exitCode = 1;
  for (const { mutant, result } of own) {
    if (result.outcome !== 'survived' || result.fingerprint !== control.fingerprint) continue;
    process.stdout.write(`  changed no run: ${mutant.id}\n`);
  }
});

function readLabels(path: string): ReadonlyMap<string, Label> {
  if (path === '') return new Map();
  const given = JSON.parse(readFileSync(path, 'utf8')) as Record<string, Label>;
  assertKnown(Object.values(given), labelNames, 'a label');
  return new Map(Object.entries(given));
}

async function runOrRecall(
  systems: readonly string[],
  mutant: Mutant | null,
): Promise<TrialResult> {
  const { seeds, 'first-seed': firstSeed, hang } = flags;
  const task = [mutant?.id, systems, firstSeed, seeds];
  const earlier = journal.get(task);
  if (earlier !== undefined) return earlier;
  const result = await runTrial({ systems, mutant, firstSeed, seeds }, hang);
  journal.note(task, result);
  return result;
}

function printResult(name: string, result: TrialResult): void {
  const { outcome, runs, unknown, cpuSeconds, run, reason = '' } = result;
  const effort = `${runs} runs, ${unknown} unknown, ${cpuSeconds.toFixed(1)} s`;
  const failure = outcome === 'survived' ? '' : `\n  ${run}: ${reason.slice(0, 200)}`;
  process.stdout.write(`${outcome} (${effort}) ${name}${failure}\n`);
}
