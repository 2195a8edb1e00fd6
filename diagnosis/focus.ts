import type { History } from '../core/history/history.ts';
import type { Results } from '../core/run/run.ts';
import { type Counterexample, findCounterexample, visitOperations } from './evidence/witness.ts';
import type { Checked } from './findings.ts';

/** Whether a run has a timeline: it failed, or something in it looked wrong without an excuse. */
export function needsTimeline({ valid, findings = [] }: Results): boolean {
  return (
    valid === 'invalid' ||
    findings.some(({ status, kind }) => status === 'doubt' && kind !== 'incomplete-check')
  );
}

/** What the timeline of a failed run is about. */
export interface TimelineFocus {
  /** The time of the violation. If it has none, the last success of the node that stopped serving first. */
  readonly atNs: number;
  readonly node: string | undefined;
  readonly key?: string | null;
  /** The written values that the violation is about, as text. */
  readonly values: readonly string[];
}

/** Default: the violation that the headline quotes. */
export function findFocus(
  run: { readonly history: History; readonly results: Checked },
  counterexample: Counterexample | null = findCounterexample(run),
): TimelineFocus {
  const { witness, followed = [] } = counterexample ?? {};
  const values = followed.map(({ value }) =>
    typeof value === 'string' ? value : JSON.stringify(value),
  );
  const culprit = witness?.operations.findLast(({ isCulprit }) => isCulprit === true);
  if (witness?.atNs != null)
    return {
      atNs: witness.atNs,
      node: witness.node ?? culprit?.node ?? undefined,
      key: witness.key,
      values,
    };
  const servedNs = new Map<string | undefined, number>();
  visitOperations(run.history, ({ complete }) => {
    if (complete?.phase === 'ok') servedNs.set(complete.node, complete.timeNs);
  });
  const [[node, atNs] = [undefined, 0]] = [...servedNs].sort(([, one], [, other]) => one - other);
  return { atNs, node: witness?.node ?? node, values };
}
