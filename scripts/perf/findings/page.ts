import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { formatPage } from '../../docs/format-page.ts';
import { code, formatList, formatTable, joinPage } from '../../docs/markdown.ts';
import { absentFindings } from '../../../systems/databases/findings/absent.ts';
import type { DatabaseFinding } from '../../../systems/databases/findings/finding.ts';
import { databaseFindings } from '../../../systems/databases/findings/index.ts';
import { median } from '../statistics.ts';
import type { Measurements, Tally } from './measured.ts';
import { knownToFail, soaks } from './soaks.ts';
import { unshownFindings } from './unshown.ts';

const source = 'scripts/perf/findings/measured.json';

/** Rewrites the pages that show the counts. */
export async function writePages(measured: Measurements): Promise<void> {
  for (const [path, text] of Object.entries(formatFindingsPages(measured)))
    await writeFile(resolve(import.meta.dirname, '../../..', path), await formatPage(text));
}

/** Returns the page of the manual and the one for contributors, by their paths in the repository. */
export function formatFindingsPages(measured: Measurements): Record<string, string> {
  return {
    'docs/reference/findings.md': formatManualPage(measured),
    'scripts/perf/findings/results.md': formatOtherTrials(measured),
  };
}

function formatManualPage(measured: Measurements): string {
  const byProduct = Map.groupBy(databaseFindings, ({ product }) => product);
  return joinPage('Database findings', source, [
    'Each entry is a known anomaly of a database, with a link to its description and a command that reproduces it. Every counted run had a new cluster and a new seed. A _mitigation_ replaces the last arguments of the command. `dtest list findings` has the same entries.',
    ...[...byProduct].flatMap(([product, findings]) => [
      `## ${product}`,
      formatList(findings.map((finding) => formatFinding(finding, measured))),
    ]),
    '## Safe settings under faults',
    'These runs should be valid. An invalid one shows a bug of that version of the database.',
    formatList(
      Object.values(soaks).map(
        (run) => `${code(`dtest run ${run}`)}. Valid: ${countOf('valid', measured[run])}.`,
      ),
    ),
  ]);
}

function formatFinding(finding: DatabaseFinding, measured: Measurements): string {
  const { summary, source: link, run, trigger, cure } = finding;
  const command = `${run} ${trigger}`;
  const mitigation =
    cure === undefined
      ? 'No mitigation is known.'
      : `Valid with the mitigation ${code(cure)}: ${countOf('valid', measured[`${run} ${cure}`])}.`;
  const shown = `Invalid: ${countOf('invalid', measured[command])}.`;
  return `[${summary}](${link}) ${code(`dtest run ${command}`)}. ${shown} ${mitigation}`;
}

function formatOtherTrials(measured: Measurements): string {
  const absent = absentFindings.map(({ product, summary, source: link, run }) => [
    product,
    `[${summary}](${link})`,
    ...countedCells('valid', run, measured),
  ]);
  const unshown = unshownFindings.map(({ product, summary, source: link, run, why }) => [
    product,
    link === undefined ? summary : `[${summary}](${link})`,
    why,
    ...(run === undefined ? ['no command', '', ''] : countedCells('invalid', run, measured)),
  ]);
  return joinPage('Other trials of databases', source, [
    '[Database findings](../../../docs/reference/findings.md) has the anomalies that reproduce. _Time_ is the median time from the start of the cluster to the verdict.',
    '## Anomalies that must not occur',
    'These versions have fixed the anomaly or guarantee its absence. An invalid run would be a bug in dtest or a new finding.',
    formatTable(['product', 'finding', 'valid', 'time', 'command'], absent),
    '## Failures with safe settings',
    formatList(Object.entries(knownToFail).map(([name, link]) => `[${name}](${link})`)),
    '## Findings that do not reproduce reliably',
    'These are known too, unless a row says otherwise. The runs used real processes.',
    formatTable(['product', 'finding', 'why', 'invalid', 'time', 'command'], unshown),
  ]);
}

function countedCells(
  verdict: 'valid' | 'invalid',
  commandLine: string,
  measured: Measurements,
): string[] {
  const { seconds = [] } = measured[commandLine] ?? {};
  const takes = seconds.length === 0 ? '–' : `${Math.round(median(seconds))} s`;
  return [countOf(verdict, measured[commandLine]), takes, `\`dtest run ${commandLine}\``];
}

function countOf(verdict: 'valid' | 'invalid', tally: Tally | undefined): string {
  if (tally === undefined) return 'not measured';
  const { runs, valid, invalid } = tally;
  const unknown = runs - valid - invalid;
  return [
    `${tally[verdict]} of ${runs}`,
    ...(verdict === 'valid' && invalid > 0 ? [`**${invalid} invalid**`] : []),
    ...(unknown > 0 ? [`${unknown} unknown`] : []),
  ].join(', ');
}
