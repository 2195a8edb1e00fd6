import type { Exploration } from '../reports/exploration/exploration.ts';
import { renderExplorationJunit } from '../reports/exploration/junit.ts';
import { renderExplorationPage } from '../reports/exploration/page.ts';
import type { PinFormat } from '../reports/exploration/text.ts';
import { jsonArtifact, tryWriteArtifacts } from '../results/run-directory.ts';

/** Writes an exploration and its reports to its directory. Returns a line for each failed write. */
export async function saveExploration(
  exploration: Exploration,
  formatPin: PinFormat,
): Promise<readonly string[]> {
  return tryWriteArtifacts(exploration, [
    jsonArtifact('exploration.json', exploration),
    { path: 'junit.xml', content: renderExplorationJunit(exploration, formatPin) },
    { path: 'report.html', content: await renderExplorationPage(exploration, formatPin) },
  ]);
}
