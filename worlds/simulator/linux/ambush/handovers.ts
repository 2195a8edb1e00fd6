// Carries out the handovers that nemesis/handovers/ draws. Only the simulator can change the links
// and hit a node in the same instant, and only it sees the storage calls of the start that follows.
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import { slowParts } from '../../../../core/faults/ambush.ts';
import type {
  HandoverControl,
  HandoverHit,
  HitMoment,
  QuorumChange,
} from '../../../../core/faults/handover.ts';
import type { NodeEvent } from '../node-event.ts';
import type { AmbushOptions, Target } from './actions.ts';

/**
 * Computation takes no virtual time, so background work such as a snapshot is over before a handover
 * can meet it. A few rare kinds of syncs therefore take several elections. With a higher `share`, the
 * nodes would mostly wait for their disks.
 */
const slowSyncs = { share: 0.15, chance: 0.5, rarity: 10, minElections: 0.5, maxElections: 4.5 };
/** No further fault begins later than this after a hit, so that a quorum that hangs is healthy. */
const electionsAtRisk = 4;
const storageEvents = new Set<NodeEvent['kind']>(['syncing', 'synced', 'file', 'write']);

interface Watch {
  readonly node: NodeId;
  readonly event: HitMoment['event'];
  readonly act: () => void;
  eventsLeft: number;
}

export class Handovers {
  readonly #options: AmbushOptions;
  readonly #cancelTimers: (() => void)[] = [];
  readonly #syncCounts = new Map<string, number>();
  /** The machines of the role, while handovers go on. */
  readonly #machines = new Set<Target>();
  #cutOff: readonly NodeId[] = [];
  #atRiskUntilNs = -Infinity;
  #secondCrash: { readonly hit: HandoverHit; callsLeft: number } | undefined;
  #watch: Watch | undefined;

  constructor(options: AmbushOptions) {
    this.#options = options;
  }

  createControl(machines: readonly Target[]): HandoverControl {
    const find = (node: NodeId): Target => machines.find(({ id }) => id === node) as Target;
    return {
      changeQuorum: (change) => {
        for (const node of [...change.leaving, ...change.staying, ...change.joining])
          this.#machines.add(find(node));
        this.#changeQuorum(change);
      },
      hitNode: (hit) => this.#hit(find(hit.node), hit),
      watchNode: (node, { event, skipped }, act) => {
        this.#watch = { node, event, act, eventsLeft: skipped };
        return () => (this.#watch = undefined);
      },
      endHandovers: () => this.#end(),
    };
  }

  observe(machine: Target, { kind, name }: NodeEvent): void {
    const watch = this.#watch;
    if (watch?.node === machine.id && watch.event === kind && watch.eventsLeft-- === 0) {
      watch.act();
      return;
    }
    if (this.#options.time.nowNs() > this.#atRiskUntilNs || !this.#machines.has(machine)) return;
    const crash = this.#secondCrash;
    if (crash?.hit.node === machine.id && storageEvents.has(kind) && crash.callsLeft-- === 0)
      this.#crashAgain(machine, crash.hit.action === 'power');
    if (kind === 'syncing') this.#delayRareSync(machine, name);
  }

  #crashAgain(machine: Target, losesPower: boolean): void {
    const why = 'again after a handover';
    if (this.#admit(machine, `${losesPower ? 'lost power' : 'killed'} (${why})`))
      machine.crash({ why, losesPower });
  }

  #admit({ id }: Target, what: string): boolean {
    return this.#options.time.admitAct({ kind: 'ambush', nodes: [id], text: `${id} ${what}` });
  }

  #changeQuorum({ leaving, staying, joining, joinAfterMs, bridgeMs }: QuorumChange): void {
    const [pivot] = staying;
    let sides = [leaving, staying, joining];
    let bridge = bridgeMs > 0 ? pivot : undefined;
    this.#cutOff = leaving;
    this.#note(
      leaving,
      `cut off${bridge === undefined ? '' : `, except from ${pivot}`} (handover)`,
    );
    this.#separate(sides, bridge);
    this.#schedule(joinAfterMs, () => {
      sides = [leaving, [...staying, ...joining]];
      this.#note(joining, 'reconnected (handover)');
      this.#separate(sides, bridge);
    });
    if (bridge === undefined) return;
    this.#schedule(bridgeMs, () => {
      bridge = undefined;
      this.#note(leaving, `cut off from ${pivot} too`);
      this.#separate(sides, bridge);
    });
  }

  /** Holds the packets between the sides, except between the bridge and the first side. */
  #separate(sides: readonly (readonly NodeId[])[], bridge: NodeId | undefined): void {
    const findSide = (node: NodeId | null): number =>
      node === null ? -1 : sides.findIndex((side) => side.includes(node));
    this.#options.backlog.holdInstead(({ from, to }) => {
      const ends = [findSide(from.node), findSide(to.node)];
      if (ends.includes(-1) || ends[0] === ends[1] || !from.hasLinkTo(to)) return false;
      return !(ends.includes(0) && (from.node === bridge || to.node === bridge));
    });
  }

  #hit(machine: Target, hit: HandoverHit): void {
    const { time, electionMs } = this.#options;
    const { durationMs } = hit;
    const why = 'handover';
    this.#machines.add(machine);
    this.#atRiskUntilNs = time.nowNs() + 1e6 * electionsAtRisk * electionMs;
    this.#secondCrash = undefined;
    if (hit.action === 'stall') {
      machine.note(`${slowParts[hit.part]} for ${Math.round(durationMs)} ms (${why})`);
      machine.slowParts.begin({ ...hit, maxLagMs: 0 });
      return;
    }
    if (hit.action === 'pause') {
      machine.suspend(why);
    } else {
      machine.slowParts.end();
      machine.crash({ why, losesPower: hit.action === 'power', staysDown: durationMs > 0 });
      this.#secondCrash = { hit, callsLeft: hit.crashesAgainAfter ?? Infinity };
    }
    this.#schedule(durationMs, () => machine.wake());
  }

  #end(): void {
    for (const cancel of this.#cancelTimers.splice(0)) cancel();
    for (const machine of this.#machines) {
      machine.wake();
      machine.slowParts.end();
    }
    this.#note(this.#cutOff, 'reconnected');
    this.#cutOff = [];
    this.#machines.clear();
    this.#watch = undefined;
    this.#atRiskUntilNs = -Infinity;
    this.#options.backlog.flush();
  }

  #delayRareSync(machine: Target, path: string): void {
    const { rng, electionMs } = this.#options;
    const kind = path.replaceAll(/\d+/gu, '');
    const count = (this.#syncCounts.get(kind) ?? 0) + 1;
    this.#syncCounts.set(kind, count);
    const isRare = count * slowSyncs.rarity <= Math.max(...this.#syncCounts.values());
    if (!isRare || machine.slowParts.current !== undefined) return;
    if (rng.split(kind).float() >= slowSyncs.share || rng.float() >= slowSyncs.chance) return;
    const { minElections, maxElections } = slowSyncs;
    const durationMs = electionMs * (minElections + (maxElections - minElections) * rng.float());
    if (!this.#admit(machine, `stalled in a sync of ${path}`)) return;
    machine.note(`the sync of ${path} takes ${Math.round(durationMs)} ms`);
    machine.slowParts.begin({ part: 'sync', oneIn: 1, maxThreads: 1, durationMs, maxLagMs: 0 });
  }

  #note(nodes: readonly NodeId[], message: string): void {
    for (const machine of this.#machines) if (nodes.includes(machine.id)) machine.note(message);
  }

  #schedule(delayMs: number, act: () => void): void {
    this.#cancelTimers.push(this.#options.time.timer(1e6 * delayMs, act));
  }
}
