/**
 * A long period without operations. Charts compress it, because at full scale it would squeeze
 * everything else into a narrow column.
 */
export interface IdlePeriod {
  readonly fromS: number;
  readonly toS: number;
  /** Its length on the axis. */
  readonly drawnS: number;
}

/**
 * Converts a time in seconds to its position on a chart's time axis, on which long idle periods are
 * compressed.
 */
export function toAxisPosition(timeS: number, idlePeriods: readonly IdlePeriod[] = []): number {
  let position = timeS;
  for (const { fromS, toS, drawnS } of idlePeriods) {
    if (timeS <= fromS) break;
    const fraction = Math.min(1, (timeS - fromS) / (toS - fromS));
    position -= fraction * (toS - fromS - drawnS);
  }
  return position;
}

/**
 * Converts a position on a chart's time axis, on which long idle periods are compressed, back to a
 * time in seconds.
 */
export function timeAt(position: number, idlePeriods: readonly IdlePeriod[] = []): number {
  let timeS = position;
  for (const { fromS, toS, drawnS } of idlePeriods) {
    if (timeS <= fromS) break;
    const fraction = Math.min(1, (timeS - fromS) / drawnS);
    timeS += fraction * (toS - fromS - drawnS);
  }
  return timeS;
}
