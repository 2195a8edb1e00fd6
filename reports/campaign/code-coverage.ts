import type { CampaignSummary, CodeCoverageSummary } from '../../core/run/campaign-summary.ts';
import { count, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { renderNote, renderSection } from '../page/elements.ts';
import { type Column, renderHtmlTable } from '../table.ts';

export const coverProfileFile = 'cover.out';

const maxNamedFunctions = 5;
const maxNamedHints = 2;
const maxRows = 300;
const allRan = 'libraries are not measured unless GOFLAGS=-coverpkg=… names them';

/** Says in one line how much of a Go program ran, and names the largest functions that did not. */
export function formatCodeCoverage(coverage: CodeCoverageSummary): string {
  const { functionsNotRun: missed } = coverage;
  const names = missed.slice(0, maxNamedFunctions).map(({ name }) => name);
  const more =
    missed.length > names.length ? ` and ${count(missed.length - names.length)} more` : '';
  const rest = names.length === 0 ? allRan : `never ran: ${names.join(', ')}${more}`;
  return `${formatShare(coverage)}; ${rest}`;
}

interface Hints {
  readonly title: string;
  readonly items: readonly string[];
}

/** Lists what the runs have shown about a program's code without failing. */
function listHints({
  assertionsNeverHeld = [],
  oppositeLockOrders = [],
}: CampaignSummary): Hints[] {
  return [
    { title: 'Sometimes or Reachable assertions that never held', items: assertionsNeverHeld },
    { title: 'Locks taken in opposite orders, which may deadlock', items: oppositeLockOrders },
  ].filter(({ items }) => items.length > 0);
}

/** Returns one line for each kind of hint. */
export function formatHints(summary: CampaignSummary): string[] {
  return listHints(summary).map(({ title, items }) => {
    const left = items.length - maxNamedHints;
    return `${title}: ${items.slice(0, maxNamedHints).join('; ')}${left > 0 ? `; and ${count(left)} more` : ''}`;
  });
}

function renderHints({ title, items }: Hints): Markup {
  const columns: Column<string>[] = [{ title, cell: (item) => item }];
  return renderHtmlTable({ columns, rows: items });
}

/** If nothing is left, the program is most likely a thin wrapper, and "100 %" would be read as that of its library. */
function formatShare({ system, statements, coveredStatements }: CodeCoverageSummary): string {
  if (coveredStatements === statements)
    return `only ${plural(statements, 'statement')} of ${system} measured, and none missed`;
  const percent = Math.floor((100 * coveredStatements) / Math.max(1, statements));
  return `${percent} % of ${plural(statements, 'statement')} of ${system}`;
}

/** Renders the functions that never ran. Returns `null` if nothing is known about the code. */
export function renderCodeSection(summary: CampaignSummary): Markup | null {
  const { codeCoverage = [] } = summary;
  const hints = listHints(summary).map(renderHints);
  if (codeCoverage.length + hints.length === 0) return null;
  return renderSection('code', 'Code coverage', [
    hints,
    codeCoverage.length > 0 &&
      markup`<p class="faint">A campaign says nothing about code that never ran. To see it line by line, give <a href="${coverProfileFile}">${coverProfileFile}</a> to <code>go tool cover -html</code>.</p>`,
    codeCoverage.map(renderProgram),
  ]);
}

function renderProgram(coverage: CodeCoverageSummary): Markup {
  const { functionsNotRun: missed } = coverage;
  const columns: Column<(typeof missed)[number]>[] = [
    { title: 'function that never ran', cell: ({ name }) => name },
    { title: 'location', cell: ({ file, line }) => `${file}:${line}` },
    { title: 'statements', cell: ({ statements }) => count(statements), kind: 'number' },
  ];
  const left = missed.length - maxRows;
  return markup`<h3>${formatShare(coverage)}</h3>
${missed.length === 0 ? renderNote(allRan) : renderHtmlTable({ columns, rows: missed.slice(0, maxRows) })}
${left > 0 && renderNote(`and ${plural(left, 'smaller function')}, in summary.json`)}`;
}
