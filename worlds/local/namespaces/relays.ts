import { join } from 'node:path';
import type { Address } from '../../../core/cluster/cluster.ts';
import { entryUrl } from '../../../core/entry-point.ts';
import { type HelperOptions, type HelperProcess, startHelperProcess } from '../helper-process.ts';
import type { RunFile } from '../run-record.ts';
import type { PublishedPort } from './forwarding.ts';
import { gatewayPort } from './layout.ts';
import type { Listener } from './listeners.ts';
import type { RelayRequest, RelayTarget } from './relay-messages.ts';
import { type ServerSocket, openServerSocket } from './server-socket.ts';

/**
 * The two processes that connect the host with the namespaces, which only root could do with a
 * network device. One runs in the hub and serves sockets of the host; the other does the reverse.
 */
export interface Relays extends AsyncDisposable {
  /** Lets nodes reach the host, other machines and the name server. */
  openGateway(hub: string, nameServer: Address | undefined): Promise<void>;
  /** Makes exactly these ports reachable on the host. A port that is in use is tried again next time. */
  publish(ports: readonly PublishedPort[]): Promise<void>;
  /** Whether a listener on the host is one of the published ports. */
  isPublished(listener: Listener): boolean;
  /** Detaches from the processes, which keep running. */
  abandon(): void;
}

export interface RelayOptions extends Pick<HelperOptions, 'mark' | 'keep' | 'timeoutMs'> {
  /** An existing directory for their logs. */
  readonly directory: string;
  /** The command prefix that enters the hub. */
  readonly enterHub: readonly string[];
  readonly runFile: RunFile;
}

/** Starts both relays. The caller must not call their methods concurrently. */
export async function startRelays(options: RelayOptions): Promise<Relays> {
  await using undo = new AsyncDisposableStack();
  const inbound = await startRelay('inbound', options.enterHub, options, undo);
  const outbound = await startRelay('outbound', [], options, undo);
  const published = new Set<string>();
  const openOutbound = async (listener: Listener, target: RelayTarget): Promise<void> => {
    const { socket } = await inbound.send({ kind: 'open', ...listener });
    await outbound.send({ kind: 'serve', key: toKey(listener), target }, socket as ServerSocket);
  };
  const processes = undo.move();
  return {
    async openGateway(hub, nameServer) {
      const gateway = { host: hub, port: gatewayPort };
      await openOutbound({ protocol: 'tcp', ...gateway }, { hub });
      if (nameServer !== undefined) await openOutbound({ protocol: 'udp', ...gateway }, nameServer);
    },
    async publish(ports) {
      const wanted = new Map(ports.map((port) => [toKey(port), port]));
      for (const key of published) {
        if (wanted.has(key)) continue;
        await inbound.send({ kind: 'close', key });
        published.delete(key);
      }
      for (const [key, port] of wanted) {
        const socket = published.has(key) ? null : await openServerSocket(port).catch(() => null);
        if (socket === null) continue;
        published.add(key);
        await inbound.send({ kind: 'serve', key, target: port.target }, socket);
      }
    },
    isPublished: (listener) => published.has(toKey(listener)),
    abandon() {
      inbound.abandon();
      outbound.abandon();
    },
    [Symbol.asyncDispose]: () => processes.disposeAsync(),
  };
}

/** Starts and records one relay process, which `undo` ends. `prefix` enters its namespace. */
export async function startRelay(
  name: string,
  prefix: readonly string[],
  { mark, keep, directory, runFile, timeoutMs }: Omit<RelayOptions, 'enterHub'>,
  undo: AsyncDisposableStack,
): Promise<HelperProcess<RelayRequest>> {
  const entry = entryUrl('worlds/local/namespaces/relay-main.ts');
  const logPath = join(directory, `${name}.log`);
  const options = { name: 'relays', entry, prefix, mark, keep, logPath, timeoutMs };
  const relay = undo.use(await startHelperProcess<RelayRequest>(options));
  await runFile.add(`${name} relay`, relay.process);
  return relay;
}

function toKey({ protocol, host, port }: Listener): string {
  return `${protocol} ${host}:${port}`;
}
