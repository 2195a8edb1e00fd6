import type { JsonObject } from '../../../core/json.ts';
import type { Request, Response } from '../world/http.ts';
import type { Host, Program } from '../world/program.ts';
import { Audit } from './audit.ts';
import { Election } from './election.ts';
import { type Answer, type Command, Objects } from './objects.ts';

/** The operations of each kind. Its bugs spare the others, and concern the first if they concern only one. */
const operations = {
  store: ['write', 'cas', 'read'],
  lock: ['acquire', 'release'],
  queue: ['enqueue', 'dequeue'],
};

/** The lease of the trait `fixed-lease`. */
export const fixedLeaseMs = 5000;
/** Periodic bugs begin after this many updates, so that dtest's baseline does not decide every case. */
const soundUpdates = 20;
const staleCopyMs = 3000;

/**
 * A replicated store, lock service or queue. Without a bug, all nodes that reach a leader with a majority
 * execute their requests on one state, so it is linearizable. A bug gives a node a state of its own.
 */
export class ReplicatedService implements Program {
  readonly #host: Host;
  readonly #operations: readonly string[];
  readonly #election: Election;
  readonly #audit: Audit;
  #objects = new Objects();
  /** The nodes that a bug has separated from the cluster's state, and the term in which it did. */
  readonly #strays = new Map<string, { readonly objects: Objects; readonly term: number }>();
  /** The term in which each follower was cut off from its leader. */
  readonly #cutOffInTerm = new Map<string, number>();
  #staleCopy = { objects: new Objects(), atMs: 0 };
  #serial = 0;
  #updates = 0;

  constructor(host: Host, kind: keyof typeof operations) {
    this.#host = host;
    this.#operations = operations[kind];
    this.#election = new Election(host, () => this.#updateStrays());
    this.#audit = new Audit(host);
  }

  respond(
    node: string,
    { target, segments: [op = '', key = ''], body }: Request,
  ): Response | undefined {
    const host = this.#host;
    if (op === 'status')
      return this.#createResponse(node, 200, { ...this.#election.getView(node) });
    const leader = this.#strays.has(node) ? node : this.#election.findLeader(node);
    if (leader === undefined)
      return host.has('waits-for-leader')
        ? undefined
        : this.#createResponse(node, 503, { error: 'no leader' });
    const isAffected = this.#operations.includes(op);
    const isStale = isAffected && host.bug === 'stale-read' && op === 'read' && node !== leader;
    const isCareless = host.bug === 'granted-twice' && op === 'acquire' && node !== leader;
    if (node !== leader && host.has('redirects-to-leader') && !isStale && !isCareless)
      return { status: 307, headers: { location: `${host.formatOrigin(leader)}${target}` } };

    if (isAffected && op !== 'read') this.#updates++;
    if (isAffected && this.#fails(op)) {
      host.recordDamage({ kind: 'shown', summary: `a valid ${op} got status 500`, node, key });
      return this.#createResponse(node, 500, { error: 'internal error' });
    }
    const args = host.has('fixed-lease') ? { ...body, leaseMs: fixedLeaseMs } : body;
    const command: Command = { op, key, args, serial: ++this.#serial, atMs: host.nowMs() };
    const answer: Answer = (
      isAffected ? this.#chooseObjects(node, leader, op) : this.#objects
    ).execute(command);
    this.#audit.observe(node, command, answer, this.#objects);
    const { status, value } = answer;
    if (op === 'acquire' && status === 409 && !host.has('held-is-409'))
      return this.#createResponse(node, 200, { value: false });
    return this.#createResponse(node, status, value === undefined ? {} : { value });
  }

  onExit(node: string): void {
    const host = this.#host;
    this.#election.forget(node);
    this.#strays.delete(node);
    this.#cutOffInTerm.delete(node);
    if (host.bug === 'no-sync' && !host.nodes.some((each) => host.isRunning(each)))
      this.#objects = new Objects();
  }

  onChange(): void {
    this.#election.update();
    this.#updateStrays();
  }

  onEnd(): void {
    this.#audit.finish(this.#objects);
  }

  #fails(op: string): boolean {
    const { bug } = this.#host;
    if (bug === 'update-always-fails') return op === this.#operations[1];
    return (
      bug === 'most-updates-fail' &&
      op !== 'read' &&
      this.#updates > soundUpdates &&
      this.#updates % 10 !== 0
    );
  }

  /** Returns the state on which a node executes an operation. The changes to a copy are lost. */
  #chooseObjects(node: string, leader: string, op: string): Objects {
    const host = this.#host;
    const isSound = this.#updates <= soundUpdates;
    const isFifth = !isSound && this.#updates % 5 === 0;
    if (host.bug === 'lost-write' && isFifth && op === this.#operations[0])
      return new Objects(this.#objects);
    if (host.bug === 'delivered-twice' && isFifth && op === 'dequeue')
      return new Objects(this.#objects);
    if (host.bug === 'granted-twice' && !isSound && op === 'acquire' && node !== leader)
      return new Objects();
    if (host.bug === 'stale-read' && !isSound && op === 'read' && node !== leader) {
      if (host.nowMs() - this.#staleCopy.atMs > staleCopyMs)
        this.#staleCopy = { objects: new Objects(this.#objects), atMs: host.nowMs() };
      return this.#staleCopy.objects;
    }
    return this.#strays.get(node)?.objects ?? this.#objects;
  }

  #updateStrays(): void {
    const host = this.#host;
    const { leader, term } = this.#election.current;
    const stray = (node: string): void =>
      void this.#strays.getOrInsertComputed(node, () => ({
        objects: new Objects(this.#objects),
        term,
      }));
    for (const node of host.nodes) {
      const hasLeader = this.#election.findLeader(node) !== undefined;
      if (host.bug === 'split-brain') {
        if (hasLeader) this.#strays.delete(node);
        else if (node === leader && host.areConnected(node, node)) stray(node);
      }
      if (host.bug === 'follower-left-behind') {
        // A new leader sends its whole state.
        if (this.#strays.get(node)?.term !== term) this.#strays.delete(node);
        const hasFollowed = this.#election.getView(node).term === term;
        if (leader !== null && hasFollowed && host.isCut(node, leader))
          this.#cutOffInTerm.set(node, term);
        if (hasLeader && this.#cutOffInTerm.get(node) === term) stray(node);
      }
    }
  }

  #createResponse(node: string, status: number, fields: JsonObject): Response {
    const host = this.#host;
    return {
      status,
      body: host.has('boot-time') ? { ...fields, bootTime: host.formatBootTime(node) } : fields,
    };
  }
}
