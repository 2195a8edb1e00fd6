import type { Run, RunWarning } from '../core/run.ts';
import { plural } from './format.ts';
import { clip } from './markup/visible.ts';

const maxWarnings = 5;
const maxLogLines = 8;
const maxLineLength = 240;

/** Returns a run's warnings, shortened for a summary. `results.json` has all of them. */
export function listWarnings({ results, facts }: Pick<Run, 'results' | 'facts'>): RunWarning[] {
  const warnings = [...describeFallback(facts.worldFallback), ...(results.warnings ?? [])];
  const shown = warnings.slice(0, maxWarnings).map(({ summary, log }) => ({
    summary: clip(summary, 400),
    log: shortenLog(log).map((line) => clip(line, maxLineLength)),
  }));
  const hidden = warnings.length - shown.length;
  const rest = { summary: `${plural(hidden, 'more warning')} in results.json`, log: [] };
  return hidden === 0 ? shown : [...shown, rest];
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
