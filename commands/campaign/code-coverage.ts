// Turns the blocks that a campaign's Go programs have run into its summary and a cover profile.
import { join } from 'node:path';
import type { CodeFunction } from '../../core/simulation/code-coverage.ts';
import type { CampaignSummary, CodeCoverageSummary } from '../../core/run/campaign-summary.ts';
import { coverProfileFile } from '../../reports/campaign/code-coverage.ts';
import { readJson, tryWriteArtifacts } from '../../results/run-directory.ts';
import type { Planner } from './combinations.ts';
import type { Tally } from './tally.ts';

/** The results refer to blocks only by number. This file says where they are. */
const codeFile = 'code.json';

interface Program {
  readonly system: string;
  /** See `CoveredBlocks`. */
  readonly code: string;
  readonly functions: readonly CodeFunction[];
}

interface CoveredProgram extends Program {
  readonly blocks: ReadonlySet<number>;
}

/** Saves the functions of a new campaign's Go programs. */
export async function saveCode(path: string, planners: readonly Planner[]): Promise<void> {
  const programs = planners.flatMap(({ parts, code }) =>
    code ? { system: parts.system.name, code: code.code, functions: code.functions } : [],
  );
  await writePrograms(path, programs);
}

/** Gives a campaign the functions of those that it continues. */
export async function copyCode(path: string, sources: readonly string[]): Promise<void> {
  await writePrograms(path, (await Promise.all(sources.map(readPrograms))).flat());
}

async function writePrograms(path: string, programs: readonly Program[]): Promise<void> {
  const distinct = [...new Map(programs.map((each) => [each.code, each])).values()];
  // If this fails, the summary says that coverage is missing.
  if (distinct.length > 0)
    await tryWriteArtifacts({ path }, [{ path: codeFile, content: JSON.stringify(distinct) }]);
}

/** A missing or damaged file must not cost a campaign its verdict. The summary says what is left out. */
async function readPrograms(path: string): Promise<readonly Program[]> {
  const programs = await readJson(join(path, codeFile)).catch(() => undefined);
  return Array.isArray(programs) ? (programs as Program[]) : [];
}

/** Writes the cover profile, in the format of `go test -coverprofile`, and adds its totals to a summary. */
export async function addCodeCoverage(
  plain: CampaignSummary,
  { coveredBlocks, goals, lockOrders }: Tally,
): Promise<CampaignSummary> {
  const neverHeld = [...goals.keys()].filter((goal) => goals.get(goal) === false).sort();
  const summary = {
    ...plain,
    ...(neverHeld.length > 0 && { assertionsNeverHeld: neverHeld }),
    ...(lockOrders.size > 0 && { oppositeLockOrders: [...lockOrders].sort() }),
  };
  if (coveredBlocks.size === 0) return summary;
  const programs = (await readPrograms(summary.path)).flatMap((program) => {
    const blocks = coveredBlocks.get(program.code);
    return blocks === undefined ? [] : { ...program, blocks };
  });
  const content = `mode: set\n${programs.flatMap(formatBlocks).join('')}`;
  const errors = await tryWriteArtifacts(summary, [{ path: coverProfileFile, content }]);
  const problems = [...summary.problems, ...errors];
  if (programs.length < coveredBlocks.size)
    problems.push(
      `the code coverage leaves out runs of a build that ${codeFile} does not describe`,
    );
  return { ...summary, codeCoverage: programs.map(summarizeProgram), problems };
}

function summarizeProgram({ system, functions, blocks }: CoveredProgram): CodeCoverageSummary {
  let statements = 0;
  let coveredStatements = 0;
  const functionsNotRun = [];
  for (const { name, file, blocks: own, firstBlock } of functions) {
    const covered = own.filter((_, index) => blocks.has(firstBlock + index));
    const size = countStatements(own);
    statements += size;
    coveredStatements += countStatements(covered);
    if (covered.length === 0 && size > 0)
      functionsNotRun.push({ name, file, line: own[0]?.line ?? 0, statements: size });
  }
  functionsNotRun.sort((one, other) => other.statements - one.statements);
  return { system, statements, coveredStatements, functionsNotRun };
}

function countStatements(blocks: CodeFunction['blocks']): number {
  return blocks.reduce((sum, { statements }) => sum + statements, 0);
}

function formatBlocks({ functions, blocks }: CoveredProgram): string[] {
  return functions.flatMap(({ file, blocks: own, firstBlock }) =>
    own.map(({ line, column, endLine, endColumn, statements }, index) => {
      const count = Number(blocks.has(firstBlock + index));
      return `${file}:${line}.${column},${endLine}.${endColumn} ${statements} ${count}\n`;
    }),
  );
}
