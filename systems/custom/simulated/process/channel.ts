// Calls between dtest and a simulated Node.js process, as lines of JSON. Both ends use this file.
//
// dtest lends the functions and signals in its arguments: they stay where they are, and the process
// gets stand-ins. An object with methods keeps its identity, so that the node which `findLeader`
// returns is one of `nodes`, and is dtest's own object again when the process passes it back.
import { formatRecorded } from '../../outcomes.ts';

/** Precedes each message of the process, whose standard output also has what the user's code prints. */
export const messageMark = '\u001Edtest:';

export type Methods = Readonly<Record<string, (...args: never[]) => unknown>>;

export interface ChannelOptions {
  readonly write: (line: string) => void;
  /** What the other end can call by name. */
  readonly methods: Methods;
  readonly canLend: boolean;
}

export interface CallOptions {
  /** Whether the other end needs the functions and signals of the arguments only until it replies. Default: false. */
  readonly isBrief?: boolean;
}

/** The name of a method, or the number of a lent function. */
type Callee = string | number;

interface Call extends CallOptions {
  readonly callee: Callee;
  readonly args: readonly unknown[];
  /** Absent if no reply is wanted. */
  readonly id?: number;
}

type Message =
  | Call
  | { readonly replyTo: number; readonly result?: unknown; readonly error?: unknown }
  | { readonly aborted: number; readonly reason: unknown };

/** The encoding of a value that JSON lacks. */
type Special = (
  | { readonly $dtest: 'undefined' }
  | { readonly $dtest: 'bigint' | 'number'; readonly text: string }
  | { readonly $dtest: 'error'; readonly fields: ErrorFields; readonly causes: readonly unknown[] }
  | { readonly $dtest: 'function' | 'listener' | 'borrowed' | 'returned' }
  | { readonly $dtest: 'signal'; readonly reason: unknown }
  | { readonly $dtest: 'object'; readonly fields: readonly [string, unknown][] }
) & { readonly id: number };

type ErrorFields = Pick<NodeJS.ErrnoException, 'name' | 'message' | 'stack' | 'code'>;

const listeners = new WeakSet<object>();

/** Marks a function whose caller wants no reply, which saves the process a turn. */
export function asListener<Listener extends (...args: never[]) => void>(
  listener: Listener,
): Listener {
  listeners.add(listener);
  return listener;
}

export class Channel {
  readonly #options: ChannelOptions;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  /** What this end has lent, or its stand-ins for what it has borrowed. */
  readonly #values = new Map<number, unknown>();
  readonly #ids = new WeakMap<object, number>();
  readonly #controllers = new WeakMap<object, AbortController>();
  /** The values that the latest message has added. */
  #addedIds: number[] = [];
  #lastId = 0;

  constructor(options: ChannelOptions) {
    this.#options = options;
  }

  async call(
    callee: Callee,
    args: readonly unknown[],
    options: CallOptions = {},
  ): Promise<unknown> {
    const id = ++this.#lastId;
    this.#send({ callee, args, id, ...options });
    const addedIds = this.#addedIds;
    const reply = Promise.withResolvers();
    this.#pending.set(id, reply);
    try {
      return await reply.promise;
    } finally {
      this.#pending.delete(id);
      if (options.isBrief === true) this.#release(addedIds);
    }
  }

  /** Calls a function without waiting for it. */
  notify(callee: Callee, args: readonly unknown[]): void {
    this.#send({ callee, args });
  }

  receive(line: string): void {
    this.#addedIds = [];
    const message = JSON.parse(line, (_, value: unknown) =>
      isSpecial(value) ? this.#decode(value) : value,
    ) as Message;
    if ('callee' in message) {
      void this.#serve(message, this.#addedIds);
    } else if ('aborted' in message) {
      this.#controllers.get(this.#values.get(message.aborted) as object)?.abort(message.reason);
    } else if ('error' in message) {
      this.#pending.get(message.replyTo)?.reject(message.error);
    } else {
      this.#pending.get(message.replyTo)?.resolve(message.result);
    }
  }

  async #serve({ callee, args, id, isBrief }: Call, addedIds: readonly number[]): Promise<void> {
    const target =
      typeof callee === 'string' ? this.#options.methods[callee] : this.#values.get(callee);
    try {
      // A function that has been released belongs to an operation that is over.
      const result = await (target as ((...args: unknown[]) => unknown) | undefined)?.(...args);
      if (id !== undefined) this.#send({ replyTo: id, result });
    } catch (error) {
      if (id === undefined) throw error;
      this.#send({ replyTo: id, error: error instanceof Error ? error : formatRecorded(error) });
    } finally {
      if (isBrief === true) this.#release(addedIds);
    }
  }

  #release(ids: readonly number[]): void {
    for (const id of ids) this.#values.delete(id);
  }

  #send(message: Message): void {
    this.#addedIds = [];
    const encode = (value: unknown, holder: object): object | undefined =>
      this.#encode(value, holder);
    const text = JSON.stringify(message, function (this: Record<string, unknown>, name, value) {
      // `value` is the result of `toJSON`, which some errors have.
      return encode(this[name], this) ?? (value as unknown);
    });
    this.#options.write(`${text}\n`);
  }

  /** Returns undefined for a value that JSON can take as it is. */
  #encode(value: unknown, holder: object): object | undefined {
    if (value === undefined) return Array.isArray(holder) ? { $dtest: 'undefined' } : undefined;
    if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value)))
      return { $dtest: typeof value, text: String(value) };
    if (value instanceof Error) return encodeError(value);
    if (value === null || (typeof value !== 'object' && typeof value !== 'function'))
      return undefined;
    const { canLend } = this.#options;
    const id = this.#ids.get(value);
    if (id !== undefined && this.#values.has(id))
      return { $dtest: canLend ? 'borrowed' : 'returned', id };
    return canLend ? this.#lend(value) : undefined;
  }

  #lend(value: object): object | undefined {
    const isSignal = value instanceof AbortSignal;
    if (typeof value !== 'function' && !isSignal && !hasMethods(value)) return undefined;
    const id = ++this.#lastId;
    this.#keep(id, value);
    if (typeof value === 'function')
      return { $dtest: listeners.has(value) ? 'listener' : 'function', id };
    if (!isSignal) return { $dtest: 'object', id, fields: Object.entries(value) };
    value.addEventListener('abort', () => this.#send({ aborted: id, reason: value.reason }));
    return { $dtest: 'signal', id, reason: value.reason as unknown };
  }

  #decode(special: Special): unknown {
    const { id } = special;
    switch (special.$dtest) {
      case 'undefined':
        return undefined;
      case 'bigint':
        return BigInt(special.text);
      case 'number':
        return Number(special.text);
      case 'error': {
        const { fields, causes } = special;
        const options = causes.length === 0 ? {} : { cause: causes[0] };
        return Object.assign(new Error(fields.message, options), fields);
      }
      case 'borrowed':
      case 'returned':
        return this.#values.get(id);
      case 'function':
        return this.#keep(id, (...args: unknown[]) => this.call(id, args));
      case 'listener':
        return this.#keep(id, (...args: unknown[]) => this.notify(id, args));
      case 'object':
        return this.#keep(id, Object.fromEntries(special.fields));
      case 'signal': {
        const controller = new AbortController();
        if (special.reason !== undefined) controller.abort(special.reason);
        this.#controllers.set(controller.signal, controller);
        return this.#keep(id, controller.signal);
      }
    }
  }

  #keep(id: number, value: object): object {
    this.#values.set(id, value);
    this.#ids.set(value, id);
    this.#addedIds.push(id);
    return value;
  }
}

function isSpecial(value: unknown): value is Special {
  return typeof value === 'object' && value !== null && '$dtest' in value;
}

function hasMethods(value: object): boolean {
  return !Array.isArray(value) && Object.values(value).some((each) => typeof each === 'function');
}

const maxCauses = 5;

/** An error is recognized by its name. Its other fields may lead to sockets, and so stay behind. */
function encodeError(error: Error, depth = 0): object {
  const { name, message, stack, code, cause } = error as NodeJS.ErrnoException;
  const fields = { name, message, stack, code: typeof code === 'string' ? code : undefined };
  const encodeCause = (): unknown => {
    if (cause instanceof Error) return encodeError(cause, depth + 1);
    return cause === undefined ? undefined : formatRecorded(cause);
  };
  const hasCause = 'cause' in error && depth < maxCauses;
  return { $dtest: 'error', fields, causes: hasCause ? [encodeCause()] : [] };
}
