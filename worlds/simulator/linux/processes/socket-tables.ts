// The tables of /proc/net. `ss` reads them if it gets no netlink socket, and start scripts wait with it for a port.
import { userId } from '../abi.ts';
import { IpSocket } from '../network/ip.ts';
import { encodeAddress, wildcard } from '../network/socket-address.ts';
import { TcpSocket } from '../network/tcp.ts';
import type { Address } from '../../../../core/cluster/cluster.ts';
import type { Process } from './state.ts';

export const socketTableNames = ['tcp', 'tcp6', 'udp', 'udp6'] as const;

const header =
  '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';
/** UDP borrows these numbers from the states of TCP. */
const udpStates = { connected: 1, unconnected: 7 } as const;

/** Lists the sockets that the processes of a machine have open. Queues and timers are shown as 0. */
export function formatSocketTable({ kernel, files }: Process, name: string): string {
  const targets = [...kernel.processes.values()].flatMap(({ descriptors }) =>
    descriptors.list().map((fd) => descriptors.find(fd)?.target),
  );
  const rows = [...new Set(targets)]
    .filter((target) => target instanceof IpSocket)
    .filter((socket) => `${socket.protocol}${socket.isIpv6 ? 6 : ''}` === name && isListed(socket))
    .map((socket, index) => {
      const { local, remote = { host: wildcard, port: 0 }, isIpv6, inode } = socket;
      return [
        `${String(index).padStart(4)}:`,
        formatAddress(local, isIpv6),
        formatAddress(remote, isIpv6),
        formatHex(getState(socket), 2),
        '00000000:00000000 00:00000000 00000000',
        `${String(userId).padStart(5)}        0 ${files.getNumber(inode)} 1 0000000000000000 100 0 0 10 0`,
      ].join(' ');
    });
  return `${[header, ...rows].join('\n')}\n`;
}

function isListed(socket: IpSocket): boolean {
  return socket instanceof TcpSocket
    ? getState(socket) !== udpStates.unconnected
    : socket.local.port !== 0;
}

function getState(socket: IpSocket): number {
  if (socket instanceof TcpSocket) return socket.getStateNumber();
  return socket.remote === undefined ? udpStates.unconnected : udpStates.connected;
}

/** The kernel prints an address as words of 32 bits, in the byte order of the machine. */
function formatAddress(address: Address, isIpv6: boolean): string {
  const encoded = encodeAddress(address, isIpv6);
  const offsets = isIpv6 ? [8, 12, 16, 20] : [4];
  return `${offsets.map((at) => formatHex(encoded.readUInt32LE(at), 8)).join('')}:${formatHex(address.port, 4)}`;
}

function formatHex(number: number, digits: number): string {
  return number.toString(16).toUpperCase().padStart(digits, '0');
}
