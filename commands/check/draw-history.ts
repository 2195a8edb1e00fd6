import { hasUsableTimes } from '../../checkers/event-times.ts';
import { historyOf, operationsOf } from '../../core/history/history.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyPage } from '../../reports/history-page.ts';
import { computeRunStats } from '../../runner/verdict/stats.ts';
import {
  type CheckSettings,
  type CheckedFile,
  openSourceHistory,
  resolveCheckerRequest,
} from './check-source.ts';
import { takeFirst } from '../../histories/check/event-visit.ts';
import { describeCheck } from './describe-check.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';

/** The number of events that are sampled to decide whether a history has times. */
const sampleSize = 20_000;

/** Renders the HTML report of a checked history. */
export async function drawHistory(
  source: PlainSource,
  settings: CheckSettings,
  { checked, command }: { readonly checked: CheckedFile; readonly command: string },
): Promise<string> {
  const selection = await resolveCheckerRequest(source, settings);
  const ordered = ensureOrdered(await openSourceHistory(source, settings, selection));
  const history = { events: () => ordered.events() };
  const { file, verdict, notes } = checked;
  const beginning: HistoryEvent[] = [...takeFirst(history.events(), sampleSize)];
  let lastNs = 0;
  for (const { timeNs } of history.events()) lastNs = Math.max(lastNs, timeNs);
  return historyPage({
    name: file,
    about: describeCheck(checked),
    history,
    results: {
      valid: verdict.valid,
      reason: verdict.summary,
      verdict,
      stats: computeRunStats(history, lastNs),
    },
    notes,
    isTimed: hasUsableTimes(operationsOf(historyOf(beginning))),
    command,
  });
}
