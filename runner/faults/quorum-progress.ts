// Lets a fault wait until the connected majority of a role has acknowledged an update.
//
// The next fault may repair a quorum that hangs, before anyone has looked at it. If the system is
// expected to serve with this quorum, the wait therefore lasts until the end of the main phase, and
// phases/outages/stalled-quorum.ts then examines it. Any other wait is short, because a system that
// needs the nodes outside would be idle for the rest of the run.
import type { QuorumCut } from '../../core/faults/run-control.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import { defaultElectionMs } from '../../core/simulation/environment.ts';
import { listRoles } from '../../core/system/roles.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import { canDemandUpdate } from '../phases/outages/demand-update.ts';
import { assessFailover } from '../phases/outages/failover-evidence.ts';
import { mayLoseNodes } from '../phases/readiness.ts';
import type { RunContext } from '../run-context.ts';

const pollsPerElection = 20;
/** The longest hit of a handover, and a few elections after it. */
const electionsPerRound = 8;

export class QuorumProgress {
  readonly #context: RunContext;
  /** Aborts when the faults are healed. */
  readonly #ended: AbortSignal;
  #awaited: QuorumCut | undefined;
  #isWorkloadOver = false;
  #isFrozen = false;
  #hasServedWithNewNodes = false;

  constructor(context: RunContext, ended: AbortSignal) {
    this.#context = context;
    this.#ended = ended;
  }

  /** See `RunControl.waitForProgress`. */
  async wait(cut: QuorumCut, signal: AbortSignal): Promise<void> {
    const { clock, plan } = this.#context.test;
    const pollMs = (plan.electionMs ?? defaultElectionMs) / pollsPerElection;
    const hasUpdated = this.#watchUpdates();
    const waitOneRound = async (until: AbortSignal): Promise<boolean> => {
      for (let polls = 0; polls < electionsPerRound * pollsPerElection && !until.aborted; polls++) {
        await clock.sleep(pollMs, until);
        if (hasUpdated() || this.#isFrozen) return true;
      }
      return false;
    };
    this.#awaited = cut;
    let isOver = await waitOneRound(signal);
    const mayStillServe = (): boolean => !this.#isWorkloadOver && !this.#ended.aborted;
    while (!isOver && mayStillServe() && (await this.#isExpectedToServe(cut)))
      isOver = await waitOneRound(this.#ended);
    if (this.#isFrozen) await waitForAbort(this.#ended);
    this.#hasServedWithNewNodes ||= isOver && cut.hasNewNodes;
    this.#awaited = undefined;
  }

  /** No update can come any more. A wait that went on would keep the later faults of a replay from beginning. */
  endWorkload(): void {
    this.#isWorkloadOver = true;
  }

  /**
   * Called at the end of the main phase. Returns the quorum that still owes an update, if there is
   * one, and keeps its fault waiting until all faults are healed.
   */
  async holdStalledQuorum(): Promise<QuorumCut | undefined> {
    const cut = this.#awaited;
    if (cut === undefined) return undefined;
    this.#isFrozen = true;
    return (await this.#isExpectedToServe(cut)) ? cut : undefined;
  }

  /** An update that began earlier may have been committed by the previous quorum. */
  #watchUpdates(): () => boolean {
    const { recorder, test } = this.#context;
    const reads = listReads(test.workload.reads);
    const updating = new Set<number>();
    let index = recorder.since(0).length;
    return () =>
      recorder.since(index).some((event) => {
        index++;
        if (isFaultEvent(event) || !isUpdate(event, reads)) return false;
        if (event.phase === 'invoke') updating.add(event.process);
        return event.phase === 'ok' && updating.has(event.process);
      });
  }

  async #isExpectedToServe({ quorum, outside }: QuorumCut): Promise<boolean> {
    const context = this.#context;
    const { test, cluster, workers } = context;
    // A leader that is cut off still reaches other roles, and may rightly keep their votes or a lease.
    const [role, ...otherRoles] = listRoles(test.plan);
    const isSelfContained = otherRoles.length === 0 && role?.hasStandbys !== true;
    // A load balancer may keep sending everything to a node that is cut off.
    const isReachable = quorum.every((id) => workers.nodes.includes(id));
    const claimsToServe =
      this.#hasServedWithNewNodes || test.system.traits?.leaderReports?.term === 'election';
    if (outside.length === 0 || !isSelfContained || !isReachable || !claimsToServe) return false;
    for (const node of cluster.nodes) {
      const isHealthy = (await node.isRunning()) && node.getStart?.()?.failedCall === undefined;
      if (!isHealthy) return false;
    }
    return (
      assessFailover(context) === 'shown' && !mayLoseNodes(context) && canDemandUpdate(context)
    );
  }
}

function waitForAbort(signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
}
