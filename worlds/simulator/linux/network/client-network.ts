import type { Address } from '../../../../core/cluster/cluster.ts';
import type {
  ConnectionEvents,
  VirtualConnection,
  VirtualNetwork,
} from '../../../../core/simulation/virtual-network.ts';
import { ByteQueue } from './byte-queue.ts';
import { errors } from '../errors.ts';
import type { IpHost } from './ip.ts';
import { TcpSocket } from './tcp.ts';

/** Lets dtest's clients connect from a machine of the simulated network. */
export function createClientNetwork(
  host: IpHost,
): Omit<VirtualNetwork, 'startProgram' | 'logClientLine'> {
  const { time } = host.network;
  let lastUniqueNumber = 0;
  return {
    clock: time.clock,
    connect: (ip, port, events) => connect(host, { host: ip, port }, events),
    createUniqueNumber: () => ++lastUniqueNumber,
    abort: (error) =>
      time.soon(() => {
        throw error;
      }),
  };
}

function connect(host: IpHost, to: Address, events: ConnectionEvents): VirtualConnection {
  const { time } = host.network;
  const socket = new TcpSocket(host, false);
  const unsent = new ByteQueue();
  let state: 'connecting' | 'open' | 'over' = 'connecting';
  let wantsEnd = false;

  const fail = (result: number): void => {
    state = 'over';
    events.error(Object.entries(errors).find(([, each]) => each === result)?.[0] ?? 'EIO');
  };
  const send = (): void => {
    const length = Math.min(unsent.length, socket.countWritableBytes());
    if (length > 0) socket.write(unsent.take(length));
    if (!wantsEnd || unsent.length > 0 || state === 'connecting') return;
    wantsEnd = false;
    socket.shutDown({ input: false, output: true });
  };
  const poll = (): void => {
    time.markPromisesPending();
    if (state === 'connecting' && socket.remote !== undefined) {
      state = 'open';
      events.open();
    }
    send();
    if (state === 'over' || !socket.isReadable(0)) return;
    const result = socket.read(Infinity);
    if (typeof result === 'number') {
      fail(result);
    } else if (result.length === 0) {
      state = 'over';
      events.end();
    } else {
      events.data(result);
      if (socket.isReadable(0)) time.after(0, poll);
    }
  };

  socket.onChange = () => time.soon(poll);
  const result = socket.connect(to);
  if (result !== errors.EINPROGRESS) time.after(0, () => fail(result));
  return {
    write(bytes) {
      unsent.push(bytes);
      send();
    },
    end() {
      wantsEnd = true;
      send();
    },
    close() {
      state = 'over';
      socket.close();
    },
  };
}
