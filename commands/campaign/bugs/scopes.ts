import {
  type BugDirectory,
  getBugDirectory,
  readBugDirectory,
} from '../../shared/bugs/bug-directory.ts';
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import {
  type BugScope,
  formatScope,
  listLogLines,
  selectBugs,
} from '../../shared/bugs/project-bugs.ts';
import { type SeedPlan, listChangedSettings, toPlanFlags } from '../../shared/bugs/seed-plan.ts';
import { type Planner, extendPlanner } from '../combinations.ts';
import { listKnownNeeds } from './avoid-known.ts';

/** The combinations of a campaign that have one system and the same settings, and what their project remembers. */
export interface CampaignScope extends BugScope {
  readonly remembered: readonly BugFile[];
  /** By path, the directory of the system's bugs, and that of the working directory, from which a system file may have moved. */
  readonly directories: ReadonlyMap<string, BugDirectory>;
  readonly combinations: readonly ScopedCombination[];
}

export interface ScopedCombination {
  readonly index: number;
  readonly planner: Planner;
  readonly plan: SeedPlan & { readonly isBred?: true };
}

/** Groups the combinations of a campaign. Throws `UsageError` if a bug file is invalid. */
export function loadScopes(planners: readonly Planner[]): Promise<readonly CampaignScope[]> {
  const combinations = planners.map((planner, index) => {
    const { workload, words, parents = [] } = planner.combination;
    const flags = toPlanFlags(words);
    const { system } = planner.parts;
    const plan = { workload, flags, ...(parents.length > 0 && { isBred: true as const }) };
    return {
      scope: { system, settings: listChangedSettings(flags, system) },
      index,
      planner,
      plan,
    };
  });
  const groups = Map.groupBy(combinations, ({ scope }) => formatScope(scope));
  return Promise.all(
    [...groups.values()].map(async (group) => {
      const [{ scope }] = group as [(typeof group)[number]];
      const own = getBugDirectory(scope.system);
      const directories = new Map<string, BugDirectory>();
      for (const path of new Set([own, getBugDirectory({})]))
        directories.set(path, await readBugDirectory(path));
      const remembered = selectBugs(directories.get(own)?.files ?? [], scope);
      return { ...scope, remembered, directories, combinations: group };
    }),
  );
}

/**
 * Records in each combination of a new campaign what its runs must know of the project's bugs. Shards,
 * queue workers and a resumed campaign then derive the same run from a seed without reading those files.
 */
export async function applyKnownBugs(planners: readonly Planner[]): Promise<readonly Planner[]> {
  const applied = [...planners];
  for (const { remembered, combinations } of await loadScopes(planners)) {
    const knownNeeds = listKnownNeeds(remembered);
    const watchedLines = listLogLines(remembered);
    for (const { index, planner } of combinations) {
      const { nemesis, nemesisFile, nemesisSchedule } = planner.planFor(0);
      // A schedule is the user's own list of faults, and a run without one of them would not follow it.
      const canAvoid =
        knownNeeds.length > 0 &&
        nemesis.length > 0 &&
        (nemesisFile ?? nemesisSchedule) === undefined;
      applied[index] = extendPlanner(planner, {
        ...(remembered.some(({ status }) => status === 'known') && { hasKnownBugs: true }),
        ...(canAvoid && { knownNeeds }),
        ...(watchedLines.length > 0 && { watchedLines }),
      });
    }
  }
  return applied;
}
