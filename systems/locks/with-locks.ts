import type { Settings } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import { bugSetting } from '../bug-setting.ts';
import { createStallTimer } from '../client-stalls.ts';
import { lockBugs } from './lock-bugs.ts';
import { type LockRules, createLockClient, lockOperations, lockRules } from './lock-client.ts';

/** The operations from which a lock is built. */
const needed = ['read', 'write', 'cas'];

/** Adds locks and planted lock bugs to a system that has registers but no native locks. */
export function withLocks(system: System): System {
  if (!canLock(system)) return system;
  const bugs = [...(system.bugs ?? []), ...lockBugs];
  return {
    ...withRules(system, selectRules),
    bugs,
    settings: [...system.settings.filter(({ name }) => name !== 'bug'), bugSetting(bugs)],
  };
}

/**
 * Adds lock operations to a system that has registers but no native locks, without the planted bugs
 * that `withLocks` adds. It is for custom systems, whose settings dtest must not extend.
 */
export function withPlainLocks(system: System): System {
  return canLock(system) ? withRules(system, () => lockRules) : system;
}

function canLock({ driver: { operations } }: System): boolean {
  return needed.every((op) => operations.includes(op)) && !operations.includes('acquire');
}

function withRules(system: System, rules: (settings: Settings) => LockRules): System {
  return {
    ...system,
    driver: {
      ...system.driver,
      operations: [...system.driver.operations, ...lockOperations],
      connect: async (node, options) =>
        createLockClient(
          await system.driver.connect(node, options),
          options.clock,
          rules(options.settings),
          createStallTimer(options),
        ),
    },
  };
}

function selectRules({ bug }: Settings): LockRules {
  return lockBugs.find(({ name }) => name === bug)?.rules ?? lockRules;
}
