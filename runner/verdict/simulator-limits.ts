// What the simulator lacks must neither be taken for a program's bug, nor hide one.
import type { FindingKind, RunFinding } from '../../core/verdict/finding.ts';
import { getSimulatorLimits } from '../../core/simulation/simulator-limits.ts';
import type { Execution } from '../execution.ts';
import { type JudgedVerdict, reportGap, summarizeFindings } from '../findings/findings.ts';

/** A correct program may fail in these ways if a call fails, however much later. It may not give wrong results. */
const effectsOfGaps = new Set<FindingKind>(['crash', 'logged-failure', 'outage']);
const maxNamed = 5;

/**
 * Returns the verdict that replaces all others if the simulator may have caused the findings of a run,
 * or else null.
 */
export function blameSimulator(
  { facts, baseline }: Execution,
  findings: readonly RunFinding[],
): JudgedVerdict | null {
  const { simulatorRefusal, simulatorGaps = {} } = getSimulatorLimits(facts);
  if (simulatorRefusal !== undefined)
    return summarizeFindings('simulator', [reportGap(simulatorRefusal)]);
  const hasStarted = baseline?.valid !== 'unknown';
  const listGaps = ({ kind, node }: RunFinding): readonly string[] => {
    if (hasStarted && !effectsOfGaps.has(kind)) return [];
    return node === undefined
      ? [...new Set(Object.values(simulatorGaps).flat())]
      : (simulatorGaps[node] ?? []);
  };
  const failures = findings.filter(({ status }) => status !== 'excused');
  const suspects = failures.filter((each) => listGaps(each).length > 0);
  const others = failures.filter((each) => !suspects.includes(each));
  // A crash, and dtest's restart after it, can be the cause of any other violation.
  const isProven =
    others.some(({ status }) => status === 'violation') &&
    !suspects.some(({ kind }) => kind === 'crash');
  if (suspects.length === 0 || isProven) return null;
  const doubt = (finding: RunFinding, remedy: string): RunFinding => ({
    ...finding,
    status: 'doubt',
    remedy,
  });
  return summarizeFindings('simulator', [
    ...suspects.map((each) =>
      doubt(
        each,
        `the simulator may be the reason, because it lacks ${nameSome(listGaps(each).toReversed())}; confirm the failure with --world local`,
      ),
    ),
    ...others.map((each) =>
      each.status === 'violation' ? doubt(each, 'the crash may be the reason') : each,
    ),
    ...findings.filter(({ status }) => status === 'excused'),
  ]);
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
