// Draws sequences of system calls. A guest runs them with a small interpreter, such as go/testing/calls.
//
// Each line has the number of a call and its arguments: an integer, `<HEX` for a buffer with these bytes,
// `>LENGTH` for the buffer that the call fills, `$LINE` for the result of an earlier line, or `@LINE` for its
// buffer. For each line, the interpreter prints the result or the negated errno, and the buffer in hex.
// One that can poll also knows `=HEX`, a buffer that the call reads and changes.
import type { Rng } from '../../../../core/math/rng.ts';
import {
  encodeIntegers,
  encodeLongs,
  fileTypes,
  isArm64,
  openFlags,
  pollEvents,
  readLong,
} from '../abi.ts';
import { workingDirectory as cwd } from '../calls/paths.ts';
import { encodeAddress, families, loopback } from '../network/socket-address.ts';
import { socketTypes } from '../network/socket.ts';

type Argument = number | string;
type Call = readonly [name: string, ...args: Argument[]];

export class Script {
  readonly calls: Call[] = [];
  canPoll = false;

  /** Returns the argument that stands for its result. */
  add(...call: Call): string {
    return `$${this.calls.push(call) - 1}`;
  }
}

const bytes = (content: Buffer): string => `<${content.toString('hex')}`;
const text = (content: string): string => bytes(Buffer.from(`${content}\0`));
const integers = (...values: number[]): string => bytes(encodeIntegers(...values));
const output = (length: number): Argument[] => [`>${length}`, length];

function drawData(rng: Rng, minLength = 0): Argument[] {
  const length = rng.pick([minLength, 1, 5, 20]);
  return [bytes(Buffer.alloc(length, rng.int(1, 255))), length];
}

/** Linux may reuse numbers in another order, so the scripts move each new descriptor to one of these. */
const slots = [100, 101, 102, 103];

function assign(script: Script, slot: number, ...call: Call): void {
  const fd = script.add(...call);
  script.add('dup3', fd, slot, 0);
  script.add('close', fd);
}

/** Adds a sequence that runs in a new directory. No path leads out of that. */
export function addSequence(script: Script, kind: keyof typeof sequences, rng: Rng): void {
  const name = text(String(script.calls.length));
  script.add('umask', 0o22);
  script.add('mkdirat', cwd, name, 0o700);
  script.add('chdir', name);
  sequences[kind](script, rng);
  for (const slot of slots) script.add('close', slot);
  script.add('chdir', text('..'));
}

export const sequences = {
  names: addNames,
  content: addContent,
  tcp: addTcp,
  udp: addUdp,
  unix: addUnix,
};

function drawFlags(rng: Rng, names: readonly (keyof typeof openFlags)[]): number {
  return names.reduce(
    (all, name) => (rng.float() < 0.2 ? all | openFlags[name] : all),
    rng.int(0, 2),
  );
}

function addNames(script: Script, rng: Rng): void {
  const plainPath = () => text(rng.pick(['a', 'b', 'c', 'a/b', 'b/a']));
  const path = () =>
    rng.float() < 0.75
      ? plainPath()
      : text(rng.pick(['a/', 'c/', 'b/.', 'a/../c', 'a//b/', 'a/b/c', '']));
  const place = (draw = path) => [rng.float() < 0.85 ? cwd : rng.pick(slots), draw()];
  const openAny = (flags: number) =>
    assign(script, rng.pick(slots), 'openat', ...place(), flags, 0o666);
  const actions = [
    () => openAny(openFlags.create | drawFlags(rng, ['exclusive', 'truncate', 'noFollow'])),
    () => openAny(drawFlags(rng, ['directory', 'noFollow', 'path'])),
    () => openAny(0),
    () => script.add('mkdirat', ...place(), 0o777),
    () => script.add('symlinkat', text(rng.pick(['a', 'b', 'c/', 'a/b'])), ...place()),
    () => script.add('linkat', ...place(), ...place(), rng.pick([0, 0x400])),
    () => script.add('unlinkat', ...place(), rng.pick([0, 0x200])),
    // Kernels differ in which of two errors they report for a trailing slash.
    () => script.add('renameat2', ...place(plainPath), ...place(plainPath), rng.pick([0, 0, 1, 2])),
    () => script.add('readlinkat', ...place(), ...output(8)),
    () => script.add('newfstatat', ...place(), '>144', rng.pick([0, 0x100])),
    () => script.add('fstat', rng.pick(slots), '>144'),
    () => script.add('truncate', path(), rng.int(0, 9)),
    () => script.add('fchmodat', ...place(), rng.pick([0o700, 0o700, 0o600, 0o500, 0o300])),
    () => script.add('faccessat', ...place(), rng.int(0, 7)),
  ];
  for (let step = 0; step < 80; step++) rng.pick(actions)();
  for (const slot of slots) script.add('getdents64', slot, ...output(256));
}

function addContent(script: Script, rng: Rng): void {
  const offset = () => rng.pick([-1, 0, 0, 3, 10, 4090, 4096]);
  const openFile = (fd: number) =>
    assign(
      script,
      fd,
      'openat',
      cwd,
      text(rng.pick(['a', 'a', 'b'])),
      openFlags.create | drawFlags(rng, ['append', 'truncate', 'dataSync']),
      0o600,
    );
  const actions: ((fd: number) => unknown)[] = [
    openFile,
    (fd) => script.add('write', fd, ...drawData(rng)),
    (fd) => script.add('pwrite64', fd, ...drawData(rng), offset()),
    (fd) => script.add('read', fd, ...output(rng.pick([0, 4, 30]))),
    (fd) => script.add('pread64', fd, ...output(30), offset()),
    (fd) => script.add('lseek', fd, offset(), rng.int(0, 2)),
    (fd) => script.add('ftruncate', fd, offset()),
    (fd) => script.add('fallocate', fd, rng.pick([0, 1, 3]), offset(), offset()),
    (fd) => script.add('fstat', fd, '>144'),
    (fd) => script.add(rng.pick(['fsync', 'fdatasync', 'close']), fd),
    (fd) => script.add('dup3', fd, rng.pick(slots), rng.pick([0, openFlags.closeOnExec])),
    (fd) => script.add('fcntl', fd, rng.int(1, 4), rng.pick([0, 1, openFlags.append])),
    (fd) => script.add('flock', fd, 4 | rng.pick([1, 2, 8])),
    (fd) =>
      script.add(
        'fcntl',
        fd,
        rng.pick([6, 37]),
        bytes(encodeLongs(rng.int(0, 2), offset(), offset(), 0)),
      ),
  ];
  slots.forEach(openFile);
  for (let step = 0; step < 80; step++) rng.pick(actions)(rng.pick(slots));
}

const peek = 2;
const noSignal = 0x4000;

function listSocketActions(script: Script, rng: Rng, minLength = 0): ((fd: number) => unknown)[] {
  return [
    (fd) => script.add('sendto', fd, ...drawData(rng, minLength), noSignal, 0, 0),
    (fd) => script.add('write', fd, ...drawData(rng, minLength)),
    (fd) => script.add('read', fd, ...output(rng.pick([0, 3, 50]))),
    (fd) => script.add('recvfrom', fd, ...output(rng.pick([3, 50])), rng.pick([0, peek]), 0, 0),
    (fd) => script.add('getpeername', fd, '>32', integers(32)),
    (fd) => script.add('getsockopt', fd, 1, rng.pick([3, 4, 4, 9, 30, 39]), '>4', integers(4)),
    (fd) => script.add('setsockopt', fd, 1, rng.pick([9, 13]), integers(rng.int(0, 1), 0), 8),
    ...(script.canPoll ? [() => addPoll(script)] : []),
  ];
}

function addPoll(script: Script): void {
  const events = pollEvents.input | pollEvents.output | pollEvents.inputEnded;
  const entries = encodeIntegers(...slots.flatMap((fd) => [fd, events]));
  const descriptors = [`=${entries.toString('hex')}`, slots.length];
  // arm64 has only the newer call, whose timeout is a `timespec`.
  if (isArm64) script.add('ppoll', ...descriptors, integers(0, 0, 0, 0), 0, 8);
  else script.add('poll', ...descriptors, 0);
}

/** Binds a socket to a free port, and returns its address. The scripts send only to ports that they hold. */
function bindPort(script: Script, fd: Argument): Argument[] {
  script.add('bind', fd, bytes(encodeAddress({ host: loopback, port: 0 }, false)), 16);
  return [script.add('getsockname', fd, '>16', integers(16)).replace('$', '@'), 16];
}

/** Linux delivers a packet over loopback before the call returns. The simulator takes some virtual time. */
function addDelivery(script: Script): void {
  script.add('nanosleep', bytes(encodeLongs(0, 300_000)), 0);
}

function addTcp(script: Script, rng: Rng): void {
  const create = ['socket', families.ipv4, socketTypes.stream | openFlags.nonBlocking, 0] as const;
  const [client = 0, server = 0] = slots;
  const listener = script.add(...create);
  const address = bindPort(script, listener);
  const isListening = rng.float() < 0.85;
  if (isListening) script.add('listen', listener, 8);
  assign(script, client, ...create);
  const actions = listSocketActions(script, rng);
  rng.pick(actions)(client);
  script.add('bind', rng.pick([client, listener]), ...address);
  script.add('connect', client, ...address);
  addDelivery(script);
  if (rng.float() < 0.5) script.add('connect', client, ...address);
  assign(script, server, 'accept4', listener, 0, 0, openFlags.nonBlocking);
  // The simulator has no Nagle's algorithm, which Go turns off too.
  for (const fd of [client, server]) script.add('setsockopt', fd, 6, 1, integers(1), 4);
  if (isListening) actions.push((fd) => script.add('shutdown', fd, rng.int(0, 2)));
  for (let step = 0; step < 25; step++) {
    if (rng.float() < 0.06) script.add('close', rng.pick([client, server]));
    else rng.pick(actions)(rng.pick([client, server]));
    addDelivery(script);
  }
  script.add('close', listener);
}

function addUdp(script: Script, rng: Rng): void {
  const addresses = slots.map((fd) => {
    assign(script, fd, 'socket', families.ipv4, socketTypes.datagram | openFlags.nonBlocking, 0);
    return bindPort(script, fd);
  });
  const actions = listSocketActions(script, rng).concat(
    (fd) => script.add('sendto', fd, ...drawData(rng), 0, ...rng.pick(addresses)),
    (fd) => script.add(rng.pick(['connect', 'connect', 'bind']), fd, ...rng.pick(addresses)),
  );
  for (let step = 0; step < 40; step++) {
    rng.pick(actions)(rng.pick(slots));
    addDelivery(script);
  }
}

function addUnix(script: Script, rng: Rng): void {
  const type = rng.pick<number>(Object.values(socketTypes));
  const [listener = 0, client = 0, server = 0] = slots;
  const address = (name = rng.pick(['a', 'a', 'b'])) => [text(`\u0001\0${name}`), 4];
  const create = (fd: number) =>
    assign(script, fd, 'socket', families.unix, type | openFlags.nonBlocking, 0);
  const accept = (fd: number) =>
    assign(script, fd, 'accept4', listener, 0, 0, openFlags.nonBlocking);
  slots.forEach(create);
  script.add('bind', listener, ...address('a'));
  script.add('listen', listener, 64);
  script.add('connect', client, ...address('a'));
  accept(server);
  // Kernels differ on empty packets, and on the shutdown of a datagram socket.
  const shutDown = (fd: number) =>
    type !== socketTypes.datagram && script.add('shutdown', fd, rng.int(0, 2));
  const actions = listSocketActions(script, rng, Number(type === socketTypes.packet)).concat(
    (fd) => script.add(rng.pick(['bind', 'connect']), fd, ...address()),
    (fd) => rng.pick([create, accept, shutDown])(fd),
  );
  for (let step = 0; step < 40; step++) rng.pick(actions)(rng.pick([...slots, client, server]));
}

/** Leaves out what may differ between two Linux machines, such as ports, times and the order of a directory. */
export function describeResult([name]: Call, result: number, buffer: Buffer): string {
  // A signal may interrupt it.
  if (name === 'nanosleep') return '';
  if (result < 0) return String(result);
  switch (name) {
    case 'openat':
    case 'socket':
    case 'accept4':
    case 'umask':
      return 'ok';
    case 'getsockname':
    case 'getpeername':
      return (buffer[0] === families.unix ? buffer : buffer.fill(0, 2, 4)).toString('hex');
    case 'fstat':
    case 'newfstatat': {
      const mode = buffer.readUInt32LE(isArm64 ? 16 : 24);
      const size = (mode & 0o170000) === fileTypes.directory ? 0 : readLong(buffer, 48);
      return `mode ${mode.toString(8)}, ${buffer.readUInt32LE(isArm64 ? 20 : 16)} links, ${size} bytes`;
    }
    case 'getdents64': {
      const entries = [];
      for (let at = 0; at < result; at += buffer.readUInt16LE(at + 16))
        entries.push(buffer.toString('hex', at + 18, buffer.indexOf(0, at + 19)));
      return entries.sort().join();
    }
    default:
      return `${result} ${buffer.toString('hex')}`;
  }
}
