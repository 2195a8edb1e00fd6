import type { ReplayResult } from '../../api/replay/replay.ts';
import { buildCases } from '../../reports/junit.ts';
import { formatClassName, junitDocument } from '../../reports/junit-document.ts';
import { markdownText } from '../../reports/markdown.ts';
import { cell, fenced } from '../../reports/markup/markdown-text.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { withNodeNames } from '../../reports/node-names.ts';
import { formatSummary } from '../../reports/summary.ts';
import { formatVerdictMarkdown, formatVerdictWord } from '../../reports/verdict-marks.ts';
import { exitCodeAfterFailedWrite, exitCodeOf, exitCodes } from '../../core/verdict/exit-codes.ts';
import { runJson } from '../run/run-json.ts';
import { publishToGitHub } from '../shared/ci/github.ts';
import { runNotices } from '../shared/ci/notices.ts';
import { type ReportFiles, writeFiles } from '../shared/ci/output-files.ts';
import type { CommandOutcome } from '../shared/outcome.ts';
import { formatFindingLines, listOtherFindings } from '../../reports/findings.ts';

/** Formats a replay: the summary of a single run, or one line for each of several. */
export function outputReplay(
  replayed: ReplayResult,
  { verbose }: { readonly verbose: boolean },
): CommandOutcome {
  const { runs, notes, valid, reason, times, failures, interval, before } = replayed;
  const [only] = runs;
  const lines =
    runs.length === 1 && reason === undefined && only !== undefined
      ? [formatSummary(only.run, { brief: !verbose })]
      : listRuns(runs);
  if (runs.length > 1 || before !== undefined) lines.push(formatRate(replayed));
  if (reason !== undefined) lines.unshift(`${formatVerdictWord(valid, false)}  ${reason}`);
  const met = runs.every(({ thresholds }) => thresholds.every((each) => each.met));
  const unwritten = runs.flatMap(({ problems }) => problems);
  const isSaved = runs.every(({ exitCode }) => exitCode !== exitCodes.error);
  const exitCode = exitCodeOf(valid, met);
  return {
    text: [...lines, ...notes, ...unwritten].join('\n'),
    json: {
      schema: 1,
      times,
      failures,
      interval,
      ...(before && { before }),
      valid,
      ...(reason !== undefined && { reason }),
      ...(replayed.lostFaults && {
        lostFaults: replayed.lostFaults,
        schedulePath: replayed.schedulePath,
      }),
      notes,
      runs: runs.map(({ run }) => runJson(run)),
    },
    exitCode: isSaved ? exitCode : exitCodeAfterFailedWrite(exitCode),
  };
}

function listRuns(runs: ReplayResult['runs']): string[] {
  const fallback = runs[0]?.facts.worldFallback;
  return [
    ...(typeof fallback === 'string' ? [`warning: ${oneLine(fallback, 800)}`] : []),
    ...runs.flatMap((run, at) => [
      `${at + 1}. ${run.valid}: ${run.reason} (${run.path})`,
      ...formatFindingLines(listOtherFindings(run)).map((line) => `   ${oneLine(line, 800)}`),
    ]),
  ];
}

function formatRate({ runs, times, failures, interval, before }: ReplayResult): string {
  const unknown = runs.filter(({ valid }) => valid === 'unknown').length;
  const rest = unknown === 0 ? '' : `; ${unknown} had no verdict`;
  if (before !== undefined) {
    return `failed ${before.failures} of ${before.times} times before, and ${failures} of ${times} now${rest}`;
  }
  const percent = (share: number): string => `${(100 * share).toFixed(0)} %`;
  const confidence = `95 % confidence ${percent(interval.low)} to ${percent(interval.high)}`;
  return `failed ${failures} of ${times} times: ${percent(failures / times)}, ${confidence}${rest}`;
}

/** Reports the replay as a whole, and the details of its worst run. Returns the write errors. */
export async function writeCiOutput(
  replayed: ReplayResult,
  files: ReportFiles,
  command: string,
): Promise<readonly string[]> {
  const { runs, valid, notes, reason = formatRate(replayed) } = replayed;
  const worst = runs.find((each) => each.valid === valid && each.exitCode !== 0) ?? runs[0];
  if (worst === undefined) return [];
  const run = withNodeNames(worst.run);
  const summary = [
    `## ${formatVerdictMarkdown(valid)}: replay`,
    [reason, ...notes].map((line) => `- ${cell(line, 2000)}`).join('\n'),
    fenced(command),
    markdownText(run),
  ].join('\n\n');
  const text = [reason, ...notes].join('\n');
  const problem = { kind: 'failure', type: valid, message: reason, text } as const;
  const renderJunit = (): string =>
    junitDocument({
      name: `replay-${run.name}`,
      className: formatClassName(run.plan.system, run.plan.workload),
      startedAt: run.startedAt,
      seconds: runs.reduce((sum, { stats }) => sum + stats.durationMs / 1000, 0),
      properties: { command },
      cases: [{ name: 'replay', problem: valid === 'valid' ? null : problem }, ...buildCases(run)],
      output: [text, ...runs.flatMap(({ findings }) => formatFindingLines(findings))].join('\n'),
    });
  await publishToGitHub({ notices: runNotices(run), summary });
  return await writeFiles([
    [files.junit, renderJunit],
    [files.markdown, () => summary],
  ]);
}
