import type { FaultBand } from './fault-bands.ts';
import type { IdlePeriod } from './idle-periods.ts';
import { type Observations, columnAt } from './observations.ts';

type Period = Pick<IdlePeriod, 'fromS' | 'toS'>;
type Span = Pick<FaultBand, 'beginS' | 'endS'>;

const maxIdlePeriods = 5;
/** An idle period is an outlier if it is this many times longer than the next longest. */
const outlierFactor = 5;
/** With fewer operations the chart is never crowded. */
const minOperations = 20;
const axisFraction = 0.04;

/**
 * Finds unusually long idle periods that take more than half of the time. The rule is applied
 * repeatedly to the time that remains.
 */
export function findIdlePeriods(
  seen: Observations,
  faults: readonly Span[],
  endS: number,
): IdlePeriod[] {
  if (seen.length < minOperations) return [];
  const quiet = longestQuiet(seen, faults);
  const lengths = quiet.map(lengthOf);
  let count = 0;
  let restS = endS;
  for (let at = 0; at < maxIdlePeriods; at++) {
    if ((lengths[at] ?? 0) <= outlierFactor * (lengths[at + 1] ?? 0)) continue;
    const lullS = lengths.slice(count, at + 1).reduce((sum, each) => sum + each, 0);
    if (lullS <= restS / 2) break;
    restS -= lullS;
    count = at + 1;
  }
  const drawnS = Math.max(restS, endS * 1e-6) * axisFraction;
  return quiet
    .slice(0, count)
    .sort((a, b) => a.fromS - b.fromS)
    .map((lull) => ({ ...lull, drawnS }));
}

/**
 * Returns the longest idle periods, one more than can be compressed. An incomplete operation does
 * not count as activity.
 */
function longestQuiet(seen: Observations, faults: readonly Span[]): Period[] {
  const longest: Period[] = [];
  let busyToS = 0;
  let fault = 0;
  const meet = (beginS: number, endS: number): void => {
    const shortest = longest[maxIdlePeriods];
    if (beginS - busyToS > (shortest === undefined ? 0 : lengthOf(shortest))) {
      longest.push({ fromS: busyToS, toS: beginS });
      longest.sort((a, b) => lengthOf(b) - lengthOf(a));
      longest.length = Math.min(longest.length, maxIdlePeriods + 1);
    }
    busyToS = Math.max(busyToS, endS);
  };
  for (let at = 0; at < seen.length; at++) {
    const startS = columnAt(seen.callNs, at) / 1e9;
    for (let next = faults[fault]; next !== undefined && next.beginS <= startS;) {
      meet(next.beginS, next.endS);
      next = faults[++fault];
    }
    const endS = columnAt(seen.endNs, at) / 1e9;
    meet(startS, Number.isNaN(endS) ? startS : endS);
  }
  for (const { beginS, endS } of faults.slice(fault)) meet(beginS, endS);
  return longest;
}

function lengthOf({ fromS, toS }: Period): number {
  return toS - fromS;
}
