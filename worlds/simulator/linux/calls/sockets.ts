// Decodes the calls on sockets. Their behavior is in network/.
import type { Address } from '../../../../core/cluster/cluster.ts';
import {
  encodeIntegers,
  encodeLongs,
  fileTypes,
  hasFlag,
  noData,
  openFlags,
  readLong,
} from '../abi.ts';
import { errors, fail, refuse } from '../errors.ts';
import { Inode, permissions } from '../files/inodes.ts';
import { type Span, countBytes } from '../guest-memory.ts';
import type { IpSocket } from '../network/ip.ts';
import { decodeAddress, families, isMulticast } from '../network/socket-address.ts';
import { type Rights, Socket, socketTypes } from '../network/socket.ts';
import { TcpSocket } from '../network/tcp.ts';
import { UdpSocket } from '../network/udp.ts';
import { UnixSocket } from '../network/unix.ts';
import type { Arguments } from '../protocol.ts';
import {
  type CallContext,
  type CallResult,
  type Calls,
  waitForInput,
  waitIfBlocking,
} from './context.ts';
import { loadRights, storeRights } from './rights.ts';
import { writeSpans } from './transfers.ts';

export const multicast = 'multicast or broadcast';
export const ipProtocols = { tcp: 6, udp: 17 } as const;
const typeMask = 15;
const rawType = 3;
export const messageFlags = {
  peek: 2,
  truncated: 0x20,
  dontWait: 0x40,
  confirm: 0x800,
  noSignal: 0x4000,
  more: 0x8000,
  closeOnExec: 0x40000000,
} as const;
const controlTruncated = 8;
const knownFlags = Object.values<number>(messageFlags).reduce((all, flag) => all | flag);

export function getSocket(
  { descriptors }: CallContext,
  fd: number,
): TcpSocket | UdpSocket | UnixSocket {
  const { target } = descriptors.get(fd);
  return target instanceof Socket
    ? (target as TcpSocket | UdpSocket | UnixSocket)
    : fail('ENOTSOCK');
}

function createSocket(
  { host, noteGap }: CallContext,
  [family, flags, protocol]: Arguments,
): Socket {
  const type = flags & typeMask;
  if (family === families.unix && Object.values<number>(socketTypes).includes(type))
    return new UnixSocket(type);
  if (family === families.netlink) {
    // Programs ask for routes only to choose a default address. Service managers deny this family too.
    noteGap('a netlink socket', 'family not supported');
    fail('EAFNOSUPPORT');
  }
  // The user is not root.
  if (type === rawType && family !== families.unix) {
    noteGap('a raw socket', 'not permitted');
    fail('EPERM');
  }
  const isIpv6 = family === families.ipv6;
  if ((family !== families.ipv4 && !isIpv6) || type > socketTypes.datagram)
    refuse(`a socket that is not TCP, UDP or Unix (family ${family}, type ${type})`);
  const socket = new (type === socketTypes.stream ? TcpSocket : UdpSocket)(host, isIpv6);
  return protocol === 0 || protocol === ipProtocols[socket.protocol]
    ? socket
    : fail('EPROTONOSUPPORT');
}

function addSocket({ descriptors }: CallContext, socket: Socket, flags: number): number {
  return descriptors.add(socket, openFlags.readWrite | (flags & ~typeMask));
}

function loadIpAddress({ memory }: CallContext, socket: IpSocket, span: Span): Address {
  const bytes = memory.load(...span);
  if (bytes[0] === 0) refuse('an address of the family AF_UNSPEC');
  if (bytes.length < (bytes[0] === families.ipv6 ? 24 : 16)) fail('EINVAL');
  if (bytes[0] !== socket.family && bytes[0] !== families.ipv4) fail('EAFNOSUPPORT');
  const address = decodeAddress(bytes);
  return socket instanceof UdpSocket && isMulticast(address.host) ? refuse(multicast) : address;
}

function loadUnixName({ memory }: CallContext, span: Span): string {
  const bytes = memory.load(...span);
  if (bytes[0] !== families.unix) fail('EINVAL');
  const name = bytes.toString('latin1', 2);
  return name.startsWith('\0') ? name : (name.split('\0')[0] as string);
}

function bindUnix(context: CallContext, socket: UnixSocket, span: Span): number {
  const { files, cwd, umask, unixNames } = context;
  const name = loadUnixName(context, span) || `\0${unixNames.size.toString(16).padStart(5, '0')}`;
  if (name.startsWith('\0')) {
    if (socket.name !== '') fail('EINVAL');
    if (unixNames.get(`${socket.type}${name}`)?.isClosed === false) fail('EADDRINUSE');
    unixNames.set(`${socket.type}${name}`, socket);
  } else {
    const entry = files.locate(cwd, name);
    if (entry.inode !== undefined) fail('EADDRINUSE');
    if (socket.name !== '') fail('EINVAL');
    const inode = new Inode(fileTypes.socket, socket.inode.mode & ~umask);
    files.link(entry, inode);
    unixNames.set(inode, socket);
  }
  socket.name = name;
  return 0;
}

function findUnixSocket(context: CallContext, { type }: UnixSocket, span: Span): UnixSocket {
  const { files, cwd, unixNames } = context;
  const name = loadUnixName(context, span) || fail('EINVAL');
  const inode = name.startsWith('\0') ? undefined : files.find(files.locate(cwd, name), true);
  inode?.demand(permissions.write);
  const other = unixNames.get(inode ?? `${type}${name}`);
  if (other === undefined || other.isClosed) fail('ECONNREFUSED');
  return other.type === type ? other : fail('EPROTOTYPE');
}

function connect(context: CallContext, [fd, address, length]: Arguments): CallResult {
  const socket = getSocket(context, fd);
  if (socket instanceof UnixSocket)
    return socket.connect(findUnixSocket(context, socket, [address, length]));
  // glibc disconnects a socket with `AF_UNSPEC` when it sorts the addresses of a name.
  if (socket instanceof UdpSocket && context.memory.load(address, 1)[0] === 0)
    return socket.disconnect();
  const result = socket.connect(loadIpAddress(context, socket, [address, length]));
  const { flags, waiters } = context.descriptors.get(fd);
  const isPending = result === errors.EINPROGRESS || result === errors.EALREADY;
  return isPending && !hasFlag(flags, openFlags.nonBlocking) ? { until: waiters } : result;
}

/** Fills an optional buffer, whose capacity is replaced by the length of the name. */
function storeName(
  { memory }: CallContext,
  name: Uint8Array,
  address: number,
  lengthAddress: number,
): number {
  if (address === 0) return 0;
  memory.store(address, name.subarray(0, memory.load(lengthAddress, 4).readUInt32LE()));
  return memory.store(lengthAddress, encodeIntegers(name.length));
}

interface Transfer {
  readonly fd: number;
  readonly spans: readonly Span[];
  readonly flags: number;
}

function checkFlags(flags: number): void {
  if (hasFlag(flags, ~knownFlags))
    refuse(`the flag 0x${(flags & ~knownFlags).toString(16)} of send or recv`);
}

function finishTransfer(
  { descriptors }: CallContext,
  { fd, flags }: Transfer,
  result: number,
  wait = waitIfBlocking,
): CallResult {
  return hasFlag(flags, messageFlags.dontWait) ? result : wait(descriptors.get(fd), result);
}

function send(context: CallContext, transfer: Transfer, to: Span): CallResult {
  const socket = getSocket(context, transfer.fd);
  checkFlags(transfer.flags);
  const result = writeSpans(context, transfer.spans, (bytes) => {
    const hasAddress = to[0] !== 0 && to[1] !== 0;
    if (!hasAddress || socket instanceof TcpSocket || socket.type === socketTypes.packet)
      return socket.write(bytes);
    if (socket instanceof UdpSocket)
      return socket.sendTo(loadIpAddress(context, socket, to), bytes);
    if (socket.type === socketTypes.datagram)
      return socket.sendTo(findUnixSocket(context, socket, to), bytes);
    return socket.getPeerName() === undefined ? errors.EOPNOTSUPP : errors.EISCONN;
  });
  return finishTransfer(context, transfer, result);
}

/** Sends descriptors over a connected Unix socket. */
function sendRights(
  context: CallContext,
  socket: UnixSocket,
  transfer: Transfer,
  control: Span,
): CallResult {
  checkFlags(transfer.flags);
  const rights = loadRights(context, control);
  const result = writeSpans(context, transfer.spans, (bytes, position) =>
    socket.write(bytes, position === 0 ? rights : undefined),
  );
  if (result < 0 || (result === 0 && socket.type === socketTypes.stream)) rights.release();
  return finishTransfer(context, transfer, result);
}

function receive(
  context: CallContext,
  transfer: Transfer,
  report: (from: Uint8Array, isTruncated: boolean, rights: Rights | undefined) => void,
): CallResult {
  const { fd, spans, flags } = transfer;
  checkFlags(flags);
  const received = getSocket(context, fd).receive(
    countBytes(spans),
    hasFlag(flags, messageFlags.peek),
  );
  if (typeof received === 'number')
    return finishTransfer(context, transfer, received, waitForInput);
  const { bytes, from = noData, rights } = received;
  const length = context.memory.scatter(spans, bytes);
  report(from, length < bytes.length, rights);
  if (!hasFlag(flags, messageFlags.peek)) rights?.release();
  return hasFlag(flags, messageFlags.truncated) ? bytes.length : length;
}

/** The offsets in a `msghdr`. */
const header = {
  name: 0,
  nameLength: 8,
  spans: 16,
  spanCount: 24,
  control: 32,
  controlLength: 40,
  flags: 48,
} as const;

export function loadMessage(
  { memory }: CallContext,
  address: number,
): { readonly name: Span; readonly spans: Span[]; readonly control: Span } {
  const bytes = memory.load(address, header.flags);
  return {
    name: [readLong(bytes, header.name), bytes.readUInt32LE(header.nameLength)],
    spans: memory.loadSpans(readLong(bytes, header.spans), readLong(bytes, header.spanCount)),
    control: [readLong(bytes, header.control), readLong(bytes, header.controlLength)],
  };
}

const shutdownModes = [
  { input: true, output: false },
  { input: false, output: true },
  { input: true, output: true },
];

export const socketCalls: Calls = {
  socket: (context, args) => addSocket(context, createSocket(context, args), args[1]),
  socketpair(context, args) {
    const [, flags, , address] = args;
    const socket = createSocket(context, args);
    if (!(socket instanceof UnixSocket)) fail('EOPNOTSUPP');
    const fds = [socket, socket.createPeer()].map((end) => addSocket(context, end, flags));
    return context.memory.store(address, encodeIntegers(...fds));
  },
  bind(context, [fd, address, length]) {
    const socket = getSocket(context, fd);
    if (socket instanceof UnixSocket) return bindUnix(context, socket, [address, length]);
    return socket.host.bind(socket, loadIpAddress(context, socket, [address, length]));
  },
  connect,
  listen: (context, [fd]) => getSocket(context, fd).listen(),
  accept4(context, [fd, address, length, flags]) {
    const socket = getSocket(context, fd).accept();
    if (typeof socket === 'number') return waitIfBlocking(context.descriptors.get(fd), socket);
    storeName(context, socket.getPeerName() ?? noData, address, length);
    return addSocket(context, socket, flags);
  },
  shutdown: (context, [fd, mode]) =>
    getSocket(context, fd).shutDown(shutdownModes[mode] ?? fail('EINVAL')),
  getsockname: (context, [fd, address, length]) =>
    storeName(context, getSocket(context, fd).getName(), address, length),
  getpeername(context, [fd, address, length]) {
    const socket = getSocket(context, fd);
    if (socket instanceof TcpSocket && !socket.isConnected()) fail('ENOTCONN');
    return storeName(context, socket.getPeerName() ?? fail('ENOTCONN'), address, length);
  },
  sendto: (context, [fd, address, length, flags, to, toLength]) =>
    send(context, { fd, spans: [[address, length]], flags }, [to, toLength]),
  recvfrom: (context, [fd, address, length, flags, name, nameLength]) =>
    receive(context, { fd, spans: [[address, length]], flags }, (from) =>
      storeName(context, from, name, nameLength),
    ),
  sendmsg(context, [fd, address, flags]) {
    const { name, spans, control } = loadMessage(context, address);
    const socket = getSocket(context, fd);
    if (control[1] === 0 || !(socket instanceof UnixSocket))
      return send(context, { fd, spans, flags }, name);
    if (name[1] > 0) refuse('descriptors in a message with an address');
    return sendRights(context, socket, { fd, spans, flags }, control);
  },
  recvmsg(context, [fd, address, flags]) {
    const { name, spans, control } = loadMessage(context, address);
    return receive(context, { fd, spans, flags }, (from, isTruncated, rights) => {
      storeName(context, from, name[0], address + header.nameLength);
      const { length, isComplete } = storeRights(
        context,
        control,
        rights,
        hasFlag(flags, messageFlags.closeOnExec),
      );
      const reported =
        (flags & messageFlags.closeOnExec) |
        (isTruncated ? messageFlags.truncated : 0) |
        (isComplete ? 0 : controlTruncated);
      context.memory.store(address + header.controlLength, encodeLongs(length, reported));
    });
  },
};
