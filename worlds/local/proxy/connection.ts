import { type Socket, connect } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import { type Pending, createFlow } from './flow.ts';
import { type ProxyLink, holdLimitBytes } from './gate.ts';

/** The two directed links that a connection uses. */
export interface LinkPair {
  /** From the connecting node to the accepting node. */
  readonly out: ProxyLink;
  /** The reverse direction, which carries replies and the second half of the handshake. */
  readonly back: ProxyLink;
}

/** A connection from one node that the proxy forwards to another. */
export interface Connection {
  update(): void;
  /** Returns the undelivered bytes in each direction. */
  pending(): { readonly out: Pending; readonly back: Pending };
  destroy(): void;
}

const nothing: Pending = { held: 0, late: 0 };

export interface ConnectionOptions {
  readonly target: Address;
  readonly ways: LinkPair;
  readonly onClosed: () => void;
}

/**
 * Forwards the accepted socket `near` to the target. While either direction is cut, the connection
 * waits like an unanswered SYN, although the initiator already sees it as established, which a
 * user-space proxy cannot prevent.
 */
export function forwardConnection(
  near: Socket,
  { target, ways, onClosed }: ConnectionOptions,
): Connection {
  let joined: Joined | undefined;
  let unpark: (() => void) | undefined;
  near.on('error', () => undefined);
  near.once('close', () => {
    if (joined === undefined) onClosed();
  });
  const update = (): void => {
    if (joined !== undefined) {
      joined.update();
    } else if (ways.out.isCut() || ways.back.isCut()) {
      unpark ??= park(near, ways.out);
    } else if (!near.destroyed) {
      unpark?.();
      joined = join(near, target, { ways, onClosed });
    }
  };
  update();
  return {
    update,
    pending: () => joined?.pending() ?? { out: nothing, back: nothing },
    destroy: () => {
      near.destroy();
      joined?.far.destroy();
    },
  };
}

/**
 * Buffers a bounded amount of early data, until the returned function puts it back. If the
 * initiator closes in the meantime, the target sees nothing, as if the SYN had never arrived.
 */
function park(near: Socket, out: ProxyLink): () => void {
  const early: Buffer[] = [];
  let earlyBytes = 0;
  const keep = (bytes: Buffer): void => {
    early.push(bytes);
    earlyBytes += bytes.length;
    if (earlyBytes >= holdLimitBytes) near.pause();
  };
  const hangUp = (): void => {
    near.destroy();
  };
  near.on('data', keep);
  near.on('end', hangUp);
  out.onHeld();
  out.onTraffic?.('blocked');
  return () => {
    near.pause();
    near.off('data', keep);
    near.off('end', hangUp);
    if (earlyBytes > 0) near.unshift(Buffer.concat(early));
  };
}

interface Joined {
  readonly far: Socket;
  update(): void;
  pending(): ReturnType<Connection['pending']>;
}

function join(near: Socket, target: Address, options: Omit<ConnectionOptions, 'target'>): Joined {
  const { ways, onClosed } = options;
  const far = connect({ ...target, noDelay: true, allowHalfOpen: true });
  far.on('error', () => undefined);
  const out = createFlow(near, far, ways.out);
  const back = createFlow(far, near, ways.back);
  let open = 2;
  const onClose = (): void => {
    open -= 1;
    if (open === 0) onClosed();
  };
  near.once('close', onClose);
  far.once('close', onClose);
  near.resume();
  return {
    far,
    update: () => {
      out.update();
      back.update();
    },
    pending: () => ({ out: out.pending(), back: back.pending() }),
  };
}
