import { addPublicTexts } from '../core/secrets/mask.ts';
import { hasLogs, worldTraits, type NodePlan } from '../core/cluster/world-traits.ts';
import { UsageError, blameInput } from '../core/failure.ts';
import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import type { WorkloadOptions } from '../core/workload/workload.ts';
import type { Parts } from './registry/parts.ts';
import { listCheckerFlags, planCheckerOptions } from './checker-options.ts';
import type { RunChoices } from './options.ts';

/** The fields of a plan that decide what counts as correct. */
export type Promises = Pick<
  Plan,
  'checkerOptions' | 'undeclared' | 'checksMismatches' | 'expectedExits' | 'logViolations'
>;

type Setting = WorkloadOptions & NodePlan & Pick<Plan, 'settings'>;

/**
 * Returns what a system is held to: its own declarations, and over them the user's options. Throws
 * `UsageError` if an option cannot be checked with this workload or in this world.
 */
export function planPromises(
  parts: Parts,
  choices: Omit<RunChoices, 'system'>,
  setting: Setting,
): Promises {
  const { system } = parts;
  const { expectedExit = [], logViolation = [] } = choices;
  if (expectedExit.length > 0) assertExitsExcusable(system, setting);
  if (logViolation.length > 0) assertLogPatterns(system, setting, logViolation);
  // A replay needs these patterns as they are.
  addPublicTexts([...expectedExit.map(String), ...logViolation]);
  const checksMismatches = !system.traits.mayCompareStaleValues;
  const { checkerOptions } = planCheckerOptions(parts, choices, { ...setting, checksMismatches });
  if (checkerOptions?.staleReads === 'followers') assertLeaderIsKnown(system);
  // The default lease is only what dtest asks for, and a service that is not asked has its own.
  const isLeaseUnknown =
    listCheckerFlags(parts.workload).includes('lease') &&
    (checkerOptions?.lease ?? setting.settings.lockLeaseMs) === undefined &&
    system.driver.ignoresLease?.() === true;
  return {
    checksMismatches,
    ...(expectedExit.length > 0 && { expectedExits: expectedExit }),
    ...(logViolation.length > 0 && { logViolations: logViolation }),
    ...(checkerOptions && { checkerOptions }),
    ...(isLeaseUnknown && { undeclared: ['lease'] }),
  };
}

function assertLeaderIsKnown({ name, driver, traits }: System): void {
  const isKnown = driver.reportsLeader ?? !traits.hasNoLeader;
  if (isKnown && !traits.asksAllNodes) return;
  throw new UsageError(
    `expected \`staleReads: 'followers'\` only if each client asks one node, which reports whether it leads, got the system "${name}"; add \`leader\` to its file, or use 'allow'`,
  );
}

function assertExitsExcusable({ simulation }: System, { world }: Setting): void {
  if (worldTraits[world].hasRealProcesses || simulation?.canExit !== true) return;
  throw new UsageError(
    'expected --expected-exit with real processes; a simulated node may exit only on a disk error, so leave it out',
  );
}

function assertLogPatterns({ name }: System, setting: Setting, sources: readonly string[]): void {
  if (!hasLogs(setting)) {
    throw new UsageError(
      `expected --log-violation only for real or simulated programs that dtest starts, got the system "${name}" in --world ${setting.world}; leave it out`,
    );
  }
  for (const source of sources) {
    blameInput(`expected a regular expression for --log-violation, got "${source}"`, () => {
      if (new RegExp(source).test('')) throw new Error('it matches every line');
    });
  }
}
