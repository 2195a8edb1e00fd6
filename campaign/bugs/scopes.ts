import type { BugFile } from '../../api/bugs/bug-file.ts';
import {
  type BugScope,
  formatScope,
  hasSettingsOf,
  readSystemBugs,
} from '../../api/bugs/project-bugs.ts';
import { type SeedPlan, listChangedSettings, toPlanFlags } from '../../api/bugs/seed-plan.ts';
import type { Planner } from '../combinations.ts';

/** The combinations of a campaign that have one system and the same settings, and what their project remembers. */
export interface CampaignScope extends BugScope {
  readonly remembered: readonly BugFile[];
  /** The fixed bugs of the system whose settings no scope of the campaign has. Only its first scope lists them. */
  readonly fixedElsewhere: readonly BugFile[];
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
      const files = await readSystemBugs(scope.system);
      const ofSystem = combinations
        .map((each) => each.scope)
        .filter((each) => identifySystem(each) === identifySystem(scope));
      const isElsewhere = (file: BugFile): boolean =>
        file.status === 'fixed' && !ofSystem.some((each) => hasSettingsOf(file, each));
      return {
        ...scope,
        remembered: files.filter((file) => hasSettingsOf(file, scope)),
        fixedElsewhere: ofSystem[0] === scope ? files.filter(isElsewhere) : [],
        combinations: group,
      };
    }),
  );
}

function identifySystem({ system }: BugScope): string {
  return formatScope({ system, settings: {} });
}
