// What the simulator lacks must neither be taken for a program's bug, nor hide one.
import { type RunFinding, formatFinding } from '../../core/verdict/finding.ts';
import { getSimulatorLimits, refusalSignal } from '../../core/simulation/simulator-limits.ts';
import type { Execution } from '../execution.ts';
import {
  type JudgedVerdict,
  reportGap,
  sortByStatus,
  summarizeFindings,
} from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import type { JudgedCrash } from './crashes.ts';

const maxNamed = 5;

export function wasRefused({ facts }: Execution): boolean {
  return getSimulatorLimits(facts).simulatorRefusal !== undefined;
}

/** Leaves out the processes that the simulator has ended after a refusal. */
export function listOwnCrashes(execution: Execution): readonly JudgedCrash[] {
  const { crashes = [] } = execution;
  return wasRefused(execution)
    ? crashes.filter(({ code }) => code !== 128 + refusalSignal)
    : crashes;
}

/** Has a run's findings judged with the simulator's gaps, and adds its refusal. Returns null if nothing changes. */
export function applySimulatorLimits(
  execution: Execution,
  findings: readonly RunFinding[],
): JudgedVerdict | null {
  const { simulatorRefusal } = getSimulatorLimits(execution.facts);
  const judged = judgeAgain(execution, findings);
  if (simulatorRefusal === undefined) {
    const before = new Set(findings.map(formatFinding));
    const isUnchanged = judged.every((each) => before.has(formatFinding(each)));
    return isUnchanged ? null : summarizeFindings('simulator', sortByStatus(judged));
  }
  // The refusal is the reason for any missing evidence.
  const seen = judged.filter(({ kind }) => kind !== 'incomplete-check');
  return summarizeFindings('simulator', sortByStatus([reportGap(simulatorRefusal), ...seen]));
}

/** Puts a crash after a gap first, since it may explain the other findings. */
function judgeAgain({ facts, baseline }: Execution, findings: readonly RunFinding[]): RunFinding[] {
  const { simulatorGaps = {} } = getSimulatorLimits(facts);
  const nameGaps = ({ node }: RunFinding): string | undefined => {
    const gaps = new Set(
      node === undefined ? Object.values(simulatorGaps).flat() : simulatorGaps[node],
    );
    return gaps.size === 0 ? undefined : nameSome([...gaps].toReversed());
  };
  const crashes = findings.filter(
    (each) => each.kind === 'crash' && each.status !== 'excused' && nameGaps(each) !== undefined,
  );
  const run = { hasStarted: baseline?.valid !== 'unknown', hasCrashAfterGap: crashes.length > 0 };
  return [...new Set([...crashes, ...findings])].map((finding) => ({
    ...finding,
    ...judge({ kind: 'finding-with-gaps', finding, gaps: nameGaps(finding), ...run }),
  }));
}

/** Describes the data that a power loss should have put at risk, if there is any. */
export function findSparedData({ facts }: Execution): string[] {
  const { sparedFilesInUse } = getSimulatorLimits(facts);
  if (sparedFilesInUse === undefined) return [];
  return [
    `a node read ${nameSome(sparedFilesInUse)} after a power loss, which does not reach that place, so durability was not tested; keep data in dataDir, and have the command remove temporary files before each start`,
  ];
}

function nameSome(names: readonly string[]): string {
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
  return names.slice(0, maxNamed).join(', ') + more;
}
