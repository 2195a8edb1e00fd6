/**
 * The standard names of anomalies, the most severe first. A checker uses a name only if the history
 * proves it; `not linearizable` is the name of a violation for which none of the others is certain.
 */
export const anomalyNames = [
  'split brain',
  'read from the future',
  'lost write',
  'lost or stuck',
  'dirty read',
  'duplicate',
  'stale read',
  'not linearizable',
] as const;

export type AnomalyName = (typeof anomalyNames)[number];
