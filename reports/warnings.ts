import type { Run, RunWarning } from '../core/run/run.ts';
import { plural } from './format.ts';
import { clip } from '../core/visible-text.ts';
import { formatFinding } from '../core/verdict/finding.ts';
import { listOtherFindings, listOwnWarnings } from './findings.ts';
import { describeStandstill, type StandstillNotice } from './standstill.ts';

const maxWarnings = 5;
const maxSummaryLength = 400;
const maxLogLines = 8;
const maxLineLength = 240;

/** A finding that did not decide the verdict, a warning, or evidence of a standstill. */
export interface Notice extends RunWarning {
  readonly label: 'Violation' | 'Doubt' | 'Excused' | 'Warning' | StandstillNotice['label'];
}

const labels = { violation: 'Violation', doubt: 'Doubt', excused: 'Excused' } as const;

/** Lists all of a run's other findings, and its first warnings. `results.json` has the rest. */
export function listWarnings({ results, facts }: Pick<Run, 'results' | 'facts'>): Notice[] {
  const findings = listOtherFindings(results).map((finding) => ({
    label: labels[finding.status],
    summary: formatFinding({ ...finding, summary: clip(finding.summary, maxSummaryLength) }),
    log: finding.log ?? [],
  }));
  const warnings = [...describeFallback(facts.worldFallback), ...listOwnWarnings(results)];
  const { length: hidden } = warnings.splice(maxWarnings);
  if (hidden > 0)
    warnings.push({ summary: `${plural(hidden, 'more warning')} in results.json`, log: [] });
  const shown = warnings.map(({ summary, log }): Notice => ({
    label: 'Warning',
    summary: clip(summary, maxSummaryLength),
    log,
  }));
  return [...describeStandstill(results), ...findings, ...shown].map((notice) => ({
    ...notice,
    log: shortenLog(notice.log).map((line) => clip(line, maxLineLength)),
  }));
}

function describeFallback(reason: unknown): RunWarning[] {
  if (typeof reason !== 'string') return [];
  const [summary = '', ...log] = reason.split('\n');
  return [{ summary, log }];
}

/** An exception is named at the beginning of its report, and other causes at the end of a log. */
function shortenLog(log: readonly string[]): readonly string[] {
  const half = maxLogLines / 2;
  return log.length <= maxLogLines ? log : [...log.slice(0, half), '…', ...log.slice(-half)];
}
