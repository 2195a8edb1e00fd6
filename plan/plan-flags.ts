import { relative } from 'node:path';
import type { Plan } from '../core/run/run.ts';
import { defaultOf } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { formatDuration } from './options/durations.ts';
import { hasDefaultFaults } from './default-time.ts';
import type { FlagValue } from './run-option.ts';
import { getDistanceDefaults } from './settings.ts';

// The values of the flags that do not correspond to one field of a plan.

export function formatSystemFlag({ system, systemFile }: Plan): FlagValue {
  return systemFile === undefined ? system : formatPath(systemFile.path);
}

export function formatNemesisFlag(plan: Plan): FlagValue {
  if (plan.nemesisSchedule !== undefined) return plan.nemesisSchedule;
  if (plan.nemesisFile !== undefined) return undefined;
  if (hasDefaultFaults(plan) || hasRoleFaults(plan)) return 'default';
  return plan.nemesis.join(',') || 'none';
}

export function formatNemesisIntervalFlag(plan: Plan): FlagValue {
  if (hasDefaultFaults(plan) || (plan.nemesisFile ?? plan.nemesisSchedule) !== undefined)
    return undefined;
  if (hasRoleFaults(plan)) return formatDuration(plan.nemesisIntervalMs);
  const isDefault = plan.nemesisIntervalMs === worldTraits[plan.world].faultIntervalMs;
  return isDefault && plan.mode !== 'liveness' ? undefined : formatDuration(plan.nemesisIntervalMs);
}

export function formatNemesisFileFlag({ nemesisFile }: Plan): FlagValue {
  return nemesisFile === undefined ? undefined : formatPath(nemesisFile);
}

export function formatUpgradeFlag({ upgrade }: Plan): FlagValue {
  if (upgrade === undefined) return undefined;
  const { image, settings } = upgrade;
  const changes = image === undefined ? settings : { image, ...settings };
  return Object.entries(changes).map((change) => change.join('='));
}

/** Lists the settings that differ from the system's defaults. The planted bug has its own flag. */
export function formatSetFlag(plan: Plan, system: System): FlagValue {
  const { settings, systemFile } = plan;
  const scaled = getDistanceDefaults(system, plan);
  return Object.entries(settings).flatMap(([name, value]) => {
    const spec = system.settings.find((each) => each.name === name);
    const isDefault = spec !== undefined && value === (scaled[name] ?? defaultOf(spec, settings));
    return (name === 'bug' && systemFile === undefined) || isDefault ? [] : `${name}=${value}`;
  });
}

function hasRoleFaults({ faults }: Plan): boolean {
  return faults.some(({ isSerial }) => isSerial);
}

/** Returns a path relative to the working directory, if it is inside it. */
function formatPath(path: string): string {
  const typed = relative('.', path);
  return typed.startsWith('..') ? path : `./${typed}`;
}
