// The file functions of Node.js as sequences of system calls, which `files.ts` runs with or without delays.
// `writeFile` is several calls, so a failure can come in between.
import { type Platform, findCreatedPrefix } from '../../platform.ts';
import { refuseOtherMembers } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import type { FileFacts, OpenFile, OpenMode } from '../machine.ts';

/** Apart from `run`, these become the properties of its error. */
export interface SystemCall<Result = unknown> {
  readonly syscall: string;
  readonly path?: string;
  readonly dest?: string;
  readonly run: () => Result;
}

/** Yields each system call, and is resumed with its result or error. */
export type Operation<Result = unknown> = Generator<SystemCall, Result, unknown>;

type Data = string | Uint8Array;
type Refuse = Platform['refuse'];
type GivenOptions = Options | BufferEncoding | null;

interface Options {
  readonly encoding?: BufferEncoding | null | undefined;
  readonly flag?: string;
  readonly flush?: boolean;
  readonly recursive?: boolean;
}

/** Permissions have no effect on a machine with one user. */
const knownOptions = new Set(['encoding', 'flag', 'flush', 'recursive', 'mode']);
const knownFlags = /^(?:r|[wa]x?)\+?$/u;

function* perform<Result>(call: SystemCall<Result>): Operation<Result> {
  return (yield call) as Result;
}

/** Creates the operations that take a path. */
export function createPathOperations({ files, getModule }: Host, refuse: Refuse) {
  const { posix } = getModule('path');
  const resolve = (path: unknown): string =>
    path instanceof Object
      ? refuse('named a file by something other than a string')
      : posix.resolve('/', path as string);
  const onPath = <Result>(syscall: string, path: string, run: (absolute: string) => Result) => {
    const absolute = resolve(path);
    return perform({ syscall, path, run: () => run(absolute) });
  };
  function* open(path: string, flags = 'r'): Operation<Descriptor> {
    const mode = parseFlags(flags, refuse);
    const file = yield* onPath('open', path, (absolute) => files.open(absolute, mode));
    return new Descriptor(file, flags, refuse);
  }
  function* withFile(path: string, flags: string, use: (file: Descriptor) => Operation): Operation {
    const file = yield* open(path, flags);
    try {
      return yield* use(file);
    } finally {
      yield* file.close();
    }
  }
  const write = (defaultFlag: string) => (path: string, data: Data, given?: GivenOptions) =>
    withFile(path, parseOptions(given, refuse).flag ?? defaultFlag, (file) =>
      file.writeAndFlush(data, given),
    );
  /** Returns the first directory that it created. */
  const mkdirRecursively = (path: string): string | undefined => {
    try {
      files.mkdir(path);
      return path;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'EEXIST' && files.stat(path).isDirectory) return undefined;
      if (code !== 'ENOENT') throw error;
      const first = mkdirRecursively(posix.dirname(path));
      files.mkdir(path);
      return first;
    }
  };
  return {
    open,
    readFile: (path: string, given?: GivenOptions) =>
      withFile(path, parseOptions(given, refuse).flag ?? 'r', (file) => file.readFile(given)),
    writeFile: write('w'),
    appendFile: write('a'),
    truncate: (path: string, length?: number) =>
      withFile(path, 'r+', (file) => file.truncate(length)),
    *rename(path: string, dest: string): Operation<void> {
      const from = resolve(path);
      const to = resolve(dest);
      try {
        yield { syscall: 'rename', path, dest, run: () => files.rename(from, to) };
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOTSUP') refuse('renamed a directory');
        throw error;
      }
    },
    unlink: (path: string) => onPath('unlink', path, (absolute) => files.unlink(absolute)),
    mkdir: (path: string, given?: Options | number) =>
      typeof given === 'object' && parseOptions(given, refuse).recursive === true
        ? onPath('mkdir', path, (absolute) => {
            const first = mkdirRecursively(absolute);
            return first === undefined ? first : findCreatedPrefix(path, first, resolve);
          })
        : onPath('mkdir', path, (absolute) => files.mkdir(absolute)),
    readdir(path: string, given?: GivenOptions) {
      if (parseOptions(given, refuse).recursive === true)
        refuse('used the option recursive of readdir');
      return onPath('scandir', path, (absolute) => [...files.readdir(absolute)]);
    },
    stat: (path: string) =>
      onPath('stat', path, (absolute) => toStats(files.stat(absolute), refuse)),
    access: (path: string) => onPath('access', path, (absolute) => void files.stat(absolute)),
  };
}

function parseFlags(flags: unknown, refuse: Refuse): OpenMode {
  if (typeof flags !== 'string' || !knownFlags.test(flags))
    refuse(`opened a file with the flags ${String(flags)}`);
  return {
    writes: flags !== 'r',
    creates: !flags.startsWith('r'),
    truncates: flags.startsWith('w'),
    isExclusive: flags.includes('x'),
  };
}

function parseOptions(given: GivenOptions | undefined, refuse: Refuse): Options {
  if (typeof given === 'string') return { encoding: given };
  const [unknown] =
    Object.entries(given ?? {}).find(
      ([name, value]) => Boolean(value) && !knownOptions.has(name),
    ) ?? [];
  return unknown === undefined
    ? (given ?? {})
    : refuse(`used the option ${unknown} of a file operation`);
}

function toStats({ size, isDirectory }: FileFacts, refuse: Refuse): object {
  const stats = {
    size,
    isFile: () => !isDirectory,
    isDirectory: () => isDirectory,
    isSymbolicLink: () => false,
  };
  return refuseOtherMembers(stats, 'fs.Stats', refuse);
}

/** Returns null for whatever stands for the current position. */
function toPosition(given: unknown): number | null {
  return Number.isSafeInteger(given) && (given as number) >= 0 ? (given as number) : null;
}

/** The operations on an open file. */
export class Descriptor {
  /** Null once it is closed. */
  #file: OpenFile | null;
  readonly #flags: string;
  readonly #refuse: Refuse;
  #position = 0;

  constructor(file: OpenFile | null, flags: string, refuse: Refuse) {
    this.#file = file;
    this.#flags = flags;
    this.#refuse = refuse;
  }

  *read(buffer: Uint8Array, ...rest: unknown[]): Operation<number> {
    const target = this.#selectRange('read', buffer, rest);
    const position = typeof rest[2] === 'bigint' ? Number(rest[2]) : rest[2];
    const bytes = yield* this.#read(target.length, toPosition(position));
    target.set(bytes);
    return bytes.length;
  }

  *readFile(given?: GivenOptions): Operation<Data> {
    const { encoding = null } = parseOptions(given, this.#refuse);
    const bytes = Buffer.from(yield* this.#read(Infinity, null));
    return encoding === null ? bytes : bytes.toString(encoding);
  }

  /** Unlike `read`, Node.js ignores a position that is a `bigint`. */
  write(data: Data, ...rest: unknown[]): Operation<number> {
    return typeof data === 'string'
      ? this.#write(Buffer.from(data, rest[1] as BufferEncoding), toPosition(rest[0]))
      : this.#write(this.#selectRange('write', data, rest), toPosition(rest[2]));
  }

  *writeFile(data: Data, given?: GivenOptions): Operation<void> {
    const { encoding } = parseOptions(given, this.#refuse);
    yield* typeof data === 'string' ? this.write(data, null, encoding) : this.write(data);
  }

  /** Also honors the option `flush`, which the methods of a `FileHandle` ignore. */
  *writeAndFlush(data: Data, given?: GivenOptions): Operation<void> {
    yield* this.writeFile(data, given);
    if (parseOptions(given, this.#refuse).flush === true) yield* this.sync();
  }

  truncate(length = 0): Operation<void> {
    return this.#perform('ftruncate', (file) => file.truncate(length), this.#flags !== 'r');
  }

  sync(): Operation<void> {
    return this.#perform('fsync', (file) => file.sync());
  }

  stat(): Operation<object> {
    return this.#perform('fstat', (file) => toStats(file.stat(), this.#refuse));
  }

  close(): Operation<void> {
    const closing = this.#perform('close', () => undefined);
    this.#file = null;
    return closing;
  }

  #selectRange(name: string, buffer: unknown, [offset = 0, length]: unknown[]): Uint8Array {
    if (!(buffer instanceof Uint8Array) || typeof offset !== 'number') {
      return this.#refuse(
        `called ${name} on a file with other arguments than a buffer, an offset, a length and a position`,
      );
    }
    const end = typeof length === 'number' ? offset + length : buffer.length;
    if (offset >= 0 && offset <= end && end <= buffer.length) return buffer.subarray(offset, end);
    const error = new RangeError('The value of "offset" or "length" is out of range');
    throw Object.assign(error, { code: 'ERR_OUT_OF_RANGE' });
  }

  #read(length: number, position: number | null): Operation<Uint8Array> {
    const read = (file: OpenFile): Uint8Array => {
      const bytes = file.read(position ?? this.#position, length);
      if (position === null) this.#position += bytes.length;
      return bytes;
    };
    return this.#perform('read', read, /[r+]/u.test(this.#flags));
  }

  #write(bytes: Uint8Array, position: number | null): Operation<number> {
    const write = (file: OpenFile): number => {
      const at = this.#flags.startsWith('a') ? file.stat().size : (position ?? this.#position);
      file.write(at, bytes);
      if (position === null && bytes.length > 0) this.#position = at + bytes.length;
      return bytes.length;
    };
    return this.#perform('write', write, this.#flags !== 'r');
  }

  #perform<Result>(
    syscall: string,
    use: (file: OpenFile) => Result,
    isAllowed = true,
  ): Operation<Result> {
    const file = this.#file;
    const run = (): Result => {
      if (isAllowed && file !== null) return use(file);
      throw Object.assign(new Error('bad file descriptor'), { code: 'EBADF' });
    };
    return perform({ syscall, run });
  }
}
