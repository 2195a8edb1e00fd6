import { assertUnmasked } from '../../plan/masked-settings.ts';
import { isWorldName, worldTraits } from '../../core/cluster/world-traits.ts';
import { parseSetting } from '../../plan/settings.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { type ReplayChoices, rejectHistoryOptions } from '../replay/options.ts';
import { getCurrentProject } from '../shared/saved-data/project.ts';
import {
  type Origin,
  admitSystemFile,
  assertSettingsTrusted,
  findOrigin,
} from '../shared/saved-data/trust.ts';
import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import { resultKinds } from '../../results/kinds.ts';
import { parsePin } from './cases.ts';
import { exploreScenarios } from './explore.ts';
import { pickDurations } from './inputs.ts';
import { loadScenarios } from './load-file.ts';
import { readExploration } from './read-exploration.ts';

const unknownSettings =
  'the exploration has not recorded its settings, so a case that passes now may not be fixed; repeat them with --set';

/** Runs the failed and inconclusive cases of a saved exploration again, as a new exploration. */
export async function replayExploration(
  path: string,
  options: ReplayChoices,
  progress: ProgressOptions<string>,
): Promise<Exploration> {
  const { world = 'local', set = [], times, store } = options;
  rejectHistoryOptions(options);
  if (options.nemesisFile !== undefined) {
    throw new UsageError('expected --nemesis-file only with a run or a history; leave it out');
  }
  const saved = await readExploration(path);
  const { inputs } = saved;
  if (!isWorldName(world) || !('intercept-statements' in worldTraits[world].mechanisms))
    throw new UsageError(`expected --world local for an exploration, got ${world}`);
  const failed = saved.scenarios.filter(({ failures }) => failures.length > 0);
  if (failed.length === 0) {
    throw new UsageError(
      `expected an exploration with a failed case, but ${path} has none; dtest explore searches again`,
    );
  }
  const origin = findOrigin([path], resultKinds.exploration.marker);
  const file = options.system ?? admitFile(saved, origin);
  const system = await findSystem(file);
  const settings = { ...inputs?.settings, ...Object.fromEntries(set.map(parseSetting)) };
  if (inputs !== undefined) assertSettingsTrusted(settings, system, { ...options, origin });
  assertUnmasked(settings);
  const known = await loadScenarios(file);
  const scenarios = failed.map(
    ({ name }) => [name, lookUp(`scenario of ${file}`, known, name)] as const,
  );
  const pins = failed.map(({ name, failures }) => {
    // A scenario that failed without faults has no pin, and is explored again.
    const cases = failures.flatMap(({ pin }) => (pin === '' ? [] : parsePin(pin)));
    return [name, Array.from({ length: times }, () => cases).flat()] as const;
  });
  return exploreScenarios(file, Object.fromEntries(scenarios), {
    ...progress,
    ...pickDurations(inputs?.durations),
    set: settings,
    configured: { expectedExit: inputs?.expectedExits, logViolation: inputs?.logViolations },
    store,
    file,
    warnings: inputs === undefined ? [unknownSettings] : [],
    pinsByScenario: new Map(pins),
  });
}

function admitFile({ path, inputs }: Exploration, origin: Origin): string {
  if (inputs?.file !== undefined) return admitSystemFile(inputs.file, origin, getCurrentProject());
  const advice =
    inputs === undefined
      ? 'it has not recorded that; add --system FILE and each --set of the original command, which its junit.xml shows'
      : 'a program called `explore`; give that call the `pin` that dtest report shows, or name a file with --system';
  throw new UsageError(
    `expected the exploration in ${path} to name the file of its scenarios, but ${advice}`,
  );
}
