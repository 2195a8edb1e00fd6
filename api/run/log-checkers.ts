import { join } from 'node:path';
import { type NodeLog, commonPatterns, logPatterns } from '../../checkers/log-patterns.ts';
import type { Checker } from '../../core/checker.ts';
import type { Plan } from '../../core/run.ts';
import type { System } from '../../core/system.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { Execution } from '../../runner/execute.ts';
import { isLogText, listExpectedExits } from '../../runner/verdict/crash-excuses.ts';
import { listTargetsOf } from '../../runner/faults/fault-windows.ts';
import { normalizeLine } from '../../runner/verdict/uncaught-exceptions.ts';
import { type RunDirectory, historyFile } from '../../results/run-directory.ts';
import { readNodeLogs } from '../check/run-logs.ts';
import { getNemeses } from '../registry/parts.ts';

export interface LogCheckerOptions {
  readonly plan: Plan;
  readonly system: System;
  readonly execution: Execution;
  readonly directory: RunDirectory;
}

/**
 * Creates the checker that searches the nodes' logs for panics, failed assertions and the like.
 * Returns none for the simulator, whose nodes are checked by invariants, or if there are no logs.
 */
export function createLogCheckers(options: LogCheckerOptions): Checker[] {
  const { plan, system, execution, directory } = options;
  if (plan.world === 'sim') return [];
  // A node whose disk failed, or that ran out of memory, may panic.
  const nemeses = getNemeses(system);
  const excused = listTargetsOf(
    execution.history,
    (kind) => nemeses[kind]?.effects?.mayCrashNodes === true,
  );
  const logs = (): NodeLog[] =>
    [...readNodeLogs(join(directory.path, historyFile))]
      .filter(({ node }) => !excused.has(node))
      .map((log) => blankKnownLines(log, options));
  if (logs().length === 0) return [];
  // The search for crashes tells uncaught exceptions from handled ones, which one line cannot.
  const patterns = commonPatterns.filter(
    ({ name }) => name !== 'uncaught error' || execution.crashes === undefined,
  );
  return [logPatterns({ logs, patterns })];
}

/** Blanks the lines of crashes that have an excuse, and lines that are declared as expected. */
function blankKnownLines(log: NodeLog, options: LogCheckerOptions): NodeLog {
  const { crashes = [] } = options.execution;
  const crashLines = new Set(
    crashes.flatMap((crash) =>
      crash.node === log.node && crash.excuse !== undefined ? crash.log.map(maskSecrets) : [],
    ),
  );
  const texts = listExpectedExits(options).filter(isLogText);
  if (crashLines.size === 0 && texts.length === 0) return log;
  const isKnown = (line: string): boolean =>
    crashLines.has(normalizeLine(line)) || texts.some((text) => line.includes(text));
  return { ...log, lines: Array.from(log.lines, (line) => (isKnown(line) ? '' : line)) };
}
