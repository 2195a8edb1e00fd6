import type { Plan } from '../core/run/run.ts';
import { listWorldsWith, worldTraits } from '../core/cluster/world-traits.ts';
import type { System } from '../core/system/system.ts';
import { UsageError } from '../core/failure.ts';
import { assertValidSettings } from './worlds/compatibility.ts';
import { parseSetting, resolveSettings } from './settings.ts';

/**
 * Parses `--upgrade-to` into the settings and image that nodes are upgraded to. Throws `UsageError`
 * if only one of the flag and the `upgrade` fault is given.
 */
export function chooseUpgrade(
  assignments: readonly string[],
  system: System,
  plan: Pick<Plan, 'nemesis' | 'world' | 'settings' | 'nodes'>,
): Pick<Plan, 'upgrade'> {
  const isPlanned = plan.nemesis.some((name) => name.split(':')[0] === 'upgrade');
  if (!isPlanned && assignments.length === 0) return {};
  if (!isPlanned)
    throw new UsageError('expected the fault "upgrade" with --upgrade-to; add --nemesis upgrade');
  if (assignments.length === 0) {
    throw new UsageError(
      'expected a second version for the fault "upgrade", got none; add --upgrade-to image=app:2, or a setting: --upgrade-to version=2',
    );
  }
  const wrong = assignments.find((text) => text.indexOf('=') <= 0);
  if (wrong !== undefined)
    throw new UsageError(`expected --upgrade-to image=NAME or name=value, got "${wrong}"`);
  const { image, ...settings } = Object.fromEntries(assignments.map(parseSetting));
  if (image !== undefined && !worldTraits[plan.world].runsImages) {
    const worlds = listWorldsWith(({ runsImages }) => runsImages);
    throw new UsageError(
      `--upgrade-to image=${image} needs --world ${worlds.join(' or ')}, got ${plan.world}`,
    );
  }
  assertValidSettings(
    system,
    resolveSettings(system, Object.entries({ ...plan.settings, ...settings })),
    plan.nodes,
  );
  return { upgrade: { settings, ...(image === undefined ? {} : { image }) } };
}
