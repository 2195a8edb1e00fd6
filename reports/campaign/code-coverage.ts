import type { CampaignSummary, CodeCoverageSummary } from './campaign-summary.ts';
import { count, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { renderNote, renderSection } from '../page/elements.ts';
import { type Column, renderHtmlTable } from '../table.ts';

export const coverProfileFile = 'cover.out';

const maxNamedFunctions = 5;
const maxRows = 300;
const allRan = 'every instrumented function ran; add packages with GOFLAGS=-coverpkg=…';

/** Says in one line how much of a Go program ran, and names the largest functions that did not. */
export function formatCodeCoverage(coverage: CodeCoverageSummary): string {
  const { functionsNotRun: missed } = coverage;
  const names = missed.slice(0, maxNamedFunctions).map(({ name }) => name);
  const more =
    missed.length > names.length ? ` and ${count(missed.length - names.length)} more` : '';
  const rest = names.length === 0 ? allRan : `never ran: ${names.join(', ')}${more}`;
  return `${formatShare(coverage)}; ${rest}`;
}

function formatShare({ system, statements, coveredStatements }: CodeCoverageSummary): string {
  const percent = Math.floor((100 * coveredStatements) / Math.max(1, statements));
  return `${percent} % of ${plural(statements, 'statement')} of ${system}`;
}

/** Renders the functions that never ran. Returns `null` if the campaign has no Go program. */
export function renderCodeSection({ codeCoverage = [] }: CampaignSummary): Markup | null {
  if (codeCoverage.length === 0) return null;
  return renderSection('code', 'Code coverage', [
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
