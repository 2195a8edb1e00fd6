import type { Address } from '../../../core/cluster/cluster.ts';
import type { GrpcSession } from './grpc-session.ts';
import { openLoadSession } from './http2/load-session.ts';

/**
 * One connection per server, shared by all clients of a thread. Calls are separate HTTP/2 streams,
 * and concurrent requests go out in one write. With a connection per client, an operation costs
 * both etcd and the client two to four times as much CPU.
 */
export interface SharedSessions {
  /** Returns an open connection. Rejects with the reason if connecting fails or times out. */
  to(address: Address, timeoutMs: number): Promise<GrpcSession>;
  /** Releases the pool. The last client to leave closes all connections. */
  leave(): void;
}

const sessions = new Map<string, Promise<GrpcSession>>();
let users = 0;

/** Joins this thread's pool of gRPC connections, one per node. Call `leave` exactly once. */
export function shareSessions(): SharedSessions {
  users += 1;
  return {
    async to(address, timeoutMs) {
      const key = `${address.host} ${address.port}`;
      const known = sessions.get(key);
      const open = await known?.catch(() => undefined);
      if (open?.isOpen === true) return open;
      // The first caller reconnects, and the others wait for that connection.
      const current = sessions.get(key);
      if (current !== undefined && current !== known) return current;
      const opening = openLoadSession(address, timeoutMs);
      sessions.set(key, opening);
      return opening;
    },
    leave() {
      users -= 1;
      if (users > 0) return;
      for (const each of sessions.values()) {
        each.then(
          (session) => session.close(),
          () => undefined,
        );
      }
      sessions.clear();
    },
  };
}
