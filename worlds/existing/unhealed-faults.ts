import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Fault } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { ensureStateDirectory } from '../local/state-directory.ts';
import { removeInside, replaceInside } from '../../core/host/files.ts';

/** The faults that are active in an existing cluster. */
export interface UnhealedFaults {
  /** Whether any link is cut. */
  readonly links: boolean;
  readonly paused: readonly NodeId[];
  readonly killed: readonly NodeId[];
  /** Faults made by `defineNemesis`. */
  readonly custom?: readonly Fault[];
}

/** The on-disk record of a run's unhealed faults, from which `dtest clean` heals them if dtest is killed. */
export interface FaultRecord extends UnhealedFaults {
  readonly runId: string;
  readonly owner: string;
  /** The file that defines the hooks; absent if a program passed the system as a value. */
  readonly systemFile?: string;
  readonly nodes: readonly NodeId[];
}

/** Records outlive an installation of dtest, and a fault whose record is not found is never healed. */
const recordsDirectory = 'there';

export const noFaults: UnhealedFaults = { links: false, paused: [], killed: [], custom: [] };

/** Formats unhealed faults: `cut links, paused n1, killed n2, n3`. Empty if there are none. */
export function describeFaults({ links, paused, killed, custom = [] }: UnhealedFaults): string {
  return [
    ...(links ? ['cut links'] : []),
    ...(paused.length > 0 ? [`paused ${paused.join(', ')}`] : []),
    ...(killed.length > 0 ? [`killed ${killed.join(', ')}`] : []),
    ...custom.map(({ summary }) => summary),
  ].join(', ');
}

/** Reads the saved records of unhealed faults on existing clusters. */
export async function readFaultRecords(stateDir: string): Promise<readonly FaultRecord[]> {
  const directory = await ensureStateDirectory(stateDir, recordsDirectory);
  const names = (await readdir(directory)).filter((name) => name.endsWith('.json'));
  return Promise.all(
    names.map(
      async (name) => JSON.parse(await readFile(join(directory, name), 'utf8')) as FaultRecord,
    ),
  );
}

/** Writes the record atomically, or removes it if no fault is left. */
export async function saveFaultRecord(stateDir: string, record: FaultRecord): Promise<void> {
  const directory = await ensureStateDirectory(stateDir, recordsDirectory);
  const name = `${record.runId}.json`;
  if (describeFaults(record) === '') await removeInside(directory, name);
  else await replaceInside(directory, name, JSON.stringify(record));
}
