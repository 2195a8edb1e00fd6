import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { readScriptFlags } from '../perf/script-flags.ts';
import {
  type BugSearch,
  type SearchLimits,
  type SearchResult,
  listBlackBoxSearches,
  listControlSearches,
  listSearches,
  withDefaultArguments,
} from './search.ts';
import { runSearches } from './run-searches.ts';
import { renderBugsPage } from './table.ts';
import { openResultJournal } from '../perf/journal.ts';

const usage = `Usage: npm run bugs -- [flags]

Searches for every planted bug with its own arguments and with a default campaign, runs the arguments without the bug,
and writes scripts/bugs/results.md. Exits with code 1 if a bug's own arguments miss it, or if a correct system fails.
  --only PATTERN    search only for matching bugs (raft, wal-) and write no page
  --seeds N         seeds for each bug; default 1000
  --seconds N       CPU-seconds for each bug; default 60
  --sample N        total seeds to run after a detection, to measure the detection rate; default 1
  --correct N       seeds without a bug; default 100
  --dark N          CPU-seconds without invariants, for bugs that an invariant detects; default 60
  --journal FILE    record results and resume from them; valid for one version of the code
  --workers N       threads; default one for each core
`;

const { only, workers, ...flags } = readScriptFlags(usage, {
  only: '',
  journal: '',
  seeds: 1000,
  seconds: 60,
  sample: 1,
  correct: 100,
  dark: 60,
  workers: availableParallelism(),
});

const journal = openResultJournal<SearchResult>(flags.journal);
const runAll = (
  some: readonly BugSearch[],
  limits: SearchLimits,
): Promise<readonly SearchResult[]> =>
  runSearches(some, {
    limits,
    workers,
    earlier: (search) => journal.get(search),
    onResult(result) {
      if (result.seeds === (journal.get(result.search)?.seeds ?? 0)) return;
      journal.note(result.search, result);
      printResult(result);
    },
  });

const { seeds, seconds, sample } = flags;
const searches = listSearches(new RegExp(only));
const limits: SearchLimits = { seeds, seconds, sample };
const targeted = await runAll(searches, limits);
const blackBoxLimits: SearchLimits = { seeds, seconds: flags.dark, sample: 1 };
const blackBox = await runAll(listBlackBoxSearches(targeted), blackBoxLimits);
const byDefault = await runAll(searches.map(withDefaultArguments), { ...limits, sample: 1 });
const correct: SearchLimits = { seeds: flags.correct, seconds: Infinity, sample: flags.correct };
const controls = await runAll(listControlSearches(searches), correct);
if (only === '') {
  const page = renderBugsPage({ targeted, byDefault, blackBox, controls }, limits, blackBoxLimits);
  await writeFile('scripts/bugs/results.md', page);
}
const isRight = targeted.every(({ first }) => first !== null) && controls.every(isClean);
process.exitCode = isRight ? 0 : 1;

function isClean({ invalid, broken }: SearchResult): boolean {
  return invalid + broken === 0;
}

function printResult(result: SearchResult): void {
  const { search, seeds, invalid, unknown, broken, breakdown, seconds, first } = result;
  const isBlackBox = search.isBlackBox === true;
  const isAsWanted = search.bug === null ? isClean(result) : isBlackBox || first !== null;
  const about = `${String(invalid)} invalid and ${String(unknown)} unknown of ${String(seeds)} seeds in ${seconds.toFixed(1)} s`;
  const why = first === null ? '' : `; seed ${String(first.seed)}: ${first.reason.slice(0, 200)}`;
  const errors = breakdown === null ? '' : `; ${String(broken)} broke down, ${breakdown}`;
  const mode = `${isBlackBox ? ', without invariants' : ''}${search.words.includes('--swarm') ? ', by default' : ''}`;
  const what = `${search.bug ?? `nothing: ${search.words.join(' ')}`}${mode}`;
  process.stdout.write(
    `${isAsWanted ? '✓' : '✗'} ${search.system} ${what}: ${about}${why}${errors}\n`,
  );
}
