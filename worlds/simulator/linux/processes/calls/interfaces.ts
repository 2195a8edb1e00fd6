// The machine's two network interfaces, as `getifaddrs` lists them over netlink and Java with `ioctl`.
import { alignUp, encodeIntegers, openFlags, pollEvents, readLong } from '../../abi.ts';
import { makeCall } from '../../calls/index.ts';
import { errors, fail, refuse } from '../../errors.ts';
import { encodeAddress, families, loopback } from '../../network/socket-address.ts';
import { type Received, Socket, socketTypes } from '../../network/socket.ts';
import type { Calls, Process } from '../state.ts';

interface Interface {
  readonly index: number;
  readonly name: string;
  readonly ip: string;
  readonly mask: string;
  readonly prefixLength: number;
  readonly flags: number;
  readonly hardwareType: number;
  readonly hardwareAddress: Buffer;
}

const interfaceFlags = { running: 0x41, loopback: 8 } as const;
const hardwareTypes = { ethernet: 1, loopback: 772 } as const;
const maxPacketBytes = 1500;

function encodeIp(ip: string): Buffer {
  return Buffer.from(ip.split('.').map(Number));
}

function listInterfaces({ host: { ip } }: Process): Interface[] {
  return [
    {
      index: 1,
      name: 'lo',
      ip: loopback,
      mask: '255.0.0.0',
      prefixLength: 8,
      flags: interfaceFlags.running | interfaceFlags.loopback,
      hardwareType: hardwareTypes.loopback,
      hardwareAddress: Buffer.alloc(6),
    },
    {
      index: 2,
      name: 'eth0',
      ip,
      mask: '255.255.0.0',
      prefixLength: 16,
      flags: interfaceFlags.running,
      hardwareType: hardwareTypes.ethernet,
      hardwareAddress: Buffer.of(2, 0, ...encodeIp(ip)),
    },
  ];
}

const requests = {
  name: 0x8910,
  list: 0x8912,
  flags: 0x8913,
  address: 0x8915,
  broadcast: 0x8919,
  mask: 0x891b,
  maxPacket: 0x8921,
  hardware: 0x8927,
  index: 0x8933,
} as const;
/** The sizes of an `ifreq` and of its name. */
const requestBytes = 40;
const nameBytes = 16;

export function describeInterface(process: Process, request: number, address: number): number {
  const { memory } = process;
  if (!Object.values<number>(requests).includes(request))
    refuse(`ioctl with the request 0x${request.toString(16)}`);
  const interfaces = listInterfaces(process);
  const given = memory.load(address, nameBytes);
  const encodeName = (name: string): Buffer => Buffer.from(name.padEnd(nameBytes, '\0'));
  const encodeHost = (host: string): Buffer => encodeAddress({ host, port: 0 }, false);
  if (request === requests.list) {
    const list = Buffer.concat(
      interfaces.map(({ name, ip }) =>
        Buffer.concat([encodeName(name), encodeHost(ip)], requestBytes),
      ),
    );
    const buffer = readLong(given, 8);
    return memory.store(
      address,
      encodeIntegers(
        buffer === 0 ? list.length : memory.scatter([[buffer, given.readInt32LE()]], list),
      ),
    );
  }
  if (request === requests.name) {
    const { name } =
      interfaces[memory.load(address + nameBytes, 4).readInt32LE() - 1] ?? fail('ENODEV');
    return memory.store(address, encodeName(name));
  }
  const found =
    interfaces.find(({ name }) => given.toString('latin1').startsWith(`${name}\0`)) ??
    fail('ENODEV');
  const answers: Readonly<Record<number, Buffer>> = {
    [requests.flags]: encodeIntegers(found.flags),
    [requests.address]: encodeHost(found.ip),
    [requests.broadcast]: encodeHost('0.0.0.0'),
    [requests.mask]: encodeHost(found.mask),
    [requests.maxPacket]: encodeIntegers(maxPacketBytes),
    [requests.hardware]: Buffer.concat([
      encodeIntegers(found.hardwareType).subarray(0, 2),
      found.hardwareAddress,
    ]),
    [requests.index]: encodeIntegers(found.index),
  };
  return memory.store(address + nameBytes, answers[request] as Buffer);
}

const messageTypes = {
  done: 3,
  link: 16,
  listLinks: 18,
  address: 20,
  listAddresses: 22,
} as const;
const attributes = { address: 1, local: 2, name: 3, maxPacket: 4 } as const;
const multipart = 2;
const permanent = 0x80;
const headerBytes = 16;

function encodeAttribute(type: number, value: Buffer): Buffer {
  const length = 4 + value.length;
  return Buffer.concat([encodeIntegers(length | (type << 16)), value], alignUp(length, 4));
}

function encodeLink({ hardwareType, hardwareAddress, index, flags, name }: Interface): Buffer {
  return Buffer.concat([
    encodeIntegers(hardwareType << 16, index, flags, 0),
    encodeAttribute(attributes.name, Buffer.from(`${name}\0`)),
    encodeAttribute(attributes.address, hardwareAddress),
    encodeAttribute(attributes.maxPacket, encodeIntegers(maxPacketBytes)),
  ]);
}

function encodeAssignment({ prefixLength, index, ip, name }: Interface): Buffer {
  return Buffer.concat([
    Buffer.of(families.ipv4, prefixLength, permanent, 0),
    encodeIntegers(index),
    encodeAttribute(attributes.address, encodeIp(ip)),
    encodeAttribute(attributes.local, encodeIp(ip)),
    encodeAttribute(attributes.name, Buffer.from(`${name}\0`)),
  ]);
}

/** A socket of `NETLINK_ROUTE`. */
class RouteSocket extends Socket {
  readonly family = families.netlink;
  // Like a connected socket, it ignores the address of a message.
  readonly type = socketTypes.packet;
  readonly #process: Process;
  readonly #replies: Buffer[] = [];

  constructor(process: Process) {
    super();
    this.#process = process;
  }

  write(bytes: Uint8Array): number {
    if (bytes.length < headerBytes) return errors.EINVAL;
    const request = Buffer.from(bytes);
    const wanted = request.readUInt16LE(4);
    if (wanted !== messageTypes.listLinks && wanted !== messageTypes.listAddresses) {
      this.#process.noteGap(`the netlink request ${wanted}`, 'netlink');
      return errors.EOPNOTSUPP;
    }
    const encode = (type: number, body: Buffer): Buffer =>
      Buffer.concat([
        encodeIntegers(
          headerBytes + body.length,
          type | (multipart << 16),
          request.readInt32LE(8),
          this.#process.pid,
        ),
        body,
      ]);
    const parts = listInterfaces(this.#process).map((each) =>
      wanted === messageTypes.listLinks
        ? encode(messageTypes.link, encodeLink(each))
        : encode(messageTypes.address, encodeAssignment(each)),
    );
    this.#replies.push(Buffer.concat(parts), encode(messageTypes.done, encodeIntegers(0)));
    this.onChange?.();
    return bytes.length;
  }

  receive(_maxBytes: number, isPeek: boolean): Received | number {
    const bytes = isPeek ? this.#replies[0] : this.#replies.shift();
    return bytes === undefined ? errors.EAGAIN : { bytes, from: this.getPeerName() };
  }

  poll(): number {
    return pollEvents.output | (this.#replies.length > 0 ? pollEvents.input : 0);
  }

  getName(): Uint8Array {
    return encodeIntegers(this.family, this.#process.pid, 0);
  }

  getPeerName(): Uint8Array {
    return encodeIntegers(this.family, 0, 0);
  }

  shutDown(): number {
    return errors.EOPNOTSUPP;
  }

  close(): void {
    this.#replies.length = 0;
  }
}

export const interfaceCalls: Calls = {
  socket(process, args) {
    const [family, flags, protocol] = args;
    if (family !== families.netlink || protocol !== 0) return makeCall(process, 'socket', args);
    return process.descriptors.add(
      new RouteSocket(process),
      openFlags.readWrite | (flags & (openFlags.nonBlocking | openFlags.closeOnExec)),
    );
  },
  bind: (process, args) =>
    process.descriptors.get(args[0]).target instanceof RouteSocket
      ? 0
      : makeCall(process, 'bind', args),
};
