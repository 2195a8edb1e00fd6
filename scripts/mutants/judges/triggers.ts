// Finds the tests that trigger each mutant, in one run of an instrumented copy. No other test can detect it.
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { openResultJournal } from '../../perf/journal.ts';
import { findSuite } from '../../repository/tiers.ts';
import { changeFile, runTests } from './copy.ts';
import type { Mutant } from './draw.ts';
import { addProbes } from './instrument.ts';
import { triggerLog, wholeFile } from './probe.ts';

/** A test that passes on the unchanged code. */
export interface ProbedTest {
  readonly file: string;
  readonly title: string;
  readonly durationMs: number;
  /** The ids of the mutants that it triggers. */
  readonly triggers: readonly string[];
}

const setUpCode = `import watchTests from '../../scripts/mutants/judges/watch-tests.ts';
watchTests();`;

/** Returns the passing tests of some files. It runs only those files whose text the journal does not know. */
export async function probeTests(
  copy: string,
  files: readonly string[],
  mutants: readonly Mutant[],
  journalPath: string,
): Promise<ProbedTest[]> {
  const journal = openResultJournal<ProbedTest[]>(journalPath);
  const toKey = (file: string): string[] => [file, hash('sha256', readFileSync(join(copy, file)))];
  const missing = files.filter((file) => journal.get(toKey(file)) === undefined);
  using _ = instrumentCopy(copy, mutants);
  for (const own of Map.groupBy(missing, findSuite).values()) {
    process.stdout.write(`probing ${own.length} test files\n`);
    for (const [file, tests] of await probeSuite(copy, own)) journal.note(toKey(file), tests);
  }
  return files.flatMap((file) => journal.get(toKey(file)) ?? []);
}

function instrumentCopy(copy: string, mutants: readonly Mutant[]): Disposable {
  const probeUrl = pathToFileURL(join(copy, 'scripts/mutants/judges/probe.ts')).href;
  const changes = new DisposableStack();
  for (const [file, own] of Map.groupBy(mutants, (mutant) => mutant.file)) {
    changes.use(changeFile(join(copy, file), (source) => addProbes(source, own, probeUrl)));
  }
  changes.use(changeFile(join(copy, 'core/testing/set-up.ts'), (source) => source + setUpCode));
  return changes;
}

async function probeSuite(
  copy: string,
  files: readonly string[],
): Promise<Map<string, ProbedTest[]>> {
  writeFileSync(join(copy, triggerLog), '');
  const { tests } = await runTests(copy, { files });
  if (tests.length === 0)
    throw new Error(`expected Vitest to run tests in ${copy}, but it ran none`);
  const triggered = readTriggerLog(copy);
  const listTriggers = (file: string, title: string): string[] => [
    ...(triggered.get(`${file}\n${title}`) ?? []),
  ];
  const byFile = new Map<string, ProbedTest[]>();
  for (const { file, title, state, durationMs } of tests) {
    const own = byFile.getOrInsert(file, []);
    if (state === 'failed') process.stdout.write(`fails with probes: ${file}: ${title}\n`);
    if (state !== 'passed') continue;
    const triggers = new Set([...listTriggers(file, title), ...listTriggers(file, wholeFile)]);
    own.push({ file, title, durationMs, triggers: [...triggers] });
  }
  return byFile;
}

/** Returns the ids of the triggered mutants, by a test's file and title on two lines. */
function readTriggerLog(copy: string): Map<string, Set<string>> {
  const triggered = new Map<string, Set<string>>();
  for (const line of readFileSync(join(copy, triggerLog), 'utf8').split('\n').slice(0, -1)) {
    const [key = '', id = ''] = line.split('\t');
    const [path, title] = JSON.parse(key) as [string, string];
    triggered.getOrInsert(`${relative(copy, path)}\n${title}`, new Set()).add(id);
  }
  return triggered;
}
