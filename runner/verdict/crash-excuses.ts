import type { Plan } from '../../core/run.ts';
import type { System } from '../../core/system.ts';
import { type Crash, type Lifetime, declaredExcuse, hasStarted } from './crashes.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { Test } from '../test.ts';

/** Where the user declares which exits are expected, and which log lines are violations. */
export interface Declarations {
  readonly plan: Pick<Plan, 'settings' | 'expectedExits' | 'logViolations'>;
  readonly system: System;
}

export interface ExcuseContext extends Declarations, Pick<Test, 'nemeses'> {
  readonly windows: readonly FaultWindow[];
}

/** Matches the errors of C, Go, Java, Node.js, Python and Rust for a port that is taken. */
const addressInUse = /EADDRINUSE|address already in use/i;

/**
 * Marks a crash as expected if a fault, a declaration or a port conflict explains it. `lifetime` is
 * unknown for a crash that only the log shows.
 */
export function excuseCrash(crash: Crash, context: ExcuseContext, lifetime?: Lifetime): Crash {
  const startNs = lifetime?.startNs ?? -Infinity;
  const fault = context.windows.findLast((window) => explains(window, { crash, startNs }, context));
  if (fault !== undefined) return { ...crash, excuse: `explained by the fault "${fault.fault}"` };
  if (listExpectedExits(context).some((expected) => matchesExpectedExit(expected, crash))) {
    return { ...crash, excuse: declaredExcuse };
  }
  return failedToBind(crash, lifetime)
    ? { ...crash, excuse: 'because its port was in use' }
    : crash;
}

/** Whether a start failed because another process, or a connection in TIME_WAIT, held a port. */
function failedToBind({ cause, log }: Crash, lifetime: Lifetime | undefined): boolean {
  if (lifetime === undefined) return addressInUse.test(cause);
  if (lifetime.respondedNs === undefined)
    return addressInUse.test([cause, ...log.slice(-5)].join());
  // After a restart, a node may respond on one port just before it fails to open another.
  return lifetime.startNs > 0 && !hasStarted(lifetime) && addressInUse.test(cause);
}

/** Lists the process exits that the system or the plan declares as expected. */
export function listExpectedExits({ plan, system }: Declarations): string[] {
  return [...(system.traits?.expectedExits ?? []), ...(plan.expectedExits ?? [])].map(String);
}

/**
 * Returns whether an expected-exit pattern is text to look for in the log, as opposed to `any`, an
 * exit code or a signal name.
 */
export function isLogText(expected: string): boolean {
  return !/^(?:any|\d+|SIG[A-Z\d]+|)$/.test(expected);
}

/** Whether an entry of `expectedExits` covers a crash. */
export function matchesExpectedExit(
  expected: string,
  { code, signal, cause, log }: Crash,
): boolean {
  if (isLogText(expected)) return [cause, ...log].some((line) => line.includes(expected));
  return expected === 'any' || expected === signal || (code !== null && Number(expected) === code);
}

function explains(
  window: FaultWindow,
  { crash, startNs }: { readonly crash: Crash; readonly startNs: number },
  { plan, system, nemeses }: ExcuseContext,
): boolean {
  const nemesis = nemeses.get(window.fault);
  const atNs = crash.atNs ?? Infinity;
  if (nemesis === undefined || window.activeNs === undefined || atNs < window.beginNs) return false;
  if (system.traits?.mustSurvive?.includes(window.fault) === true) return false;
  // After a node has lost synced data, its peers may detect the contradiction and stop.
  if (nemesis.effects?.violatesAssumption !== undefined) return true;
  if (!window.targets.includes(crash.node)) return false;
  // To tear a write, dtest makes the bundled node server exit in the middle of it.
  if (window.variant === 'torn' && nemesis.requires?.changes === 'disk' && atNs <= window.activeNs)
    return true;
  const isUnsupported =
    (system.constraints?.violatedAssumption?.(window.fault, plan.settings) ?? null) !== null;
  // Damage on a disk outlasts the fault and the process.
  if (nemesis.requires?.changes === 'disk')
    return nemesis.effects?.mayCrashNodes === true || isUnsupported;
  // A resource limit affects only the processes that ran under it.
  return nemesis.effects?.mayCrashNodes === true && startNs < (window.healNs ?? Infinity);
}
