import { renderDocument } from '../page/document.ts';
import { shorten } from '../../core/visible-text.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import {
  type GroupContext,
  renderCombinationSection,
  renderDistributionSection,
  faultSection,
  renderCoverageSection,
  renderGroupSection,
  renderProblemSection,
  renderEnvironmentSection,
  verdictSection,
} from './sections.ts';
import { type BugContext, renderBugSection } from './bug-section.ts';
import { formatSeedRange, listOtherGroups } from './tables.ts';
import { renderCodeSection } from './code-coverage.ts';
import { renderStorageSection } from './storage-calls.ts';
import { renderUntriedSection } from './untried.ts';
import { renderRecoverySection } from './recovery.ts';

/** Renders `summary.html`: a self-contained page without scripts. Without `toRelative`, it has no links to saved runs. */
export function renderCampaignPage(
  summary: CampaignSummary,
  toRelative?: GroupContext['toRelative'],
  stories: BugContext['stories'] = new Map(),
): Promise<string> {
  const context = { combinations: summary.combinations, toRelative };
  const failures = renderGroupSection(context, {
    id: 'failures',
    title: 'Failures, by kind',
    about:
      'Runs that fail in the same way are grouped, regardless of values, nodes and times. The smallest comes first.',
    // An exception has its stack trace only here.
    groups: summary.failures.filter(({ outcome }) => outcome === 'crashed'),
  });
  const unconfirmed = renderGroupSection(context, {
    id: 'unconfirmed',
    title: 'Unconfirmed failures',
    about:
      'The campaign ended before it had repeated these runs. Resume it, or run their commands.',
    groups: summary.unconfirmed ?? [],
  });
  const unknowns = renderGroupSection(context, {
    id: 'unknowns',
    title: 'Inconclusive runs',
    about:
      'These runs are neither valid nor invalid: they proved too little, did not finish, or failed without repeating the failure.',
    groups: summary.unknowns,
  });
  const others = renderGroupSection(context, {
    id: 'findings',
    title: 'Other findings',
    about:
      'These did not decide the verdict of any run: they were excused, are only warnings, or came with another failure.',
    groups: listOtherGroups(summary),
  });
  return renderDocument({
    title: `${summary.valid}: campaign over ${shorten(formatSeedRange(summary), 70)}`,
    sections: [
      ['verdict', 'Verdict', verdictSection(summary)],
      ['bugs', 'Bugs', renderBugSection(summary.bugs, { toRelative, stories })],
      ['failures', 'Failures', failures],
      ['unconfirmed', 'Unconfirmed', unconfirmed],
      ['unknowns', 'Inconclusive', unknowns],
      ['findings', 'Other findings', others],
      ['problems', 'Notes', renderProblemSection(summary)],
      ['untried', 'Not tried', renderUntriedSection(summary)],
      ['combinations', 'Combinations', renderCombinationSection(summary)],
      ['faults', 'Faults', faultSection(summary)],
      ['recovery', 'Recovery', renderRecoverySection(summary)],
      ['storage', 'Storage calls', renderStorageSection(summary)],
      ['landmarks', 'Coverage', renderCoverageSection(summary)],
      ['code', 'Code coverage', renderCodeSection(summary)],
      ['distributions', 'Distributions', renderDistributionSection(summary)],
      ['surroundings', 'Environment', renderEnvironmentSection(summary)],
    ],
    source: summary.path,
    extraStyle: campaignStyle,
  });
}

/** CSS that the campaign page adds to the shared report style. */
const campaignStyle = `
.group { border: 1px solid var(--line); border-left: 6px solid var(--bad); border-radius: 12px; padding: clamp(0.8rem, 2vw, 1.4rem); margin: 1rem 0; }
.group.unknown, .group.valid { border-left-color: var(--unsure); }
.group.fixed { border-left-color: var(--good); }
.group .status { font-size: 0.75em; text-transform: uppercase; letter-spacing: 0.04em; padding: 0.15em 0.5em; border-radius: 6px; background: var(--raised); vertical-align: 0.1em; }
.group h3 { margin: 0 0 0.5rem; overflow-wrap: anywhere; }
.group .times { color: var(--faint); font-weight: 400; }
.group pre { margin: 0.3rem 0 0.6rem; }
.group details > summary { font-weight: 400; }
.example { margin: 0.7rem 0; }
.example p { margin: 0; max-width: none; overflow-wrap: anywhere; }
.share { display: flex; height: 0.8rem; min-width: 8rem; border-radius: 4px; overflow: hidden; background: var(--raised); margin-top: 0.35rem; }
svg.share { display: block; width: 100%; }
.share .valid { fill: var(--good); } .share .invalid { fill: var(--bad); } .share .crashed { fill: var(--bad); opacity: 0.55; } .share .unknown { fill: var(--unsure); }
.histograms { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(24rem, 100%), 1fr)); gap: 1.5rem 2.5rem; margin-top: 0.6rem; }
.histogram { width: 100%; border-collapse: collapse; }
.histogram th, .histogram td { border: 0; padding: 0.15rem 0.5rem; font-weight: 400; white-space: nowrap; }
.histogram svg { display: block; width: 100%; height: 1rem; }
.histogram td.drawn { width: 100%; padding-inline: 0.3rem; }
.histogram rect { fill: var(--placed); }
.tiles .bad dd { color: var(--bad); } .tiles .unsure dd { color: var(--unsure); }
`.trim();
