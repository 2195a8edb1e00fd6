import { UsageError } from '../../core/failure.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { readBugFile } from '../shared/bugs/bug-file.ts';
import { nameSystem, readProjectBugs } from '../shared/bugs/project-bugs.ts';
import { admitBugSystem } from '../shared/bugs/replay-arguments.ts';
import {
  createSeedPlanner,
  getPlanWorld,
  listChangedSettings,
  withSettings,
} from '../shared/bugs/seed-plan.ts';
import { readPackageJson } from '../../core/host/package-root.ts';
import { assertUnmasked } from '../../plan/masked-settings.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { resolveParts } from '../../plan/registry/parts.ts';
import type { WorldChooser } from '../../plan/worlds/worlds.ts';
import { type ReplayChoices, rejectHistoryOptions } from './options.ts';
import type { ReplaySource } from './saved-source.ts';

/** Opens a remembered bug, and applies `--system`, `--set` and `--world` to its plan. */
export async function openBug(
  path: string,
  options: ReplayChoices,
  chooseWorld: WorldChooser,
  progress: ProgressOptions,
): Promise<ReplaySource> {
  const file = await readBugFile(path);
  rejectHistoryOptions(options);
  if ((options.nemesisFile ?? options.rtt ?? options.regions) !== undefined) {
    throw new UsageError(
      'expected no --nemesis-file, --rtt or --regions with a bug file, whose rate holds only for its own plan; replay a saved run with them',
    );
  }
  const system = await findSystem(options.system ?? admitBugSystem(file));
  const savedWorld = getPlanWorld(file.plan);
  if (!worldTraits[savedWorld].startsNodes && options.system === undefined) {
    throw new UsageError(
      'expected --system FILE, because this bug would write to an existing cluster and inject faults many times; name its file as for dtest run',
    );
  }
  const { world } = await chooseWorld(options.world ?? savedWorld, system, options);
  const flags = {
    ...withSettings(file.plan.flags, options.set ?? []),
    world: world.name,
  };
  const parts = resolveParts(file.plan.workload, system);
  const planner = await createSeedPlanner(flags, parts, { ...progress, bug: file });
  const plan = planner(file.plan.seed ?? 0);
  assertUnmasked(plan.settings);

  const before = listChangedSettings(file.plan.flags, system);
  const now = listChangedSettings(flags, system);
  const changes = [
    ...(nameSystem(system) === file.system ? [] : [system.name]),
    ...(world.name === savedWorld ? [] : [`the world ${flags.world}`]),
    ...Object.keys({ ...before, ...now })
      .filter((name) => before[name] !== now[name])
      .map((name) => `${name}=${now[name] ?? plan.settings[name] ?? ''}`),
  ];
  const { dtest = readPackageJson().version } = file.measured;
  const notes = [
    ...(changes.length > 0 ? [maskSecrets(`changed to ${changes.join(', ')}`)] : []),
    ...(dtest === readPackageJson().version ? [] : [`dtest ${dtest} measured this plan's rate`]),
  ];
  const remembered = await readProjectBugs({ system, settings: file.settings });
  return {
    plan,
    planner,
    parts,
    losses: [],
    sent: 0,
    notes,
    isChanged: changes.length > 0,
    followed: { bug: file, remembered, file },
  };
}
