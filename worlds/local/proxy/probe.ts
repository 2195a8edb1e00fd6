import { once } from 'node:events';
import { type Socket, connect, createServer } from 'node:net';
import type { Link } from '../../../core/cluster/cluster.ts';
import type { Connection, LinkPair } from './connection.ts';
import type { Pending } from './flow.ts';
import type { ProxyLink } from './gate.ts';
import { listen, openForwarder } from './forwarder.ts';

/** The outcome of a probe: delivered, held by a cut, or delayed by an impairment. */
export type Fate = 'passed' | 'held' | 'late';

export interface ProbeResult {
  readonly fate: Fate;
  /** Whether it passed through an impairment. */
  readonly isImpaired: boolean;
}

/** A dedicated connection over a link, used only to verify the link's state. */
export interface Probe {
  /** The link from the connecting node to the accepting node. */
  readonly link: Link;
  /** Must be called after a link has changed. */
  update(): void;
  /** Times a stamp and its reply. Only these are delayed by the link's distance. */
  measureMs(): Promise<number>;
  /** Sends a stamp from each end, and resolves once both outcomes are certain. */
  send(): Promise<{ readonly out: ProbeResult; readonly back: ProbeResult }>;
}

/**
 * Opens a test connection that verifies a link's cuts and impairments; call it while the link is
 * healthy. It takes the same proxy path as node traffic but ends at a local socket, because a node
 * may be dead or paused, and it decides each outcome by accounting for every byte sent (arrived,
 * held or delayed), never by a timeout.
 */
export async function openProbe(link: Link, ways: LinkPair): Promise<Probe> {
  const listeners = new Set<() => void>();
  const notify = (): void => {
    for (const listener of listeners) listener();
  };
  const sink = createServer({ noDelay: true });
  const target = await listen(sink);
  const impaired = { out: false, back: false };
  let isTiming = false;
  const createProbeLink = (side: 'out' | 'back'): ProxyLink => ({
    isCut: () => ways[side].isCut(),
    lane: () => ways[side].lane?.(),
    distance: () => (isTiming ? ways[side].distance?.() : undefined),
    onHeld: notify,
    onImpaired: () => {
      impaired[side] = true;
      // Notify after this call, when the segment has been queued.
      setImmediate(notify);
    },
  });
  const forwarder = await openForwarder(target, {
    out: createProbeLink('out'),
    back: createProbeLink('back'),
  });
  const near = connect({ ...forwarder.address, noDelay: true });
  const [far] = (await once(sink, 'connection')) as [Socket];
  sink.close();
  const connection = onlyOne(forwarder.connections);
  const out = createStamps(near, far, () => connection.pending().out);
  const back = createStamps(far, near, () => connection.pending().back);
  for (const end of [near, far]) {
    end.on('data', notify);
    end.on('error', () => undefined);
  }
  const fate = (stamps: Stamps): Promise<Fate> =>
    new Promise((resolve) => {
      const check = (): void => {
        const seen = stamps.fate();
        if (seen === undefined) return;
        listeners.delete(check);
        resolve(seen);
      };
      listeners.add(check);
      stamps.send();
    });
  return {
    link,
    async measureMs() {
      const sentMs = performance.now();
      isTiming = true;
      await fate(out);
      await fate(back);
      isTiming = false;
      return performance.now() - sentMs;
    },
    update: () => forwarder.update(),
    send: async () => {
      Object.assign(impaired, { out: false, back: false });
      const [outFate, backFate] = await Promise.all([fate(out), fate(back)]);
      return {
        out: { fate: outFate, isImpaired: impaired.out },
        back: { fate: backFate, isImpaired: impaired.back },
      };
    },
  };
}

interface Stamps {
  send(): void;
  fate(): Fate | undefined;
}

const stampBytes = 4;

/** Numbered stamps from one end to the other. */
function createStamps(from: Socket, to: Socket, pending: () => Pending): Stamps {
  let sent = 0;
  let arrivedBytes = 0;
  let last = Buffer.alloc(0);
  to.on('data', (bytes: Buffer) => {
    arrivedBytes += bytes.length;
    last = Buffer.concat([last, bytes]).subarray(-stampBytes);
  });
  return {
    send() {
      const stamp = Buffer.alloc(stampBytes);
      stamp.writeUInt32BE((sent += 1));
      from.write(stamp);
    },
    fate() {
      const { held, late } = pending();
      if (arrivedBytes + held + late !== sent * stampBytes) return undefined;
      if (late > 0) return 'late';
      if (held > 0) return 'held';
      return last.readUInt32BE() === sent ? 'passed' : undefined;
    },
  };
}

function onlyOne(connections: ReadonlySet<Connection>): Connection {
  const [connection] = connections;
  if (connection === undefined || connections.size !== 1) {
    throw new Error(`expected one connection over a new probe, got ${connections.size}`);
  }
  return connection;
}
