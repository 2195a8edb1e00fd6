import type { Peer } from '../custom/peer.ts';
import { type Redis, type RedisReply, openRedis } from './redis-connection.ts';
import type { Address } from './types.ts';

/** Independent servers, to which a client sends each command concurrently. */
export interface Servers {
  /** Resolves with each server's reply, or with its error or timeout. */
  ask(...command: readonly (string | number)[]): Promise<readonly (RedisReply | Error)[]>;
  close(): void;
}

/**
 * Creates a client that sends each command to all Redis servers concurrently. It connects lazily.
 */
export function connectServers(nodes: readonly Peer[], port: string): Servers {
  const servers = nodes.map(({ host, ports }) => connectLazily({ host, port: ports[port] ?? 0 }));
  return {
    ask: (...command) =>
      Promise.all(servers.map((server) => server.ask(...command).catch(toError))),
    close: () => {
      for (const server of servers) server.close();
    },
  };
}

function toError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}

/** Much shorter than a lease, so that a dead server does not use up much of it. */
const timeoutMs = 150;

/**
 * Connects lazily, and reconnects after any error so that a late reply is not matched to the next
 * command.
 */
function connectLazily(address: Address): Redis {
  let opened: Promise<Redis> | null = null;
  const close = (): void => {
    opened?.then((redis) => redis.close()).catch(() => undefined);
    opened = null;
  };
  return {
    async ask(...command) {
      try {
        opened ??= openRedis(address, timeoutMs);
        return await (await opened).ask(...command);
      } catch (error) {
        close();
        throw error;
      }
    },
    close,
  };
}
