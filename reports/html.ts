import type { Reporter } from '../core/run/reporter.ts';
import type { Run } from '../core/run/run.ts';
import { buildRunCharts } from './charts/all.ts';
import { renderExplanationSection, renderOtherBugSection } from './explanation/section.ts';
import { shorten } from '../core/visible-text.ts';
import { buildMessageBlock } from './messages/block.ts';
import { operationBlock } from './operations/block.ts';
import { listDetails } from './overview.ts';
import { chartSection } from './page/chart-section.ts';
import type { PageSection } from './page/document.ts';
import { renderPage } from './page/frame.ts';
import {
  checkerSection,
  faultSection,
  metricsSection,
  overviewSection,
  planSection,
  thresholdSection,
  verdictSection,
} from './page/sections.ts';
import { messageSection, operationSection } from './page/stage-sections.ts';
import { formatShrinkCommand } from './caveats.ts';
import { formatDebugCommand } from './debug-command.ts';
import { markResult } from './verdict-marks.ts';
import { getExplanation } from './explanation/explain.ts';

/** Renders `report.html`: a self-contained page with evidence and interactive charts. */
export const html: Reporter = {
  name: 'html',
  summary:
    'report.html: verdict, evidence, faults, operations, messages and zoomable charts in one file that opens offline',
  async render(run) {
    return [{ path: 'report.html', content: await reportPage(run) }];
  },
};

async function reportPage(run: Run): Promise<string> {
  const operations = operationBlock(run);
  // The requests of a reproduction are those of another run, so no moment of this one shows them.
  const isReproduced = getExplanation(run)?.reproduction !== undefined;
  const messages = isReproduced ? null : await buildMessageBlock(run);
  const sections: PageSection[] = [
    ['verdict', 'Verdict', verdictSection(run)],
    ['explanation', 'What happened', renderExplanationSection(run, formatShrinkCommand(run))],
    ['other-bugs', 'Other bugs', renderOtherBugSection(run)],
    ['overview', 'The run', overviewSection(run)],
    ['messages', 'Timeline', messages && messageSection(messages, formatDebugCommand(run))],
    ['thresholds', 'Thresholds', thresholdSection(run)],
    ['charts-section', 'Charts', chartSection(run)],
    ['faults', 'Faults', faultSection(run)],
    ['timeline', 'Operations', operationSection(operations)],
    ['figures', 'Metrics', metricsSection(run, listDetails(run))],
    ['checkers', 'Checkers', checkerSection(run)],
    ['plan', 'Plan', planSection(run)],
  ];
  const title = `${markResult(run.results).text.slice(2)}: ${shorten(run.name, 80)}`;
  const charts = buildRunCharts(run);
  return renderPage({ title, sections, source: run.path }, { charts, operations, messages });
}
