import { formatInstant } from '../../core/format-instant.ts';
import { duration } from '../format.ts';

/**
 * Formats times in evidence. A history without timestamps uses event indexes as times; it is
 * recognized because all its operations last less than a microsecond.
 */
export interface EvidenceClock {
  at(timeNs: number, decimals: number): string;
  between(fromNs: number, toNs: number): string;
}

/**
 * Creates a formatter for the times in a counterexample. If no operation lasted at least 1 µs, it
 * treats the times as event indexes.
 */
export function createEvidenceClock(
  spans: readonly { readonly callNs: number; readonly returnNs: number | null }[],
): EvidenceClock {
  const isTimed = spans.some(
    ({ callNs, returnNs }) => returnNs !== null && returnNs - callNs >= 1000,
  );
  return {
    at: (timeNs, decimals) =>
      isTimed ? formatInstant(timeNs, decimals) : `event ${String(timeNs)}`,
    between: (fromNs, toNs) =>
      isTimed ? duration((toNs - fromNs) / 1e6) : `to event ${String(toNs)}`,
  };
}
