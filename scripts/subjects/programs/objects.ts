// The registers, locks and queues that a replicated subject serves, as a correct state machine.
import type { Json, JsonObject } from '../../../core/json.ts';

/** A request for `POST /{op}/{key}`, or for `GET /read/{key}`. */
export interface Command {
  readonly op: string;
  readonly key: string;
  readonly args: JsonObject;
  /** Unique in its cluster. A lock takes it as its token. */
  readonly serial: number;
  readonly atMs: number;
}

export interface Answer {
  readonly status: 200 | 404 | 409;
  /** The value that was read or dequeued, or the token of a lock. */
  readonly value?: Json | undefined;
}

interface Lease {
  readonly token: number;
  readonly expiresMs: number;
}

export class Objects {
  readonly #registers: Map<string, Json>;
  readonly #locks: Map<string, Lease>;
  readonly #queues: Map<string, readonly Json[]>;

  /** Creates a copy of other objects, or else empty ones. */
  constructor(original?: Objects) {
    this.#registers = new Map(original && original.#registers);
    this.#locks = new Map(original && original.#locks);
    this.#queues = new Map(original && original.#queues);
  }

  execute({ op, key, args, serial, atMs }: Command): Answer {
    const { value = null, from, token, leaseMs } = args;
    switch (op) {
      case 'read':
        return this.#registers.has(key)
          ? { status: 200, value: this.#registers.get(key) }
          : { status: 404 };
      case 'write':
        this.#registers.set(key, value);
        return { status: 200 };
      case 'cas':
        if ((this.#registers.get(key) ?? null) !== from) return { status: 409 };
        this.#registers.set(key, value);
        return { status: 200 };
      case 'acquire':
        if (this.#findLease(key, atMs) !== undefined) return { status: 409 };
        this.#locks.set(key, { token: serial, expiresMs: atMs + Number(leaseMs) });
        return { status: 200, value: serial };
      case 'release':
        if (this.#findLease(key, atMs)?.token !== token) return { status: 409 };
        this.#locks.delete(key);
        return { status: 200 };
      case 'enqueue':
        this.#queues.set(key, [...this.listElements(key), value]);
        return { status: 200 };
      case 'dequeue': {
        const [first, ...rest] = this.listElements(key);
        this.#queues.set(key, rest);
        return first === undefined ? { status: 404 } : { status: 200, value: first };
      }
      default:
        throw new Error(`expected an operation of a register, a lock or a queue, got ${op}`);
    }
  }

  /** Returns the lease of a lock, unless it has expired. */
  #findLease(key: string, atMs: number): Lease | undefined {
    const lease = this.#locks.get(key);
    return lease !== undefined && atMs < lease.expiresMs ? lease : undefined;
  }

  getValue(key: string): Json | undefined {
    return this.#registers.get(key);
  }

  listElements(key: string): readonly Json[] {
    return this.#queues.get(key) ?? [];
  }
}
