import type { Lines } from '../../core/system/exchange.ts';
import { type WireMessage, addMessageId } from './message.ts';

/** Delivers messages to the processes of the nodes, which it knows by Maelstrom's names. */
export interface Inboxes {
  /** A process has started. Until `open`, it receives only what is sent with `deliverFirst`. */
  admit(node: string, lines: Lines): void;
  /** The process is initialized, and receives the messages that were held for it. */
  open(node: string): void;
  /** The process has exited. Messages to the node are lost until another one starts. */
  leave(node: string, lines: Lines): void;
  isReady(node: string): boolean;
  /** Delivers a message now, or once its receiver is ready. Returns false if the receiver is down. */
  deliver(message: WireMessage): boolean;
  /** Delivers a message ahead of those that are held. */
  deliverFirst(message: WireMessage): boolean;
}

interface Inbox {
  state: 'coming' | 'ready' | 'gone';
  lines: Lines | null;
  held: WireMessage[];
}

/** Creates the table that delivers messages to the processes of Maelstrom nodes. */
export function createInboxes(nodes: readonly string[]): Inboxes {
  // The first node that is ready may send to the others before their processes have started.
  const inboxes = new Map(
    nodes.map((id): [string, Inbox] => [id, { state: 'coming', lines: null, held: [] }]),
  );
  let delivered = 0;
  const write = ({ lines }: Inbox, message: WireMessage): void =>
    lines?.say(addMessageId(message, delivered++));
  return {
    admit(node, lines) {
      const before = inboxes.get(node);
      const held = before?.state === 'coming' ? before.held : [];
      inboxes.set(node, { state: 'coming', lines, held });
    },
    open(node) {
      const inbox = inboxes.get(node);
      if (inbox?.state !== 'coming') return;
      inbox.state = 'ready';
      for (const message of inbox.held.splice(0)) write(inbox, message);
    },
    leave(node, lines) {
      if (inboxes.get(node)?.lines === lines) {
        inboxes.set(node, { state: 'gone', lines: null, held: [] });
      }
    },
    isReady: (node) => inboxes.get(node)?.state === 'ready',
    deliver(message) {
      const inbox = inboxes.get(message.dest);
      if (inbox === undefined || inbox.state === 'gone') return false;
      if (inbox.state === 'ready') write(inbox, message);
      else inbox.held.push(message);
      return true;
    },
    deliverFirst(message) {
      const inbox = inboxes.get(message.dest);
      if (inbox === undefined || inbox.state === 'gone') return false;
      write(inbox, message);
      return true;
    },
  };
}
