import { describeOpen, listOpen } from '../../core/verdict/obligations.ts';
import { shorten } from '../../core/visible-text.ts';
import { plural } from '../format.ts';
import { describeWaiver } from '../waivers.ts';
import type { Markup } from '../markup/markup.ts';
import { renderList, renderSection } from '../page/elements.ts';
import type { CampaignEntry, CampaignSummary } from '../../core/run/campaign-summary.ts';

/** Formats the open entries of a campaign's record. A phrase names its system and settings unless it holds for all. */
export function describeUntried(
  record: readonly CampaignEntry[],
  select: (entry: CampaignEntry) => boolean = () => true,
): string[] {
  const hasOneSystem = new Set(record.map(({ system }) => system)).size === 1;
  const scopes = Map.groupBy(record, ({ system, settings }) =>
    [hasOneSystem ? '' : system, settings].filter((part) => part !== '').join(', '),
  );
  const phrases = [...scopes].flatMap(([scope, entries]) =>
    describeOpen(listOpen(entries).filter(select)).map((phrase) => ({ scope, phrase })),
  );
  return [...Map.groupBy(phrases, ({ phrase }) => phrase)].map(([phrase, places]) =>
    places.length === scopes.size
      ? phrase
      : `${phrase} with ${places.map(({ scope }) => scope).join(' and ')}`,
  );
}

/** Lists the open entries of a campaign's record, and the demands that some of its runs did not make. */
export function listCampaignUntried(summary: CampaignSummary): string[] {
  const { obligations = [], waived = [], combinations } = summary;
  const hasOneSystem = new Set(combinations.map(({ system }) => system)).size === 1;
  const waivers = waived.map((waiver) => {
    const system = hasOneSystem ? '' : ` of ${shorten(waiver.system, 60)}`;
    return describeWaiver(waiver, `in ${plural(waiver.runs, 'run')}${system}, `);
  });
  return [...describeUntried(obligations), ...waivers];
}

/** Returns `null` if the campaign has tried everything. */
export function renderUntriedSection(summary: CampaignSummary): Markup | null {
  const list = renderList(listCampaignUntried(summary));
  return list && renderSection('untried', 'Not tried', list);
}
