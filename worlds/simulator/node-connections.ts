// TCP between async nodes: the kernel's part. Segments travel over the links like messages, and are sent
// again until they arrive. The simulator sees both ends, so it needs no acknowledgments.
import type { Frame, Socket, SocketEvents, Sockets } from '../../bundled/async-node/platform.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Simulation } from './virtual-time.ts';

/** The connections of all machines. */
export interface NodeConnections {
  /** Gives a new process its sockets. Until `end`, it is the machine's only one. */
  open(node: NodeId): Sockets;
  /** The process has exited, so its kernel closes or resets its connections. */
  end(node: NodeId, rng: Rng): void;
  /** A machine without power forgets its connections, and does not even respond with a reset. */
  setPower(node: NodeId, hasPower: boolean): void;
}

export interface Carrier {
  readonly time: Simulation;
  /** Sends a packet, which may be lost, delayed or duplicated. */
  transmit(from: NodeId, to: NodeId, deliver: () => void): void;
  /** Reports data that a process sends. The result is called when it arrives. */
  announce(from: NodeId, to: NodeId, frame: Frame): (() => void) | undefined;
}

interface Kernel {
  hasPower: boolean;
  readonly listeners: Map<string, Parameters<Sockets['listen']>[1]>;
  readonly ends: Set<End>;
}

/** One end of a connection. It exists for as long as its kernel lists it. */
interface End {
  readonly node: NodeId;
  readonly to: NodeId;
  /** Undefined until the other machine has accepted the connection. */
  peer?: End;
  isOpen: boolean;
  /** Undefined once the process has closed it. */
  events: (SocketEvents & { open?(): void }) | undefined;
  /** The segments that have not been delivered in order yet. */
  readonly outbox: Segment[];
  cancelTimer?: (() => void) | undefined;
}

interface Segment {
  readonly sentNs: number;
  hasArrived: boolean;
  /** Runs on the other machine, in order. */
  readonly deliver: () => void;
}

const minRetransmitMs = 200;
const maxRetransmitMs = 1600;
/** A connection breaks if a segment takes this long. Linux waits for minutes by default, but a run is short. */
const timeoutMs = 15_000;

export function createNodeConnections(carrier: Carrier): NodeConnections {
  return new Network(carrier);
}

class Network implements NodeConnections {
  readonly #carrier: Carrier;
  readonly #kernels = new Map<NodeId, Kernel>();

  constructor(carrier: Carrier) {
    this.#carrier = carrier;
  }

  open(node: NodeId): Sockets {
    return {
      listen: (service, accept) => void this.#getKernel(node).listeners.set(service, accept),
      connect: (to, service, events) => {
        const end = this.#createEnd(node, to);
        end.events = events;
        this.#send(end, () => this.#accept(end, service));
        return this.#toSocket(end);
      },
    };
  }

  end(node: NodeId, rng: Rng): void {
    const { listeners, ends } = this.#getKernel(node);
    listeners.clear();
    for (const end of ends) {
      // A socket with unread data is reset, which also discards what it had not sent.
      if (end.events !== undefined && rng.float() < 0.5) {
        this.#remove(end);
        if (end.peer !== undefined) this.#sendReset(end.peer);
      } else this.#close(end);
    }
  }

  setPower(node: NodeId, hasPower: boolean): void {
    const kernel = this.#getKernel(node);
    kernel.hasPower = hasPower;
    if (!hasPower) for (const end of kernel.ends) this.#remove(end);
  }

  #getKernel(node: NodeId): Kernel {
    let kernel = this.#kernels.get(node);
    if (kernel === undefined)
      this.#kernels.set(node, (kernel = { hasPower: true, listeners: new Map(), ends: new Set() }));
    return kernel;
  }

  #exists(end: End): boolean {
    return this.#getKernel(end.node).ends.has(end);
  }

  #createEnd(node: NodeId, to: NodeId): End {
    const end = { node, to, isOpen: false, events: undefined, outbox: [] };
    this.#getKernel(node).ends.add(end);
    return end;
  }

  #toSocket(end: End): Socket {
    return {
      send: (frame) => {
        if (end.events === undefined) return;
        const copy = typeof frame === 'string' ? frame : new Uint8Array(frame);
        const arrived = this.#carrier.announce(end.node, end.to, copy);
        this.#send(end, () => {
          arrived?.();
          end.peer?.events?.data(copy);
        });
      },
      close: () => this.#close(end),
    };
  }

  #accept(client: End, service: string): void {
    const accept = this.#getKernel(client.to).listeners.get(service);
    const server = this.#createEnd(client.to, client.node);
    Object.assign(server, { peer: client, isOpen: true });
    client.peer = server;
    this.#send(server, () => {
      client.isOpen = accept !== undefined;
      if (client.isOpen) client.events?.open?.();
      else this.#break(client, 'ECONNREFUSED');
    });
    // The server's first data follows the confirmation, so it must be able to send already.
    server.events = accept?.(client.node, this.#toSocket(server));
  }

  #close(end: End): void {
    if (end.events === undefined) return;
    end.events = undefined;
    this.#send(end, () => end.peer && this.#break(end.peer));
  }

  #break(end: End, code?: string): void {
    const { events } = end;
    this.#remove(end);
    events?.close(code);
  }

  #remove(end: End): void {
    this.#getKernel(end.node).ends.delete(end);
    end.cancelTimer?.();
    end.events = undefined;
  }

  #send(end: End, deliver: () => void): void {
    const segment = { sentNs: this.#carrier.time.nowNs(), hasArrived: false, deliver };
    if (end.outbox.push(segment) === 1) this.#retransmitAfter(end, minRetransmitMs);
    this.#transmit(end, segment);
  }

  #retransmitAfter(end: End, delayMs: number): void {
    const { time } = this.#carrier;
    end.cancelTimer = time.quietly.timer(delayMs * 1e6, () => {
      const waitedMs = (time.nowNs() - (end.outbox[0] as Segment).sentNs) / 1e6;
      if (waitedMs >= timeoutMs) {
        this.#break(end, 'ETIMEDOUT');
        return;
      }
      for (const segment of end.outbox) if (!segment.hasArrived) this.#transmit(end, segment);
      this.#retransmitAfter(end, Math.max(minRetransmitMs, Math.min(maxRetransmitMs, waitedMs)));
    });
  }

  #transmit(end: End, segment: Segment): void {
    this.#carrier.transmit(end.node, end.to, () => {
      if (segment.hasArrived || !this.#getKernel(end.to).hasPower) return;
      if (end.peer !== undefined && !this.#exists(end.peer)) {
        this.#sendReset(end);
        return;
      }
      segment.hasArrived = true;
      while (end.outbox[0]?.hasArrived === true) end.outbox.shift()?.deliver();
      if (end.outbox.length > 0) return;
      end.cancelTimer?.();
      if (end.events === undefined) this.#remove(end);
    });
  }

  /** A reset is not sent again. If it is lost, the next segment causes another. */
  #sendReset(victim: End): void {
    this.#carrier.transmit(victim.to, victim.node, () =>
      this.#break(victim, victim.isOpen ? 'ECONNRESET' : 'ECONNREFUSED'),
    );
  }
}
