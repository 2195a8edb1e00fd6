// The wording of what the recovery check has measured and waived, for runs and campaigns.
import type { LongestRecovery, Waiver } from '../core/verdict/waiver.ts';
import { duration } from './format.ts';
import { oneLine } from './markup/one-line.ts';

/** A shorter wait is an ordinary election or restart, and needs no explanation. */
const minNotableMs = 10_000;

/** Completes the label `recovered`. `where` names the run, in a campaign. */
export function describeRecovery({ minMs, missing = '' }: LongestRecovery, where = ''): string {
  if (minMs === 0) return 'without a wait after the faults were healed';
  const time = `after at least ${duration(minMs)} in the longest wait${where}`;
  if (minMs < minNotableMs) return time;
  return `${time} (${oneLine(missing, 200)}); \`recoveryTimeoutMs\` sets a limit`;
}

/** Formats a demand that was not made as something that was not tried. `where` counts the runs, in a campaign. */
export function describeWaiver({ demand, reason, remedy }: Waiver, where = ''): string {
  const advice = remedy === undefined ? '' : `; ${remedy}`;
  return oneLine(`${demand.replace(/^that /u, 'whether ')} (${where}${reason}${advice})`, 600);
}
