// The constants and layouts of Linux that several parts of the machine need.
import { getArch } from '../../../core/host/platform.ts';

export const isArm64 = getArch() === 'arm64';

/** The size of a block of the file system, and of the smallest page. `GuestMemory` has that of the real kernel. */
export const pageBytes = 4096;
/** The only user, who owns every file. It is also the ID of its group. */
export const userId = 1000;
/** `epoll_event` is packed only on x86-64. */
export const epollEventBytes = isArm64 ? 16 : 12;

export const openFlags = {
  writeOnly: 1,
  readWrite: 2,
  accessMode: 3,
  create: 0o100,
  exclusive: 0o200,
  noTerminal: 0o400,
  truncate: 0o1000,
  append: 0o2000,
  nonBlocking: 0o4000,
  dataSync: 0o10000,
  direct: isArm64 ? 0o200000 : 0o40000,
  largeFile: isArm64 ? 0o400000 : 0o100000,
  directory: isArm64 ? 0o40000 : 0o200000,
  noFollow: isArm64 ? 0o100000 : 0o400000,
  closeOnExec: 0o2000000,
  path: 0o10000000,
  temporary: 0o20000000,
} as const;

export const fileTypes = {
  /** An inode without a file, such as that of an `eventfd`. */
  anonymous: 0,
  pipe: 0o10000,
  device: 0o20000,
  directory: 0o40000,
  regular: 0o100000,
  symlink: 0o120000,
  socket: 0o140000,
} as const;

/** The bits of `poll` and `epoll`. Input and output include `POLLRDNORM` and `POLLWRNORM`. */
export const pollEvents = {
  input: 0x41,
  output: 0x104,
  error: 8,
  hangUp: 0x10,
  invalid: 0x20,
  inputEnded: 0x2000,
} as const;

export type Timespec = readonly [seconds: number, nanoseconds: number];

export const noData: Buffer = Buffer.alloc(0);

export function hasFlag(flags: number, flag: number): boolean {
  return (flags & flag) !== 0;
}

export function alignDown(offset: number, unit: number = pageBytes): number {
  return offset - (offset % unit);
}

export function alignUp(offset: number, unit: number = pageBytes): number {
  return Math.ceil(offset / unit) * unit;
}

/** Reads a signed 64-bit integer. Addresses and sizes are small enough to be exact. */
export function readLong(bytes: Buffer, at: number): number {
  return bytes.readInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at);
}

export function encodeLongs(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let index = 0; index < values.length; index++) {
    const value = values[index] as number;
    writeInteger(bytes, 8 * index, value);
    writeInteger(bytes, 8 * index + 4, Math.floor(value / 2 ** 32));
  }
  return bytes;
}

export function encodeIntegers(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let index = 0; index < values.length; index++)
    writeInteger(bytes, 4 * index, values[index] as number);
  return bytes;
}

/** Writes the low 32 bits of a number. */
function writeInteger(bytes: Buffer, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}

const nonAscii = /[\u0080-\uFFFF]/;

/** Names of files are bytes, which the machine keeps as strings with one character for each. */
export function toName(text: string): string {
  return nonAscii.test(text) ? Buffer.from(text).toString('latin1') : text;
}

export function fromName(name: string): string {
  return nonAscii.test(name) ? Buffer.from(name, 'latin1').toString() : name;
}
