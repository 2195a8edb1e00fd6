import type { Run } from '../../core/run/run.ts';
import { renderRunJunit } from '../../reports/junit.ts';
import { markdownText } from '../../reports/markdown.ts';
import { createNodeNamer, withNodeNames } from '../../reports/node-names.ts';
import { formatSummary } from '../../reports/summary.ts';
import { explainTerms } from '../../reports/terms.ts';
import { runNotices } from '../shared/ci/notices.ts';
import { wantsColor } from '../shared/color.ts';
import type { TestOutcome } from '../shared/outcome.ts';
import { runJson } from './run-json.ts';

/** Creates the outcome of a run. The notes are printed after its summary. */
export function createRunOutcome(
  run: Run,
  { verbose, notes }: { readonly verbose: boolean; readonly notes: readonly string[] },
): TestOutcome {
  const named = withNodeNames(run);
  return {
    exitCode: named.results.exitCode,
    reason: named.results.reason,
    get text() {
      const options = {
        color: wantsColor(),
        brief: !verbose,
        omitsVerdict: true,
        omitsReplay: true,
      };
      const summary = formatSummary(run, options);
      const terms = run.results.valid === 'valid' ? [] : explainTerms(summary);
      return [summary, ...terms, ...formatKeptCluster(run), ...notes].join('\n');
    },
    json: runJson(run),
    renderJunit: (outcome) => renderRunJunit(named, outcome),
    renderMarkdown: (outcome) => markdownText(named, outcome),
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
