import { messageOf } from '../../core/message-of.ts';
import type { CleanOptions } from '../../core/cluster/world.ts';
import { isOrphaned } from '../shared/orphans.ts';
import { killProcessTree } from './process-tree.ts';
import { type ProcessEntry, processTable } from './process-table.ts';
import {
  type FoundRun,
  type RunRecord,
  findRuns,
  isAlive,
  removeRunFile,
  restoreRun,
} from './run-record.ts';
import { findMarkedProcesses, removeMarkedDirectory } from './run-mark.ts';
import { findSegments, removeSegments } from './shared-memory.ts';
import { removeThrottles } from './storage/throttle.ts';
import { unmountVolume } from './storage/volume.ts';
import { removeEmptyWorkDirectory } from './work-directory.ts';

/**
 * Kills the processes and removes the files of runs whose dtest has died. Returns one line per
 * action.
 */
export async function cleanRuns(
  options: CleanOptions,
  stateDir: string,
): Promise<readonly string[]> {
  const lines: string[] = [];
  const { record } = options;
  const runs = record === undefined ? await findRuns(stateDir) : [restoreRun(stateDir, record)];
  for (const run of runs) lines.push(...(await cleanRun(run, options)));
  return lines;
}

async function cleanRun(run: FoundRun, options: CleanOptions): Promise<readonly string[]> {
  const fail = (line: string): string[] => {
    options.onFailure?.(line);
    return [line];
  };
  if ('problem' in run) {
    return fail(
      `could not read ${run.path} (${run.problem}); kill the processes that it lists, then remove it`,
    );
  }
  const { path, record } = run;
  if (!isOrphaned(record, options)) return [];
  try {
    const lines = [...(await killProcesses(record)), ...(await removeDirectories(record))];
    await removeRunFile(path);
    return [...lines, `removed the record of run ${record.runId}`];
  } catch (error) {
    const reason = messageOf(error);
    return fail(
      `could not clean run ${record.runId} (${reason}); its record ${path} is still there`,
    );
  }
}

/**
 * Kills the recorded processes that are still alive, and then any others that carry the run's mark,
 * and removes their shared memory. A kill fault leaves it, because a node may recover from it.
 */
export async function killProcesses(record: RunRecord): Promise<readonly string[]> {
  const { runId, mark, processes } = record;
  const lines: string[] = [];
  const segments = [...(record.segments ?? [])];
  // SIGKILL also kills paused processes.
  const killGroup = ({ group }: ProcessEntry): Promise<void> =>
    killProcessTree(group, async (list) => {
      segments.push(...(await findSegments(list)));
    });
  for (const [name, process] of Object.entries(processes)) {
    const entry = (await isAlive(process)) ? await processTable.look(process.pid) : null;
    if (entry === null) continue;
    await killGroup(entry);
    lines.push(`ended ${name} of run ${runId} (process ${entry.pid})`);
  }
  for (const entry of await findMarkedProcesses(mark)) {
    await killGroup(entry);
    lines.push(`ended process ${entry.pid} of run ${runId}`);
  }
  for (const id of await removeSegments(segments)) {
    lines.push(`removed shared memory segment ${id} of run ${runId}`);
  }
  return lines;
}

async function removeDirectories({ runId, mark, folders, workDir }: RunRecord): Promise<string[]> {
  const lines: string[] = [];
  for (const group of await removeThrottles(mark)) lines.push(`removed ${group} of run ${runId}`);
  for (const directory of folders) {
    if (unmountVolume(directory))
      lines.push(`unmounted the volume in ${directory} of run ${runId}`);
    if (await removeMarkedDirectory(directory, mark))
      lines.push(`removed ${directory} of run ${runId}`);
  }
  await removeEmptyWorkDirectory(workDir);
  return lines;
}
