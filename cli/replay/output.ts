import type { ReplayResult } from '../../api/replay/replay.ts';
import { formatSummary } from '../../reports/summary.ts';
import { formatVerdictWord } from '../../reports/verdict-marks.ts';
import { exitCodeAfterFailedWrite, exitCodeOf, exitCodes } from '../../core/exit-codes.ts';
import { runJson } from '../run/run-json.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

/** Formats a replay: the summary of a single run, or one line for each of several. */
export function outputReplay(
  replayed: ReplayResult,
  { verbose }: { readonly verbose: boolean },
): CommandOutcome {
  const { runs, notes, valid, reason, times, failures, interval } = replayed;
  const [only] = runs;
  const lines =
    runs.length === 1 && reason === undefined && only !== undefined
      ? [formatSummary(only.run, { brief: !verbose })]
      : formatRepetitions(replayed);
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
      valid,
      ...(reason !== undefined && { reason }),
      notes,
      runs: runs.map(({ run }) => runJson(run)),
    },
    exitCode: isSaved ? exitCode : exitCodeAfterFailedWrite(exitCode),
  };
}

function formatRepetitions({ runs, failures, interval }: ReplayResult): string[] {
  const percent = (share: number): string => `${(100 * share).toFixed(0)} %`;
  const confidence = `95 % confidence ${percent(interval.low)} to ${percent(interval.high)}`;
  return [
    ...runs.map(({ path, valid, reason }, at) => `${at + 1}. ${valid}: ${reason} (${path})`),
    `failed ${failures} of ${runs.length} times: ${percent(failures / runs.length)}, ${confidence}`,
  ];
}
