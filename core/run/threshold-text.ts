/** The parts of a threshold as a user writes it, such as `p99<50ms`. Results store only that text. */
export interface ThresholdParts {
  readonly metric: string;
  readonly operator: '<' | '<=' | '>' | '>=';
  readonly amount: number;
  /** Empty if the threshold has none. */
  readonly unit: string;
}

const syntax = /^\s*([\w.]+)\s*(<=|>=|<|>)\s*(\d+(?:\.\d+)?)\s*(us|ms|s|\/s|%|)\s*$/u;

/** Returns undefined if the text is malformed. Its metric may be unknown. */
export function splitThreshold(text: string): ThresholdParts | undefined {
  const [, metric, operator, amount, unit = ''] = syntax.exec(text) ?? [];
  if (metric === undefined) return undefined;
  return { metric, operator: operator as ThresholdParts['operator'], amount: Number(amount), unit };
}
