import { digits, formatRoughDuration, plural } from '../../reports/format.ts';
import type { ResultLine } from './result-line.ts';

/** A longer campaign is worth interrupting if the user did not expect it. */
const longCampaignMs = 15 * 60_000;

/** Says what a campaign will cost if its runs are like the first one. */
export function describeSeedCost(
  { wallMs, virtualMs }: Pick<ResultLine, 'wallMs' | 'virtualMs'>,
  { runs, threads }: Readonly<Record<'runs' | 'threads', number>>,
): string {
  const totalMs = wallMs * Math.ceil(runs / threads);
  const advice = totalMs > longCampaignMs ? '; --seeds or --time-limit makes it shorter' : '';
  return `the first seed took ${digits(wallMs / 1000)} s for ${digits(virtualMs / 1000)} virtual seconds; at that pace, ${plural(runs, 'run')} take ${formatRoughDuration(totalMs)}${advice}`;
}
