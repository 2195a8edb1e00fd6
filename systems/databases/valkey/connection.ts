import { DefiniteFailure } from '../../../core/history/definite-failure.ts';
import { formatError } from '../../custom/outcomes.ts';
import { loadLibrary } from '../library.ts';
import { type Redis, type RedisReply, classifyErrorReply } from '../redis-connection.ts';
import type { Address, OpenTarget } from '../types.ts';

/** The Valkey project's client for Node.js. */
export const valkeyLibrary = 'iovalkey';

/**
 * The part of the library that dtest uses. It is declared here because the library may not be
 * installed at compile time.
 */
interface Library {
  readonly Valkey: new (options: object) => Connection;
}

interface Connection {
  connect(): Promise<void>;
  call(...command: Command): Promise<RedisReply>;
  on(event: 'error', listener: () => void): unknown;
  disconnect(): void;
}

type Command = readonly (string | number)[];

/** Nodes that disagree about a slot's owner can redirect to each other. */
const maxRedirects = 3;
const administrationTimeoutMs = 5000;

/**
 * Connects to one node and follows `MOVED` redirects, as `valkey-cli -c` does. The library's cluster
 * client is not used, because it sends `WAIT` to an arbitrary node.
 */
export async function openValkeyCluster(node: OpenTarget): Promise<Redis> {
  // Docker's proxy accepts connections for a dead node, which would make its writes indeterminate.
  const isProxied = node.nodes.some(({ address, internal }) => address !== internal.address);
  const options = { enableReadyCheck: isProxied };
  const home = await connect(node, options);
  const connections = new Map([[node.id, home]]);
  let latest = home;
  let isClosed = false;

  const close = (): void => {
    isClosed = true;
    for (const connection of connections.values()) connection.disconnect();
  };
  const followRedirect = async (address: string): Promise<Connection> => {
    const owner = node.nodes.find(({ internal }) => internal.address === address);
    if (owner === undefined) throw new Error(`expected a redirect to a node, got ${address}`);
    const connection = connections.get(owner.id) ?? (await connect(owner, options));
    connections.set(owner.id, connection);
    // The operation may have timed out while connecting.
    if (isClosed) close();
    return connection;
  };

  return {
    async ask(...command) {
      // WAIT refers to the earlier writes of its own connection.
      if (command[0] !== 'WAIT') latest = home;
      for (let redirects = 0; redirects <= maxRedirects; redirects++) {
        try {
          return await latest.call(...command);
        } catch (error) {
          if (!(error instanceof Error) || error.name !== 'ReplyError') throw error;
          const [code, , address = ''] = error.message.split(' ');
          if (code !== 'MOVED') throw classifyErrorReply(error.message);
          latest = await followRedirect(address);
        }
      }
      throw new DefiniteFailure(`redirected more than ${maxRedirects} times`);
    },
    close,
  };
}

/** Runs one administrative command on a node. */
export async function runCommand(node: Address, ...command: Command): Promise<RedisReply> {
  const connection = await connect(node, { commandTimeout: administrationTimeoutMs });
  try {
    return await connection.call(...command);
  } finally {
    connection.disconnect();
  }
}

/** The connection never reconnects, so no command is sent twice. */
async function connect({ host, port }: Address, options: object = {}): Promise<Connection> {
  const { Valkey } = loadLibrary(valkeyLibrary) as Library;
  const connection = new Valkey({
    host,
    port,
    lazyConnect: true,
    retryStrategy: null,
    enableOfflineQueue: false,
    enableReadyCheck: false,
    disableClientInfo: true,
    ...options,
  });
  // Errors also reject the pending command. Without a listener, the library prints them.
  connection.on('error', () => undefined);
  try {
    await connection.connect();
    return connection;
  } catch (error) {
    throw new DefiniteFailure(`no connection to ${host}:${port}: ${formatError(error)}`);
  }
}
