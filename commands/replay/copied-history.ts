// A history that names its test is replayed as the run that it was copied from.
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../core/failure.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { openSource } from '../../histories/check/history-source.ts';
import { readTestRecord } from '../../histories/formats/test-record.ts';
import { toRunDirectory } from '../../results/run-directory.ts';
import { listSentOperations } from '../../runner/schedule/explicit-plan.ts';
import { type SavedRun, loadHistoryFile } from '../shared/runs/open-run.ts';
import { getFileOrigin } from '../shared/saved-data/trust.ts';
import { isFile } from '../../results/kinds.ts';

/**
 * Opens a history file as a saved run without results, logs or status samples. Resolves with undefined
 * if the file has no record of its test.
 */
export async function openCopiedHistory(path: string): Promise<SavedRun | undefined> {
  // A pipe can be read only once.
  if (!isFile(path)) return undefined;
  await using source = await openSource(path);
  const record = readTestRecord(source);
  if (record === null) return undefined;
  const { plan, dtest, hasListedOperations } = record;
  if (!Object.hasOwn(worldTraits, plan.world) || !Array.isArray(plan.faults))
    throw new UsageError(`expected a world and faults in the first line of ${path}, got none`);
  const history = loadHistoryFile(source.path);
  const sent = { plan, history, statusSamples: [], mainEndNs: 1e6 * plan.timeMs };
  return {
    directory: toRunDirectory(resolve(path)),
    origin: getFileOrigin(path),
    history,
    isCopy: true,
    test: {
      schema: 2,
      name: `${plan.workload}-${plan.system}`,
      // It identifies the file among the replays of the results directory.
      startedAt: statSync(path).mtime.toISOString(),
      command: '',
      plan: hasListedOperations ? { ...plan, operations: listSentOperations(sent) } : plan,
      facts: { dtest },
    },
  };
}
