import type { RunResult } from '../../api/run/run-result.ts';
import { verifyRun } from '../../api/run/verify.ts';
import type { Reporter } from '../../core/run/reporter.ts';
import type { Run } from '../../core/run/run.ts';
import { junit } from '../../reports/junit.ts';
import { markdown } from '../../reports/markdown.ts';
import { createNodeNamer, withNodeNames } from '../../reports/node-names.ts';
import { formatSummary, formatVerdictLine } from '../../reports/summary.ts';
import { publishToGitHub } from '../shared/ci/github.ts';
import { runNotices } from '../shared/ci/notices.ts';
import { writeFiles } from '../shared/ci/output-files.ts';
import { wantsColor } from '../shared/color.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import type { OutputFlagValues } from './flags.ts';
import { runJson } from './run-json.ts';

/** Formats the first line of a run's output. */
export function formatVerdict(run: Run): string {
  return formatVerdictLine(withNodeNames(run), wantsColor());
}

/** Writes a run's CI files and annotations, and returns its terminal output and exit code. */
export async function outputRun(
  { run, problems, interrupted, exitCode }: RunResult,
  flags: OutputFlagValues,
  { omitsVerdict = false } = {},
): Promise<CommandOutcome> {
  const unwritten = await writeCiOutput(withNodeNames(run), flags);
  const verified = flags.verify && !interrupted ? [await verifyRun(run)] : [];
  const text = [
    formatSummary(run, { color: wantsColor(), brief: !flags.verbose, omitsVerdict }),
    ...formatKeptCluster(run),
    ...verified,
    ...problems,
  ].join('\n');
  return { text, json: runJson(run), exitCode, unwritten };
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

/** Writes the requested files and the GitHub annotations. Returns the write errors. */
async function writeCiOutput(
  run: Run,
  files: Pick<OutputFlagValues, 'junit' | 'markdown'>,
): Promise<readonly string[]> {
  const summary = await renderText(run, markdown);
  const unwritten = await writeFiles([
    [files.junit, () => renderText(run, junit)],
    [files.markdown, () => summary],
  ]);
  await publishToGitHub({ notices: runNotices(run), summary });
  return unwritten;
}

async function renderText(run: Run, reporter: Reporter): Promise<string> {
  const [artifact] = await reporter.render(run);
  return typeof artifact?.content === 'string' ? artifact.content : '';
}
