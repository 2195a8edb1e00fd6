import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { tuneForSimulation } from '../../commands/shared/v8-flags.ts';
import { readScriptFlags } from '../perf/script-flags.ts';
import { drawCase, formatCase } from './case.ts';
import { explainCase } from './explain.ts';
import { findKnownMistake, knownMistakes } from './known-mistakes.ts';
import { examineCase } from './properties.ts';
import { type Rated, formatTable } from './table.ts';

const usage = `Usage: npm run subjects -- [flags]

Lets dtest test generated systems whose truth is known, and prints a table of its verdicts.
Exits with code 1 if a wrong verdict is not on the list of known ones.
  --count N        number of subjects; default 10000
  --from N         first seed; default 1
  --journal FILE   record results and resume from them; valid for one version of the code
  --explain SEED   repeat only that case, and show what dtest said, what happened, and which traits matter
`;

const flags = readScriptFlags(usage, { count: 10_000, from: 1, journal: '', explain: 0 }, [
  'count',
  'from',
  'explain',
]);
const progressInterval = 100;

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function readJournal(path: string | undefined): Map<number, Rated> {
  const lines =
    path !== undefined && existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  const results = lines.filter(Boolean).map((line) => JSON.parse(line) as Rated);
  return new Map(results.map((each) => [each.case.seed, each]));
}

async function examineSeeds(): Promise<Rated[]> {
  const journal = flags.journal === '' ? undefined : resolve(flags.journal);
  const earlier = readJournal(journal);
  const all: Rated[] = [];
  for (let seed = flags.from; seed < flags.from + flags.count; seed++) {
    let rated = earlier.get(seed);
    if (rated === undefined) {
      const { trial: _, ...rest } = await examineCase(await drawCase(seed));
      rated = rest;
      if (journal !== undefined) appendFileSync(journal, `${JSON.stringify(rated)}\n`);
    }
    all.push(rated);
    if (all.length % progressInterval === 0)
      process.stderr.write(
        `${all.length} of ${flags.count} subjects, in ${Math.round(process.uptime())} s\n`,
      );
  }
  return all;
}

/** Prints how often each known mistake occurred, and every other one. Returns whether all were known. */
function printMistakes(all: readonly Rated[]): boolean {
  const mistakes = all.flatMap((each) =>
    each.mistakes.map((mistake) => ({ given: each.case, mistake })),
  );
  const byEntry = Map.groupBy(mistakes, ({ given, mistake }) => findKnownMistake(given, mistake));
  print('\nKnown wrong verdicts, with the number of their subjects:');
  for (const entry of knownMistakes) {
    const seeds = [...new Set(byEntry.get(entry)?.map(({ given }) => given.seed))];
    const example = seeds.length === 0 ? '' : `, as in seed ${seeds[0]}`;
    print(`${String(seeds.length).padStart(5)}  ${entry.summary}${example}`);
  }
  const unlisted = byEntry.get(undefined) ?? [];
  if (unlisted.length > 0) print('\nOther wrong verdicts, which --explain SEED shows:');
  for (const { given, mistake } of unlisted)
    print(`${formatCase(given)}: ${mistake.kind}: ${mistake.detail}`);
  return unlisted.length === 0;
}

tuneForSimulation();
if (flags.explain > 0) {
  print(await explainCase(await drawCase(flags.explain)));
} else {
  const all = await examineSeeds();
  print(formatTable(all));
  process.exitCode = printMistakes(all) ? 0 : 1;
}
