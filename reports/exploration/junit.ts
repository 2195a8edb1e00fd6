import { formatClassName, junitDocument } from '../junit-document.ts';
import type { Exploration } from '../../core/run/exploration.ts';
import type { Outcome } from '../../core/verdict/exit-codes.ts';
import { getExplorationOutcome } from './outcome.ts';
import { type PinFormat, listScenarioElements } from './document.ts';
import { formatElements } from '../document/verbose.ts';

/** Renders `junit.xml` with one test case per scenario. An unknown verdict must not pass CI. */
export function renderExplorationJunit(
  exploration: Exploration,
  formatPin: PinFormat,
  command: string,
  outcome: Outcome = getExplorationOutcome(exploration),
): string {
  const { system, startedAt, elapsedMs, scenarios, path } = exploration;
  return junitDocument({
    name: `explore ${system}`,
    className: formatClassName('explore', system),
    outcome,
    startedAt,
    seconds: elapsedMs / 1000,
    properties: { command },
    cases: scenarios.map((scenario) => {
      const { name, valid, reason } = scenario;
      const text = formatElements(listScenarioElements(scenario, formatPin), {
        width: Infinity,
      }).join('\n');
      const problem = { kind: 'failure', type: valid, message: reason, text } as const;
      return {
        name,
        seconds: scenario.elapsedMs / 1000,
        problem: valid === 'valid' ? null : problem,
      };
    }),
    output: `${path}/report.html`,
  });
}
