/** A node's local clock: the shared virtual time with an offset and a slight drift. */
export interface SkewedClock {
  toLocal(trueMs: number): number;
  toTrue(localMs: number): number;
}

/** Creates the conversions between true time and a clock with an offset and a drift rate. */
export function skewedClock(offsetMs: number, rate: number): SkewedClock {
  return {
    toLocal: (trueMs) => offsetMs + trueMs * rate,
    toTrue: (localMs) => (localMs - offsetMs) / rate,
  };
}
