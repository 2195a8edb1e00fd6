import type { NodeLog } from '../../checkers/log-patterns.ts';
import type { Plan } from '../../core/run.ts';
import type { System } from '../../core/system.ts';
import { getNodeTraits } from '../../core/world-traits.ts';
import type { Execution } from '../../runner/execution.ts';
import { listTargetsOf } from '../../runner/faults/fault-windows.ts';
import { type LogAnalysis, analyzeLogs } from '../../runner/logs/analyze.ts';
import { getNemeses } from '../registry/parts.ts';

/** Analyzes the logs of a run. If the nodes' state is visible, invariants replace dtest's own patterns. */
export function analyzeRunLogs(
  nodeLogs: Iterable<NodeLog>,
  { history, crashes, wentDown }: Execution,
  { plan, system }: { readonly plan: Plan; readonly system: System },
): LogAnalysis {
  const logs = getNodeTraits(plan).hasVisibleState ? [] : [...nodeLogs];
  const mayCrash = (kind: string): boolean =>
    getNemeses(system)[kind]?.effects?.mayCrashNodes === true &&
    system.traits?.mustSurvive?.includes(kind) !== true;
  const mayPanic = (node: string): boolean => listTargetsOf(history, mayCrash).has(node);
  return analyzeLogs(logs, { plan, system, crashes, wentDown, mayPanic });
}
