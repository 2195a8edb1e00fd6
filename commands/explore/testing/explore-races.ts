import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expectFits } from '../../../cli/shared/ci/testing/schemas.ts';
import type { ScenarioResult } from '../../../core/run/exploration.ts';
import type { DefinedSystem } from '../../../systems/custom/definition.ts';
import { exploreScenarios } from '../explore.ts';
import type { RequestList, Scenario } from '../scenario.ts';

/** Explores the races of a scenario, and resolves with its result whatever the verdict is. */
export async function exploreRaces<Role extends string, Fixture>(
  system: DefinedSystem<Role>,
  scenario: Scenario<NoInfer<Role>> | RequestList<NoInfer<Role>, Fixture>,
): Promise<ScenarioResult> {
  const store = mkdtempSync(join(tmpdir(), 'dtest-races-'));
  try {
    const scenarios = { main: scenario as Scenario | RequestList };
    const exploration = await exploreScenarios(system, scenarios, {
      store,
      faults: 'none',
      preemptions: 1,
    });
    expectFits('exploration.json', exploration);
    return exploration.scenarios[0] as ScenarioResult;
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}
