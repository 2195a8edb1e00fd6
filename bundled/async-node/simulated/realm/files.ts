// `fs/promises` on the simulated drive. As in Node.js, each system call takes a moment, and `writeFile` is
// several of them, so a kill can come in between and concurrent calls can overtake each other.
import type { NodeFiles } from '../../env.ts';
import type { Platform } from '../../platform.ts';
import { refuseOtherMembers } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import type { FileFacts, OpenFile, OpenMode } from '../machine.ts';

type Data = string | Uint8Array;

interface Options {
  readonly encoding?: BufferEncoding | null | undefined;
  readonly flag?: string;
  readonly flush?: boolean;
  readonly recursive?: boolean;
}

interface Context {
  /** Runs a system call after its delay. */
  readonly perform: <Result>(call: () => Result, kind?: 'call' | 'sync') => Promise<Result>;
  readonly refuse: Platform['refuse'];
}

/** Permissions have no effect on a machine with one user. */
const knownOptions = new Set(['encoding', 'flag', 'flush', 'recursive', 'mode']);
const knownFlags = /^(?:r|[wa]x?)\+?$/u;

export function createFiles(host: Host, refuse: Platform['refuse']): NodeFiles {
  const { files } = host;
  const context = { perform: createPerformer(host), refuse };
  const { perform } = context;
  const { posix } = host.getModule('path');
  const resolve = (path: string): string => posix.resolve('/', path);
  const open = async (path: string, flags = 'r'): Promise<Handle> => {
    const mode = parseFlags(flags, refuse);
    return new Handle(await perform(() => files.open(resolve(path), mode)), flags, context);
  };
  const withFile = async <Result>(
    path: string,
    flags: string,
    use: (file: Handle) => Promise<Result>,
  ): Promise<Result> => {
    const file = await open(path, flags);
    try {
      return await use(file);
    } finally {
      await file.close();
    }
  };
  const write =
    (defaultFlag: string) => async (path: string, data: Data, given?: Options | BufferEncoding) => {
      const { flag = defaultFlag, flush, encoding } = parseOptions(given, refuse);
      await withFile(path, flag, async (file) => {
        await file.writeFile(data, { encoding });
        if (flush === true) await file.sync();
      });
    };
  const mkdir = (path: string, recursive: boolean): void => {
    try {
      files.mkdir(path);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (recursive && code === 'ENOENT') {
        mkdir(posix.dirname(path), true);
        files.mkdir(path);
      } else if (!recursive || code !== 'EEXIST' || !files.stat(path).isDirectory) throw error;
    }
  };
  const members = {
    open,
    readFile: async (path: string, given?: Options | BufferEncoding) =>
      await withFile(path, parseOptions(given, refuse).flag ?? 'r', (file) => file.readFile(given)),
    writeFile: write('w'),
    appendFile: write('a'),
    truncate: (path: string, length?: number) =>
      withFile(path, 'r+', (file) => file.truncate(length)),
    async rename(from: string, to: string) {
      try {
        await perform(() => files.rename(resolve(from), resolve(to)));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOTSUP') refuse('renamed a directory');
        throw error;
      }
    },
    unlink: (path: string) => perform(() => files.unlink(resolve(path))),
    mkdir(path: string, given?: Options | number) {
      const { recursive = false } = typeof given === 'number' ? {} : parseOptions(given, refuse);
      return perform(() => mkdir(resolve(path), recursive));
    },
    readdir(path: string, given?: Options | BufferEncoding) {
      if (parseOptions(given, refuse).recursive === true)
        refuse('used the option recursive of readdir');
      return perform(() => [...files.readdir(resolve(path))]);
    },
    stat: async (path: string) => toStats(await perform(() => files.stat(resolve(path))), refuse),
    access: (path: string) => perform(() => void files.stat(resolve(path))),
  } satisfies Record<keyof NodeFiles, unknown>;
  refuseOtherMembers(Handle.prototype, 'FileHandle', refuse);
  return refuseOtherMembers(members, 'fs.promises', refuse) as unknown as NodeFiles;
}

function createPerformer({ afterFileDelay, loop, diskErrors }: Host): Context['perform'] {
  return (call, kind = 'call') =>
    new Promise((resolve, reject) => {
      const complete = diskErrors.trackCall();
      afterFileDelay(kind, () => {
        try {
          const result = call();
          loop.post(() => {
            complete();
            resolve(result);
          });
        } catch (error) {
          const { message, code } = error as NodeJS.ErrnoException;
          loop.post(() => {
            complete(error as Error);
            reject(Object.assign(new Error(message), { code }));
          });
        }
      });
    });
}

function parseFlags(flags: unknown, refuse: Platform['refuse']): OpenMode {
  if (typeof flags !== 'string' || !knownFlags.test(flags))
    refuse(`opened a file with the flags ${String(flags)}`);
  return {
    writes: flags !== 'r',
    creates: !flags.startsWith('r'),
    truncates: flags.startsWith('w'),
    isExclusive: flags.includes('x'),
  };
}

function parseOptions(
  given: Options | BufferEncoding | null | undefined,
  refuse: Platform['refuse'],
): Options {
  if (typeof given === 'string') return { encoding: given };
  const [unknown] =
    Object.entries(given ?? {}).find(
      ([name, value]) => Boolean(value) && !knownOptions.has(name),
    ) ?? [];
  return unknown === undefined
    ? (given ?? {})
    : refuse(`used the option ${unknown} of a file operation`);
}

function toStats({ size, isDirectory }: FileFacts, refuse: Platform['refuse']): object {
  const stats = {
    size,
    isFile: () => !isDirectory,
    isDirectory: () => isDirectory,
    isSymbolicLink: () => false,
  };
  return refuseOtherMembers(stats, 'fs.Stats', refuse);
}

class Handle {
  readonly #file: OpenFile;
  readonly #flags: string;
  readonly #context: Context;
  #position = 0;
  #isClosed = false;

  constructor(file: OpenFile, flags: string, context: Context) {
    this.#file = file;
    this.#flags = flags;
    this.#context = context;
  }

  async read(
    buffer: Uint8Array,
    offset = 0,
    length = buffer.length - offset,
    position: number | null = null,
  ): Promise<object> {
    this.#assertPositional('read', buffer, offset);
    const bytes = await this.#read(length, position);
    buffer.set(bytes, offset);
    return { bytesRead: bytes.length, buffer };
  }

  async readFile(given?: Options | BufferEncoding): Promise<Data> {
    const { encoding = null } = parseOptions(given, this.#context.refuse);
    const bytes = Buffer.from(await this.#read(Infinity, null));
    return encoding === null ? bytes : bytes.toString(encoding);
  }

  async write(data: Data, ...rest: unknown[]): Promise<object> {
    if (typeof data === 'string') {
      const [position = null, encoding] = rest as [(number | null)?, BufferEncoding?];
      return {
        bytesWritten: await this.#write(Buffer.from(data, encoding), position),
        buffer: data,
      };
    }
    const [offset = 0, length = data.length - offset, position = null] = rest as (
      | number
      | undefined
    )[];
    this.#assertPositional('write', data, offset);
    return {
      bytesWritten: await this.#write(data.subarray(offset, offset + length), position),
      buffer: data,
    };
  }

  async writeFile(data: Data, given?: Options | BufferEncoding): Promise<void> {
    const { encoding } = parseOptions(given, this.#context.refuse);
    await (typeof data === 'string'
      ? this.write(data, null, encoding ?? undefined)
      : this.write(data));
  }

  appendFile(data: Data, given?: Options | BufferEncoding): Promise<void> {
    return this.writeFile(data, given);
  }

  truncate(length = 0): Promise<void> {
    return this.#perform(this.#flags !== 'r', () => this.#file.truncate(length));
  }

  sync(): Promise<void> {
    return this.#perform(true, () => this.#file.sync(), 'sync');
  }

  datasync(): Promise<void> {
    return this.sync();
  }

  async stat(): Promise<object> {
    return toStats(await this.#perform(true, () => this.#file.stat()), this.#context.refuse);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#context.perform(() => undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #assertPositional(name: string, buffer: unknown, offset: unknown): void {
    if (buffer instanceof Uint8Array && typeof offset !== 'object') return;
    this.#context.refuse(
      `called FileHandle.${name} with other arguments than a buffer, an offset, a length and a position`,
    );
  }

  #read(length: number, position: number | null): Promise<Uint8Array> {
    return this.#perform(/[r+]/u.test(this.#flags), () => {
      const isSequential = position === null || position < 0;
      const bytes = this.#file.read(isSequential ? this.#position : position, length);
      if (isSequential) this.#position += bytes.length;
      return bytes;
    });
  }

  #write(bytes: Uint8Array, position: number | null): Promise<number> {
    return this.#perform(this.#flags !== 'r', () => {
      const at = this.#flags.startsWith('a')
        ? this.#file.stat().size
        : (position ?? this.#position);
      this.#file.write(at, bytes);
      if (position === null && bytes.length > 0) this.#position = at + bytes.length;
      return bytes.length;
    });
  }

  #perform<Result>(isAllowed: boolean, call: () => Result, kind?: 'sync'): Promise<Result> {
    if (isAllowed && !this.#isClosed) return this.#context.perform(call, kind);
    return Promise.reject(
      Object.assign(new Error('EBADF: bad file descriptor'), { code: 'EBADF' }),
    );
  }
}
