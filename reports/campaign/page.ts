import { renderDocument } from '../page/document.ts';
import { formatSeedRange } from './seed-range.ts';
import { shorten } from '../markup/visible.ts';
import type { CampaignSummary } from './campaign-summary.ts';
import {
  renderCombinationSection,
  renderDistributionSection,
  faultSection,
  renderCoverageSection,
  renderGroupSection,
  renderProblemSection,
  renderEnvironmentSection,
  verdictSection,
} from './sections.ts';
import { campaignStyle } from './style.ts';

/** Renders `summary.html`: a self-contained page without scripts. */
export function renderCampaignPage(summary: CampaignSummary): Promise<string> {
  const failures = renderGroupSection(summary, {
    id: 'failures',
    title: 'Failures, by kind',
    about:
      'Runs that fail in the same way are grouped, regardless of values, nodes and times. The smallest comes first.',
    groups: summary.failures,
  });
  const unknowns = renderGroupSection(summary, {
    id: 'unknowns',
    title: 'Inconclusive runs',
    about:
      'These runs are neither valid nor invalid: their faults had no effect, or the check could not finish.',
    groups: summary.unknowns,
  });
  return renderDocument({
    title: `${summary.valid}: campaign over ${shorten(formatSeedRange(summary), 70)}`,
    sections: [
      ['verdict', 'Verdict', verdictSection(summary)],
      ['failures', 'Failures', failures],
      ['unknowns', 'Inconclusive', unknowns],
      ['problems', 'Notes', renderProblemSection(summary)],
      ['combinations', 'Combinations', renderCombinationSection(summary)],
      ['faults', 'Faults', faultSection(summary)],
      ['landmarks', 'Coverage', renderCoverageSection(summary)],
      ['distributions', 'Distributions', renderDistributionSection(summary)],
      ['surroundings', 'Environment', renderEnvironmentSection(summary)],
    ],
    source: summary.path,
    extraStyle: campaignStyle,
  });
}
