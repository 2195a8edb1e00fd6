import type { Json } from '../../../core/json.ts';
import type { Host } from '../world/program.ts';
import type { Answer, Command, Objects } from './objects.ts';

/** A promise that an answer has broken. */
interface Breach {
  readonly summary: string;
  /** The time between the answer and the moment at which it would have been right. */
  readonly distanceMs: number;
}

/**
 * Compares the answers of a replicated subject with what its earlier answers have promised, and records the
 * damage. It sees them in the order of their execution, so it needs no search, and shares no rule with a checker.
 */
export class Audit {
  readonly #host: Host;
  readonly #written = new Map<string, { readonly value: Json; readonly atMs: number }>();
  readonly #grants = new Map<string, { readonly token: Json; readonly expiresMs: number }>();
  /** By queue, the elements that were enqueued and not yet delivered. */
  readonly #undelivered = new Map<string, Set<Json>>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** `objects` is the state that the cluster will keep. */
  observe(node: string, command: Command, answer: Answer, objects: Objects): void {
    const breach = this.#findBreach(command, answer, objects);
    if (breach === undefined) return;
    // The two requests overlap for at most this long, even if each is redirected.
    const kind = breach.distanceMs < 6 * this.#host.maxDelayMs ? 'marginal' : 'shown';
    this.#host.recordDamage({ kind, summary: breach.summary, node, key: command.key });
  }

  /** Records the losses in the final state. */
  finish(objects: Objects): void {
    for (const [key, { value }] of this.#written) {
      if (objects.getValue(key) !== value)
        this.#host.recordDamage({ kind: 'stored', summary: 'a write is lost', key });
    }
    for (const key of this.#undelivered.keys()) {
      if (this.#hasLostElement(key, objects))
        this.#host.recordDamage({ kind: 'stored', summary: 'an element is lost', key });
    }
  }

  #findBreach(command: Command, answer: Answer, objects: Objects): Breach | undefined {
    const { op } = command;
    if (op === 'acquire' || op === 'release') return this.#checkLock(command, answer);
    if (op === 'enqueue' || op === 'dequeue') return this.#checkQueue(command, answer, objects);
    return this.#checkRegister(command, answer);
  }

  #checkRegister({ op, key, args, atMs }: Command, answer: Answer): Breach | undefined {
    const { value: latest = null, atMs: sinceMs = -Infinity } = this.#written.get(key) ?? {};
    const isDone = answer.status === 200;
    if (op !== 'read' && isDone) this.#written.set(key, { value: args.value ?? null, atMs });
    if (op === 'write') return undefined;
    const isRight =
      op === 'read' ? (answer.value ?? null) === latest : isDone === (args.from === latest);
    return isRight
      ? undefined
      : { summary: `a ${op} missed the latest write`, distanceMs: atMs - sinceMs };
  }

  #checkLock({ op, key, args, atMs }: Command, answer: Answer): Breach | undefined {
    const held = this.#grants.get(key);
    if (op === 'release' && held !== undefined && held.token === args.token) {
      this.#grants.delete(key);
      // A service may revoke a lock, so this alone proves nothing to a client.
      const isForgotten = answer.status !== 200 && atMs < held.expiresMs;
      return isForgotten ? { summary: 'a lock was forgotten', distanceMs: 0 } : undefined;
    }
    if (op === 'release' || answer.status !== 200) return undefined;
    this.#grants.set(key, { token: answer.value ?? null, expiresMs: atMs + Number(args.leaseMs) });
    if (held === undefined || held.expiresMs <= atMs) return undefined;
    return { summary: 'a lock was granted twice', distanceMs: held.expiresMs - atMs };
  }

  #checkQueue({ op, key, args }: Command, answer: Answer, objects: Objects): Breach | undefined {
    const undelivered = this.#undelivered.getOrInsertComputed(key, () => new Set());
    if (op === 'enqueue') {
      undelivered.add(args.value ?? null);
      return undefined;
    }
    if (answer.value !== undefined && !undelivered.delete(answer.value))
      return { summary: 'an element was delivered twice', distanceMs: Infinity };
    if (answer.value === undefined && this.#hasLostElement(key, objects))
      return { summary: 'a queue is empty, but owes an element', distanceMs: Infinity };
    return undefined;
  }

  #hasLostElement(key: string, objects: Objects): boolean {
    return !(this.#undelivered.get(key) ?? new Set()).isSubsetOf(
      new Set(objects.listElements(key)),
    );
  }
}
