// Lets a fault wait until the connected majority of a role has acknowledged an update.
//
// The next fault may repair a quorum that hangs, before anyone has looked at it. If the system is
// expected to serve with this quorum, the wait therefore lasts until the end of the main phase, and
// phases/outages/stalled-quorum.ts then examines it. Any other wait is short, because a system that
// needs the nodes outside would be idle for the rest of the run.
import type { QuorumCut } from '../../core/faults/run-control.ts';
import { isFaultEvent } from '../../core/history/event.ts';
import { defaultElectionMs } from '../../core/simulation/environment.ts';
import type { Role } from '../../core/system/roles.ts';
import { isUpdate, listReads } from '../clients/operation-kinds.ts';
import { canDemandUpdate } from '../phases/outages/demand-update.ts';
import { assessFailover, explainMissingFailover } from '../phases/outages/failover-evidence.ts';
import { findExemptionToStayDown } from '../findings/judge.ts';
import { type RunContext, getCircumstances } from '../run-context.ts';
import type { Exemption } from '../waivers.ts';
import { findExemptionByPartner, findRole } from '../phases/outages/partner-roles.ts';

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
    let index = recorder.countEvents();
    return () =>
      recorder.since(index).some((event) => {
        index++;
        if (isFaultEvent(event) || !isUpdate(event, reads)) return false;
        if (event.phase === 'invoke') updating.add(event.process);
        return event.phase === 'ok' && updating.has(event.process);
      });
  }

  async #isExpectedToServe(cut: QuorumCut): Promise<boolean> {
    const context = this.#context;
    if (cut.outside.length === 0) return false;
    const role = findRole(context, cut.quorum[0] ?? '');
    const exemption = role && this.#findExemption(role, cut);
    if (exemption !== undefined) context.waivers.add('quorumProgress', exemption);
    if (role === undefined || exemption !== undefined) return false;
    // These are reasons of the moment, after which a later handover may still be examined.
    for (const node of context.cluster.nodes.filter(({ id }) => role.nodes.includes(id))) {
      const isHealthy = (await node.isRunning()) && node.getStart?.()?.failedCall === undefined;
      if (!isHealthy) return false;
    }
    return canDemandUpdate(context);
  }

  #findExemption(role: Role, { quorum }: QuorumCut): Exemption | undefined {
    const context = this.#context;
    const { test, workers } = context;
    const byPartner = findExemptionByPartner(context, role);
    if (byPartner !== undefined) return byPartner;
    if (role.hasStandbys === true) return { reason: 'the role has standbys' };
    // A load balancer may keep sending everything to a node that is cut off.
    if (!quorum.every((id) => workers.nodes.includes(id)))
      return { reason: 'clients do not reach each of its nodes directly' };
    const toStayDown = findExemptionToStayDown(getCircumstances(context));
    if (toStayDown !== undefined) return toStayDown;
    const [node = ''] = quorum;
    if (assessFailover(context, node) !== 'shown') return explainMissingFailover(context, node);
    if (this.#hasServedWithNewNodes || test.system.traits.leaderReports?.term === 'election')
      return undefined;
    return {
      reason: 'it had not yet served after a handover',
      remedy: "declare `leaderReports: { term: 'election' }`",
    };
  }
}

function waitForAbort(signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
}
