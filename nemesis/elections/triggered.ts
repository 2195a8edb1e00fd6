import type { ElectionContext, ElectionTrigger } from '../../core/faults/election-triggers.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { settleAll } from '../../core/concurrent/settle-all.ts';
import { getNode } from '../targets.ts';
import { type AmbushContext, repeatFor, repeatUntil } from './context.ts';
import type { HeldLinks } from './held-links.ts';
import { hasSimulatedPower, requirePowerControl } from '../simulated-machines.ts';

/** A leader that is to commit something is spared until it has acknowledged this many updates. */
const minUpdates = 2;
const maxServingMs = 800;
/** Gives the first leader operations in every stage of replication. */
const warmUpMs = 100;
/** Lets the first requests of clients reach a new leader before its peers respond. */
const requestMs = 25;
/** More would overwrite the evidence of what earlier leaders did. */
const maxUpdatesPerTerm = 3;
/** A node that has missed a term can campaign for it only if it is back before the voters. */
const headStartMs = 200;
const maxFailedTerms = 2;

/**
 * Applies a trigger to nodes whose state dtest cannot see. Each message waits until its sender has reported
 * its role, so a new leader is known before any other node has heard from it.
 */
export class TriggeredAmbush implements ElectionContext {
  readonly nodes: ElectionContext['nodes'];
  readonly rng: ElectionContext['rng'];
  readonly #context: AmbushContext;
  readonly #links: HeldLinks;
  #cutOff: readonly NodeId[] = [];
  #isolatedCount = 0;
  #isSpared = (): boolean => false;
  #mayRestart = false;
  #restarts: Promise<void> = Promise.resolve();

  constructor(context: AmbushContext, links: HeldLinks) {
    this.nodes = context.nodes;
    this.rng = context.rng;
    this.#context = context;
    this.#links = links;
  }

  /** Isolates this many leaders, and lets the next one serve. */
  async run(trigger: ElectionTrigger, leaderCount: number, mayRestart: boolean): Promise<void> {
    const context = this.#context;
    const { standings } = context;
    this.#mayRestart = mayRestart;
    try {
      await repeatFor(warmUpMs, () => this.#links.advance(), context);
      while (this.#isolatedCount < leaderCount) {
        const before = this.#isolatedCount;
        const step = (): Promise<void> => this.#forward(trigger);
        if (!(await repeatUntil(() => this.#isolatedCount > before, step, context))) return;
      }
      const { length } = standings.leaders;
      await repeatUntil(
        () => standings.leaders.length > length,
        () => this.#forward(),
        context,
      );
      this.#spareLeader();
      await repeatUntil(
        () => !this.#isSpared(),
        () => this.#links.advance(),
        context,
      );
    } finally {
      await this.#restarts;
    }
  }

  standing(node: NodeId): ReturnType<ElectionContext['standing']> {
    const { standings } = this.#context;
    const standing = standings.get(node);
    // Reported terms may be absent or late, so each leadership counts as one.
    return standing && { role: standing.role, term: standings.leaders.lastIndexOf(node) + 1 };
  }

  cutPower(): void {
    // A kill would take the held vote with it, so `isolate` restarts the voters once they have elected.
  }

  isolate(node: NodeId): void {
    const missed = this.#cutOff;
    const isFirst = this.#isolatedCount === 0;
    const others = this.rng.shuffle(this.nodes.filter((other) => other !== node));
    const maxCompanions = Math.max(0, Math.floor((this.nodes.length - 1) / 2) - 1);
    const needsRivals = this.#mayRestart && !isFirst;
    const side = [node, ...others.slice(0, needsRivals ? 0 : this.rng.int(0, maxCompanions))];
    if (this.#mayRestart || this.rng.float() < 0.5) this.#links.loseStopped();
    this.#cut([side], node);
    if (!this.#mayRestart) return;
    // A former leader that kept running would use up the next term in campaigns that nobody hears.
    this.#restarts = this.#restarts.then(() =>
      isFirst ? this.#kill(side) : this.#restart(others, missed),
    );
    // `run` reports the failure.
    this.#restarts.catch(() => undefined);
  }

  delayMessages(nodes: readonly NodeId[]): void {
    const { standings } = this.#context;
    const leader = nodes.find((node) => node === standings.leaders.at(-1));
    if (leader === undefined) {
      this.#cut(
        nodes.map((node) => [node]),
        undefined,
      );
      this.#spareLeader();
      return;
    }
    // A real run has few terms, so the next quorum always includes all that were left out.
    const informed = this.nodes.filter((node) => node !== leader && !this.#cutOff.includes(node));
    const side = [leader, ...this.rng.shuffle(informed)].slice(0, nodes.length);
    this.#cut(
      side.map((node) => [node]),
      leader,
    );
  }

  #spareLeader(): void {
    const { clock, run } = this.#context;
    const wanted = run.clients.countAcknowledged() + minUpdates;
    const endNs = clock.nowNs() + maxServingMs * 1e6;
    this.#isSpared = () => run.clients.countAcknowledged() < wanted && clock.nowNs() < endNs;
  }

  #cut(sides: readonly (readonly NodeId[])[], leader: NodeId | undefined): void {
    const { record } = this.#context;
    this.#links.cut(sides);
    this.#cutOff = sides.flat();
    const others = this.#cutOff.filter((node) => node !== leader).join(', ');
    if (leader === undefined) {
      if (others !== '')
        record(`${others} cut off, leaving the leader a bare majority`, 'bareMajorities');
      return;
    }
    const step = `leader ${leader} cut off${others && ` with ${others}`}`;
    if (this.#isolatedCount++ === 0) record(step, 'isolatedLeaders');
    else record(`new ${step}`, 'isolatedNewLeaders');
  }

  async #forward(trigger?: ElectionTrigger): Promise<void> {
    const links = this.#links;
    const { standings, run, clock } = this.#context;
    const sent = (await links.advance()).filter((link) => !links.isCut(link));
    if (this.#isSpared()) return;
    const asking = standings.refresh(sent.map(({ from }) => from));
    // On a busy machine, the wait itself can make every election time out.
    const isVacant = this.#cutOff.includes(standings.leaders.at(-1) ?? '');
    if (isVacant && standings.countTermsWithoutLeader() <= maxFailedTerms) await asking;
    const winner = standings.takeNewLeader();
    if (winner !== undefined) {
      run.clients.restrictTo(winner, maxUpdatesPerTerm);
      await clock.sleep(requestMs);
    }
    for (const link of this.rng.shuffle(sent)) {
      if (!links.isCut(link)) trigger?.sends(link.from);
      if (!links.isCut(link)) links.deliver(link, links.round);
    }
  }

  async #kill(ids: readonly NodeId[]): Promise<void> {
    const { cluster } = this.#context;
    // Where a power loss costs nothing, it also finds a vote that was written but not synced.
    await settleAll(
      hasSimulatedPower(cluster)
        ? requirePowerControl(cluster, ids).map((node) => node.losePower())
        : ids.map((id) => getNode(cluster, id).kill()),
    );
  }

  async #restart(ids: readonly NodeId[], first: readonly NodeId[]): Promise<void> {
    const { cluster, clock, record } = this.#context;
    const nodes = ids.map((id) => getNode(cluster, id));
    await this.#kill(ids);
    record(`${ids.toSorted().join(', ')} restarted`, 'voterRestarts');
    await settleAll(
      nodes.map(async (node) => {
        if (!first.includes(node.id)) await clock.sleep(headStartMs);
        await node.start();
      }),
    );
  }
}
