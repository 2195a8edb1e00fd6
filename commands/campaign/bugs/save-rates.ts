import { type BugRates, writeRates } from '../../shared/bugs/campaign-rates.ts';
import { detectKind } from '../../../results/kinds.ts';
import type { BugTally } from './bug-tally.ts';
import { listRates } from './summarize-bugs.ts';

/** Writes into each saved run how often the campaign saw its bugs. Resolves with the write errors. */
export async function saveRates(bugs: BugTally): Promise<readonly string[]> {
  const byRun = new Map<string, BugRates[]>();
  for (const group of bugs.listGroups().filter(({ runs }) => runs > 0)) {
    const { scope, needs } = group;
    const campaigns = listRates(scope, group, bugs);
    for (const [{ bug, line }, path] of group.saved) {
      const ownAt = scope.combinations.findIndex(({ index }) => index === line.combination);
      const rates = { identity: bug.identity, campaigns, ownAt, ...(needs && { needs }) };
      byRun.set(path, [...(byRun.get(path) ?? []), rates]);
    }
  }
  const problems: string[] = [];
  for (const [path, rates] of byRun) {
    // A run from before a resume, or of a shard, may have been deleted.
    if (detectKind(path, ['run']) !== undefined) problems.push(...(await writeRates(path, rates)));
  }
  return problems;
}
