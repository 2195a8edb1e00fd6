// Lets a fault wait until the connected majority of a role has acknowledged an update.
import type { QuorumCut } from '../../core/faults/run-control.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import type { RunContext } from '../run-context.ts';

const pollsPerElection = 20;
/** A system that needs the nodes outside would otherwise be idle for the rest of the run. */
const maxElections = 8;

export async function waitForProgress(
  { test, recorder }: RunContext,
  _cut: QuorumCut,
  signal: AbortSignal,
): Promise<void> {
  const { clock, plan, workload } = test;
  const { electionMs = 1000 } = plan;
  const reads = listReads(workload.reads);
  const updating = new Set<number>();
  let index = recorder.since(0).length;
  for (let polls = 0; polls < maxElections * pollsPerElection && !signal.aborted; polls++) {
    await clock.sleep(electionMs / pollsPerElection, signal);
    for (const event of recorder.since(index)) {
      index++;
      if (isFaultEvent(event) || !isUpdate(event, reads)) continue;
      if (event.phase === 'invoke') updating.add(event.process);
      if (event.phase === 'ok' && updating.has(event.process)) return;
    }
  }
}
