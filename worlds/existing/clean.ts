import { messageOf } from '../../core/message-of.ts';
import type { CleanOptions } from '../../core/cluster/world.ts';
import { attachToCluster } from './cluster.ts';
import {
  type FaultRecord,
  describeFaults,
  noFaults,
  readFaultRecords,
  saveFaultRecord,
} from './unhealed-faults.ts';
import { healFaults } from './heal.ts';

/** Heals the faults that runs left in existing clusters, because they were killed or a hook failed. */
export async function cleanExisting(
  options: CleanOptions,
  stateDir: string,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const record of await readFaultRecords(stateDir)) {
    if (options.isAlive(record.owner, record.runId)) continue;
    try {
      lines.push(await healRecord(record, options, stateDir));
    } catch (error) {
      lines.push(reportFailure(options, record, messageOf(error)));
    }
  }
  return lines;
}

async function healRecord(
  record: FaultRecord,
  options: CleanOptions,
  stateDir: string,
): Promise<string> {
  const { findSystem } = options;
  const { systemFile, runId, nodes } = record;
  if (systemFile === undefined || findSystem === undefined) {
    await saveFaultRecord(stateDir, { ...record, ...noFaults });
    return reportFailure(
      options,
      record,
      'its hooks were defined by a program; heal the cluster by hand',
    );
  }
  const system = await findSystem(systemFile);
  const { remaining, errors } = await healFaults(
    record,
    attachToCluster({ system, nodes, runId }),
    system,
  );
  await saveFaultRecord(stateDir, { ...record, ...remaining });
  if (errors.length > 0)
    return reportFailure(options, { ...record, ...remaining }, errors.join('; '));
  return `healed ${describeFaults(record)} of run ${runId}`;
}

function reportFailure({ onFailure }: CleanOptions, record: FaultRecord, reason: string): string {
  const line = `could not heal ${describeFaults(record)} of run ${record.runId}: ${reason}`;
  onFailure?.(line);
  return line;
}
