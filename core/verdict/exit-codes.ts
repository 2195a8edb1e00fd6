import type { Validity } from './verdict.ts';

/** The exit codes of the CLI. Scripts and CI jobs depend on them. */
export const exitCodes = {
  /** `VALID`: the system kept its guarantee. */
  valid: 0,
  /** `INVALID`: the system violated its guarantee. */
  invalid: 1,
  /** `UNKNOWN`: the checker gave up, or the test proved too little. */
  unknown: 2,
  /** `VALID`, but a threshold or a gate was missed. */
  thresholdMissed: 3,
  /** Bad arguments or unreadable input. */
  badInput: 254,
  /** The harness or its environment failed. */
  error: 255,
} as const;

/** The exit code of a command whose verdict or requested output could not be written. It is never 0. */
export function exitCodeAfterFailedWrite(exitCode: number): number {
  return exitCode === exitCodes.valid ? exitCodes.error : exitCode;
}

/**
 * Returns the process exit code. A verdict other than valid takes precedence over missed
 * thresholds.
 */
export function exitCodeOf(valid: Validity, thresholdsMet: boolean): number {
  if (valid !== 'valid') return exitCodes[valid];
  return thresholdsMet ? exitCodes.valid : exitCodes.thresholdMissed;
}

/** How a command ended. Its headline and all its reports for CI are derived from this. */
export interface Outcome {
  /** One of `exitCodes`. */
  readonly exitCode: number;
  /** One sentence without a full stop. */
  readonly reason: string;
}

/** The name of an exit code. */
export type Status = keyof typeof exitCodes;

/** Names an outcome's exit code. Saved data may have any number, which counts as an error. */
export function getStatus({ exitCode }: Pick<Outcome, 'exitCode'>): Status {
  const statuses = Object.keys(exitCodes) as Status[];
  return statuses.find((status) => exitCodes[status] === exitCode) ?? 'error';
}
