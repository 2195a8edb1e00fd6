import { join } from 'node:path';
import type { Plan } from '../../core/run.ts';
import type { System } from '../../core/system.ts';
import { getNodeTraits } from '../../core/world-traits.ts';
import { readNodeLogs } from '../../histories/check/run-logs.ts';
import { type RunDirectory, historyFile } from '../../results/run-directory.ts';
import type { Execution } from '../../runner/execute.ts';
import { listTargetsOf } from '../../runner/faults/fault-windows.ts';
import { type LogAnalysis, analyzeLogs } from '../../runner/logs/analyze.ts';
import { getNemeses } from '../registry/parts.ts';

/** Analyzes the logs that a run saved. If the nodes' state is visible, invariants replace dtest's own patterns. */
export function analyzeSavedLogs(
  { path }: RunDirectory,
  { history, crashes, wentDown }: Execution,
  { plan, system }: { readonly plan: Plan; readonly system: System },
): LogAnalysis {
  const logs = getNodeTraits(plan).hasVisibleState
    ? []
    : [...readNodeLogs(join(path, historyFile))];
  const mayCrash = (kind: string): boolean =>
    getNemeses(system)[kind]?.effects?.mayCrashNodes === true &&
    system.traits?.mustSurvive?.includes(kind) !== true;
  const mayPanic = (node: string): boolean => listTargetsOf(history, mayCrash).has(node);
  return analyzeLogs(logs, { plan, system, crashes, wentDown, mayPanic });
}
