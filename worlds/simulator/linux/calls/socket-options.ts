// Each option of a socket has an effect, is a hint, or is refused.
import { encodeIntegers, userId } from '../abi.ts';
import { fail, refuse } from '../errors.ts';
import { IpSocket } from '../network/ip.ts';
import { families } from '../network/socket-address.ts';
import type { Socket, SocketOptions } from '../network/socket.ts';
import { TcpSocket } from '../network/tcp.ts';
import { bufferBytes } from '../network/unix.ts';
import type { CallContext, Calls } from './context.ts';
import { getSocket, ipProtocols, multicast } from './sockets.ts';

const levels = { ip: 0, socket: 1, ipv6: 41, ...ipProtocols } as const;

/** By level and number. */
const names: Readonly<Record<number, Readonly<Record<number, string>>>> = {
  [levels.socket]: {
    2: 'SO_REUSEADDR',
    3: 'SO_TYPE',
    4: 'SO_ERROR',
    6: 'SO_BROADCAST',
    7: 'SO_SNDBUF',
    8: 'SO_RCVBUF',
    9: 'SO_KEEPALIVE',
    12: 'SO_PRIORITY',
    13: 'SO_LINGER',
    15: 'SO_REUSEPORT',
    16: 'SO_PASSCRED',
    17: 'SO_PEERCRED',
    20: 'SO_RCVTIMEO',
    21: 'SO_SNDTIMEO',
    30: 'SO_ACCEPTCONN',
    32: 'SO_SNDBUFFORCE',
    33: 'SO_RCVBUFFORCE',
    38: 'SO_PROTOCOL',
    39: 'SO_DOMAIN',
  },
  [levels.ip]: {
    1: 'IP_TOS',
    2: 'IP_TTL',
    8: 'IP_PKTINFO',
    10: 'IP_MTU_DISCOVER',
    11: 'IP_RECVERR',
    13: 'IP_RECVTOS',
    32: multicast,
    34: multicast,
    35: multicast,
    42: multicast,
  },
  [levels.ipv6]: {
    16: 'IPV6_UNICAST_HOPS',
    17: multicast,
    19: multicast,
    20: multicast,
    23: 'IPV6_MTU_DISCOVER',
    26: 'IPV6_V6ONLY',
    42: multicast,
    49: 'IPV6_RECVPKTINFO',
    66: 'IPV6_RECVTCLASS',
    67: 'IPV6_TCLASS',
  },
  [levels.tcp]: {
    1: 'TCP_NODELAY',
    2: 'TCP_MAXSEG',
    3: 'TCP_CORK',
    4: 'TCP_KEEPIDLE',
    5: 'TCP_KEEPINTVL',
    6: 'TCP_KEEPCNT',
    9: 'TCP_DEFER_ACCEPT',
    11: 'TCP_INFO',
    12: 'TCP_QUICKACK',
    18: 'TCP_USER_TIMEOUT',
    23: 'TCP_FASTOPEN',
    25: 'TCP_NOTSENT_LOWAT',
    30: 'TCP_FASTOPEN_CONNECT',
  },
};

/** An option without a range is a switch. */
const effects: Readonly<
  Record<string, readonly [keyof SocketOptions, range?: readonly [number, number]]>
> = {
  SO_REUSEADDR: ['reuseAddress'],
  SO_REUSEPORT: ['reusePort'],
  SO_KEEPALIVE: ['keepAlive'],
  IPV6_V6ONLY: ['ipv6Only'],
  TCP_KEEPIDLE: ['keepIdleSeconds', [1, 32_767]],
  TCP_KEEPINTVL: ['keepIntervalSeconds', [1, 32_767]],
  TCP_KEEPCNT: ['keepCount', [1, 127]],
  TCP_USER_TIMEOUT: ['userTimeoutMs', [0, Infinity]],
};

/** These tune buffers, packets and their timing. A program can read back what it has set, or these defaults. */
const hints: Readonly<Record<string, number>> = {
  SO_BROADCAST: 0,
  SO_SNDBUF: bufferBytes,
  SO_RCVBUF: bufferBytes,
  SO_SNDBUFFORCE: 0,
  SO_RCVBUFFORCE: 0,
  SO_PRIORITY: 0,
  IP_TOS: 0,
  IP_TTL: 64,
  IP_PKTINFO: 0,
  IP_MTU_DISCOVER: 1,
  IP_RECVERR: 0,
  IP_RECVTOS: 0,
  IPV6_UNICAST_HOPS: 64,
  IPV6_MTU_DISCOVER: 1,
  IPV6_RECVPKTINFO: 0,
  IPV6_RECVTCLASS: 0,
  IPV6_TCLASS: 0,
  TCP_NODELAY: 0,
  TCP_MAXSEG: 1448,
  TCP_CORK: 0,
  TCP_DEFER_ACCEPT: 0,
  TCP_QUICKACK: 1,
  TCP_FASTOPEN: 0,
  TCP_NOTSENT_LOWAT: 0,
  TCP_FASTOPEN_CONNECT: 0,
};

function findName(
  socket: Socket,
  level: number,
  number: number,
  wrongLevel: 'ENOPROTOOPT' | 'EOPNOTSUPP',
): string {
  if (level !== levels.socket && !(socket instanceof IpSocket)) fail('EOPNOTSUPP');
  if (level === levels.tcp && !(socket instanceof TcpSocket)) fail(wrongLevel);
  if (level === levels.ipv6 && socket.family !== families.ipv6) fail(wrongLevel);
  // Programs probe for the offloading of segments, which older kernels lack too.
  if (level === levels.udp) fail('ENOPROTOOPT');
  const name = names[level]?.[number] ?? `${number} of level ${level}`;
  return name === multicast ? refuse(multicast) : name;
}

function setOption(socket: Socket, name: string, bytes: Buffer): void {
  if (bytes.length < (name === 'SO_LINGER' ? 8 : 4)) fail('EINVAL');
  const value = bytes.readInt32LE();
  const [option, range] = effects[name] ?? [];
  if (range !== undefined && (value < range[0] || value > range[1])) fail('EINVAL');
  if (option !== undefined)
    socket.setOption(option, range === undefined ? Number(value !== 0) : value);
  else if (name === 'SO_LINGER')
    socket.setOption('lingerSeconds', value === 0 ? -1 : bytes.readInt32LE(4));
  // Linux doubles the size of a buffer.
  else if (name in hints) socket.hints.set(name, name.endsWith('BUF') ? 2 * value : value);
  else refuse(`the socket option ${name}`);
}

function getOption({ pid }: CallContext, socket: Socket, name: string): readonly number[] {
  const { options } = socket;
  const [option] = effects[name] ?? [];
  if (option !== undefined) return [options[option]];
  switch (name) {
    case 'SO_TYPE':
      return [socket.type];
    case 'SO_DOMAIN':
      return [socket.family];
    case 'SO_PROTOCOL':
      return [socket instanceof IpSocket ? ipProtocols[socket.protocol] : 0];
    case 'SO_ERROR':
      return [-socket.takeError()];
    case 'SO_ACCEPTCONN':
      return [Number(socket.isListening())];
    case 'SO_LINGER':
      return options.lingerSeconds < 0 ? [0, 0] : [1, options.lingerSeconds];
    case 'SO_PEERCRED':
      return socket instanceof IpSocket ? [0, -1, -1] : [pid, userId, userId];
    // gRPC reads these three for its statistics. No timeout can be set, and the counters of TCP stay 0.
    case 'SO_RCVTIMEO':
    case 'SO_SNDTIMEO':
      return [0, 0, 0, 0];
    case 'TCP_INFO':
      return [(socket as TcpSocket).getStateNumber()];
    default:
      return [socket.hints.get(name) ?? hints[name] ?? refuse(`the socket option ${name}`)];
  }
}

export const optionCalls: Calls = {
  setsockopt(context, [fd, level, number, address, length]) {
    const socket = getSocket(context, fd);
    setOption(
      socket,
      findName(socket, level, number, 'ENOPROTOOPT'),
      context.memory.load(address, length),
    );
    return 0;
  },
  getsockopt(context, [fd, level, number, address, lengthAddress]) {
    const { memory } = context;
    const socket = getSocket(context, fd);
    const value = encodeIntegers(
      ...getOption(context, socket, findName(socket, level, number, 'EOPNOTSUPP')),
    );
    const length = memory.scatter([[address, memory.load(lengthAddress, 4).readUInt32LE()]], value);
    return memory.store(lengthAddress, encodeIntegers(length));
  },
};
