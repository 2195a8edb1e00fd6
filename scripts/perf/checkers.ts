import { corpus as defaultCorpus } from '../../checkers/testing/corpus.ts';
import { messageOf } from '../../core/message-of.ts';
import { type Arguments, parseArguments, usage } from './arguments.ts';
import { listHistories } from './goals/directory.ts';
import { goalRows } from './goals/goals.ts';
import { porcupineTestData, readManifest } from './goals/published.ts';
import { fileRows } from './goals/published-rows.ts';
import type { Row } from './goals/row.ts';
import { createHistoryFiles } from './histories/history-files.ts';
import { describeMachine, thisMachine } from './machine.ts';
import { type RowResult, type Setup, runRow } from './run-row.ts';
import { formatProgressLine, formatTable, summarizeGoals } from './table.ts';

/**
 * The entry point of `npm run bench:checkers`. Progress goes to standard error, and the table to
 * standard output.
 */
async function main(args: readonly string[]): Promise<void> {
  const given = parseArguments(args);
  if (given === null) {
    process.stdout.write(usage);
    return;
  }
  const machine = thisMachine();
  const results = await measureAll(rowsFor(given), {
    files: createHistoryFiles(given.histories),
    limits: { threads: given.threads, maxSteps: given.maxSteps },
    other: given.other,
    runs: given.runs,
    timeoutMs: given.timeoutMs,
    onFiles: (done, files) => void process.stderr.write(`  ${done} of ${files} files\n`),
  });
  const goals = given.what.kind === 'goals' ? `\n\n${summarizeGoals(results)}` : '';
  process.stdout.write(
    given.json
      ? `${JSON.stringify({ schema: 1, machine, results })}\n`
      : `${describeMachine(machine)}\n\n${formatTable(results)}${goals}\n`,
  );
}

function rowsFor({ what, porcupine, corpusFolder }: Arguments): readonly Row[] {
  const corpus = corpusFolder ?? defaultCorpus;
  switch (what.kind) {
    case 'folder':
      return fileRows(listHistories(what.folder), null);
    case 'corpus':
      return fileRows(listHistories(corpus), { cpuMs: 5_000 });
    case 'goals': {
      const published = readManifest(corpus);
      const logs = porcupine === null ? published : porcupineTestData(porcupine);
      const { goals } = what;
      return goalRows(logs, published).filter(
        ({ goal }) => goals === null || (goal !== null && goals.includes(goal)),
      );
    }
  }
}

async function measureAll(rows: readonly Row[], setup: Setup): Promise<readonly RowResult[]> {
  const results: RowResult[] = [];
  for (const row of rows) {
    const result = await runRow(row, setup);
    results.push(result);
    process.stderr.write(`[${results.length}/${rows.length}] ${formatProgressLine(result)}\n`);
  }
  return results;
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exitCode = 254;
}
