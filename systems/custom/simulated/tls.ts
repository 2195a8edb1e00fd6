// TLS for dtest's own clients in the simulator. OpenSSL in dtest's process would draw real random
// numbers and check certificates by the real date, so a simulated process holds the connections.
import { entryUrl } from '../../../core/entry-point.ts';
import type { Connector, VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { formatError } from '../outcomes.ts';
import type { TlsIdentity } from '../tls-identity.ts';
import { type Channel, asListener } from './process/channel.ts';
import { startNodeProcess } from './process/start.ts';
import type { TlsEvent, TlsRequest } from './process/tls-main.ts';

const channels = new WeakMap<VirtualNetwork, Channel>();

/** Returns a connector whose connections are encrypted, unless there is no `identity`. They open after the handshake. */
export function withTls(
  network: VirtualNetwork,
  identity: TlsIdentity | undefined,
  protocols: readonly string[] = [],
): Connector {
  if (identity === undefined) return network;
  return {
    connect(host, port, events) {
      const channel = getChannel(network);
      const id = network.createUniqueNumber();
      let isClosed = false;
      const onEvent = asListener((event: TlsEvent) => {
        if (isClosed) return;
        if (event.kind === 'data') events.data(Buffer.from(event.base64, 'base64'));
        else if (event.kind === 'error') events.error(event.code, event.message);
        else events[event.kind]();
      });
      const request: TlsRequest = { id, host, port, identity, protocols };
      channel
        .call('connect', [request, onEvent], { isBrief: true })
        .catch((error: unknown) =>
          onEvent({ kind: 'error', code: 'EIO', message: formatError(error) }),
        );
      return {
        write: (bytes) => channel.notify('write', [id, Buffer.from(bytes).toString('base64')]),
        end: () => channel.notify('end', [id]),
        close() {
          isClosed = true;
          channel.notify('close', [id]);
        },
      };
    },
  };
}

function getChannel(network: VirtualNetwork): Channel {
  const channel =
    channels.get(network) ??
    startNodeProcess(network, {
      script: entryUrl('systems/custom/simulated/process/tls-main.ts'),
      purpose: "holds the clients' TLS connections",
    });
  channels.set(network, channel);
  return channel;
}
