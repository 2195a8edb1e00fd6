import type { Run } from '../../core/run/run.ts';
import { type Document, formatBrief, keep, weights } from '../../reports/document/blocks.ts';
import { type NextStep, createListRow } from '../../reports/document/rows.ts';
import { createRunDocument } from '../../reports/run-document.ts';
import { renderRunJunit } from '../../reports/junit.ts';
import { createNodeNamer, withNodeNames } from '../../reports/node-names.ts';
import { runNotices } from '../shared/ci/notices.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { runJson } from './run-json.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { formatMarkdown } from '../../reports/document/markdown.ts';
import { revokeRunPass } from '../../commands/shared/runs/saved-run.ts';

interface RunOutput {
  readonly verbose: boolean;
  /** What the command has to add, such as a file that it could not write. */
  readonly notes: readonly string[];
  readonly next?: NextStep | undefined;
  /** See `RunDocumentOptions`. */
  readonly hasReports?: boolean;
}

/** Creates the outcome of a run. */
export function createRunOutcome(run: Run, { verbose, notes, ...options }: RunOutput): TestOutcome {
  const named = withNodeNames(run);
  const createDocument = (): Document => {
    const additions = [createListRow('note', notes, weights.caveat), keep(formatKeptCluster(run))];
    return createRunDocument(run, { additions, ...options });
  };
  return {
    exitCode: named.results.exitCode,
    reason: named.results.reason,
    get text() {
      return verbose ? formatVerbose(createDocument()) : formatBrief(createDocument());
    },
    json: runJson(run),
    renderJunit: (outcome) => renderRunJunit(named, outcome),
    renderMarkdown: (outcome) => formatMarkdown(createDocument(), outcome),
    revokePass: (outcome) => revokeRunPass(run, outcome),
    listNotices: () => runNotices(named),
  };
}

/** Lists the addresses of a cluster that was kept running. */
function formatKeptCluster({ plan, facts }: Run): string[] {
  const kept = (facts.kept ?? {}) as Readonly<Record<string, Readonly<Record<string, string>>>>;
  const lines = Object.entries(kept).map(([node, addresses]) =>
    [createNodeNamer(plan)(node), ...Object.entries(addresses).map((each) => each.join(' '))].join(
      '  ',
    ),
  );
  if (lines.length === 0) return [];
  return [...lines, 'until dtest clean'].map(
    (line, at) => `${at === 0 ? 'kept       ' : '           '}${line}`,
  );
}
