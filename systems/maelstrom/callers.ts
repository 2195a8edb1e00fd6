import type { Clock } from '../../core/time/clock.ts';
import type { JsonObject } from '../../core/json.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type WireMessage, encodeMessage } from './message.ts';
import type { WireNames } from './node-names.ts';

/**
 * How a request ended.
 * - `down`: the node was not running, so the request never reached it.
 * - `lost`: the node exited before it replied.
 * - `late`: no reply arrived in time.
 */
type RequestResult =
  | { readonly kind: 'answer'; readonly message: WireMessage; readonly sender: NodeId }
  | { readonly kind: 'down' | 'lost' | 'late' };

export type Reply = RequestResult & { readonly request: WireMessage };

/** A client as the nodes see it, with a name and sequential message IDs. */
export interface Caller extends Disposable {
  call(to: NodeId, body: JsonObject, withinMs: number): Promise<Reply>;
}

export interface Callers {
  /** `send` delivers a message to a node, and returns whether that node is running. */
  open(clock: Pick<Clock, 'after'>, send: (message: WireMessage) => boolean): Caller;
  /** Whether there is, or was, a client with this name. */
  isCaller(name: string): boolean;
  /** Delivers a message to a client. A late or repeated reply is dropped. */
  take(message: WireMessage, sender: NodeId): void;
  /** Ends the pending requests to a node that has exited. */
  lose(node: NodeId): void;
}

interface PendingRequest {
  readonly to: NodeId;
  readonly end: (result: RequestResult) => void;
}

/** Creates the registry of the clients that send requests to Maelstrom nodes. */
export function createCallers(names: WireNames): Callers {
  const waiting = new Map<string, PendingRequest>();
  let opened = 0;
  return {
    open(clock, send) {
      const src = `c${opened++}`;
      let lastId = 0;
      return {
        call: (to, body, withinMs) =>
          new Promise((resolve) => {
            const id = ++lastId;
            const name = requestKey(src, id);
            const cancelTimer = clock.after(withinMs, () => end({ kind: 'late' }));
            const request = encodeMessage({
              src,
              dest: names.toWire(to),
              body: { ...body, msg_id: id },
            });
            const end = (result: RequestResult): void => {
              cancelTimer();
              waiting.delete(name);
              resolve({ ...result, request });
            };
            waiting.set(name, { to, end });
            if (!send(request)) end({ kind: 'down' });
          }),
        [Symbol.dispose]() {
          for (const [name, { end }] of waiting) {
            if (name.startsWith(requestKey(src, ''))) end({ kind: 'lost' });
          }
        },
      };
    },
    isCaller: (name) => /^c\d+$/.test(name) && Number(name.slice(1)) < opened,
    take(message, sender) {
      const id = message.body.in_reply_to;
      if (typeof id !== 'number') return;
      waiting.get(requestKey(message.dest, id))?.end({ kind: 'answer', message, sender });
    },
    lose(node) {
      for (const { to, end } of waiting.values()) if (to === node) end({ kind: 'lost' });
    },
  };
}

function requestKey(caller: string, id: number | string): string {
  return `${caller}/${id}`;
}
