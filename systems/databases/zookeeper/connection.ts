import { type Session, openSession } from './session.ts';
import type { OpenTarget } from '../types.ts';

/** A client's sessions and locks on one server. */
export interface ZooKeeper {
  /** Returns the long-lived session, which is kept alive while the server responds. */
  session(): Promise<Session>;
  /** Opens a session that expires `leaseMs` after its last request. */
  lease(leaseMs: number): Promise<Session>;
  /** The locks that this client acquired, by key. */
  readonly held: Map<string, HeldLock>;
  /** Its znodes in lock queues that belong to abandoned sessions. Only a planted bug keeps any. */
  readonly staleQueueNodes: Map<string, string>;
  close(): void;
}

export interface HeldLock {
  readonly token: number;
  readonly path: string;
  readonly session: Session;
}

const openMs = 2000;
const mainSessionTimeoutMs = 6000;

/**
 * Creates a ZooKeeper client for one node, which opens its main session on demand and keeps it
 * alive with pings. Closing it also closes the sessions of the locks that it holds.
 */
export function openZooKeeper(node: OpenTarget): ZooKeeper {
  let mainSession: Promise<Session> | null = null;
  const held = new Map<string, HeldLock>();
  const lease = (leaseMs: number): Promise<Session> =>
    openSession(node, leaseMs, AbortSignal.timeout(openMs));
  const pings = setInterval(() => {
    void mainSession?.then((session) => session.ping()).catch(() => undefined);
  }, mainSessionTimeoutMs / 4);
  pings.unref();
  return {
    async session() {
      if ((await mainSession?.catch(() => null))?.isOpen() !== true)
        mainSession = lease(mainSessionTimeoutMs);
      return (await mainSession) as Session;
    },
    lease,
    held,
    staleQueueNodes: new Map(),
    close() {
      clearInterval(pings);
      mainSession?.then((session) => session.close()).catch(() => undefined);
      for (const { session } of held.values()) session.close();
    },
  };
}
