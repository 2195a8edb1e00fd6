// `fs/promises` and the synchronous functions of `fs` on the simulated drive. Both run the same operations.
// With promises, each system call takes a moment, so concurrent calls can overtake each other.
import type { NodeFiles } from '../../env.ts';
import type { Platform, SyncFiles } from '../../platform.ts';
import { refuseOtherMembers } from '../../program/refusals.ts';
import type { Host } from '../host.ts';
import {
  Descriptor,
  type Operation,
  type SystemCall,
  createPathOperations,
} from './file-operations.ts';

type Start = (...args: never[]) => Operation;
type Outcome = { readonly result: unknown } | { readonly error: Error };

export function createFiles(host: Host, refuse: Platform['refuse']): NodeFiles {
  const operations = createPathOperations(host, refuse) satisfies Record<keyof NodeFiles, Start>;
  const functions = Object.entries<Start>(operations).map(
    ([name, start]) =>
      [name, async (...args: never[]) => await runAsync(host, start(...args))] as const,
  );
  const open = async (path: string, flags?: string): Promise<object> => {
    const file = await runAsync(host, operations.open(path, flags));
    return refuseOtherMembers(createHandle(host, file), 'FileHandle', refuse);
  };
  const members = { ...Object.fromEntries(functions), open };
  return refuseOtherMembers(members, 'fs.promises', refuse) as unknown as NodeFiles;
}

function createHandle(host: Host, file: Descriptor): object {
  let pending = 0;
  let onIdle: (() => void) | undefined;
  let closing: Promise<void> | undefined;
  const run = async (operation: Operation): Promise<unknown> => {
    pending++;
    try {
      return await runAsync(host, operation);
    } finally {
      if (--pending === 0) onIdle?.();
    }
  };
  const closeWhenIdle = async (): Promise<void> => {
    if (pending > 0) await new Promise<void>((resolve) => (onIdle = resolve));
    await runAsync(host, file.close());
  };
  const close = (): Promise<void> => (closing ??= closeWhenIdle());
  const writeFile = (...args: Parameters<Descriptor['writeFile']>) => run(file.writeFile(...args));
  return {
    read: async (buffer: Uint8Array, ...rest: unknown[]) => ({
      bytesRead: await run(file.read(buffer, ...rest)),
      buffer,
    }),
    write: async (buffer: Uint8Array, ...rest: unknown[]) => ({
      bytesWritten: await run(file.write(buffer, ...rest)),
      buffer,
    }),
    readFile: (options?: BufferEncoding) => run(file.readFile(options)),
    writeFile,
    appendFile: writeFile,
    truncate: (length?: number) => run(file.truncate(length)),
    sync: () => run(file.sync()),
    datasync: () => run(file.sync()),
    stat: () => run(file.stat()),
    close,
    [Symbol.asyncDispose]: close,
  };
}

export function createSyncFiles(host: Host, refuse: Platform['refuse']): SyncFiles {
  const operations = createPathOperations(host, refuse);
  const descriptors = new Map<number, Descriptor>();
  let nextFd = 3;
  const find = (fd: number): Descriptor => {
    if (fd >= 0 && fd < 3) refuse('used a standard stream as a file');
    return descriptors.get(fd) ?? new Descriptor(null, 'r', refuse);
  };
  const byPath =
    (name: keyof NodeFiles) =>
    (...args: unknown[]) =>
      runSync(host, (operations[name] as Start)(...(args as never[])));
  const byFd =
    (name: keyof Descriptor) =>
    (fd: number, ...args: unknown[]) =>
      runSync(host, (find(fd)[name] as Start)(...(args as never[])));
  const byEither =
    (name: keyof NodeFiles, method: keyof Descriptor) =>
    (file: unknown, ...args: unknown[]) =>
      typeof file === 'number' ? byFd(method)(file, ...args) : byPath(name)(file, ...args);
  const existsSync = (path: string): boolean => {
    try {
      runSync(host, operations.access(path));
      return true;
    } catch {
      return false;
    }
  };
  return {
    existsSync,
    openSync(path: string, flags?: string) {
      descriptors.set(nextFd, runSync(host, operations.open(path, flags)));
      return nextFd++;
    },
    closeSync(fd: number) {
      runSync(host, find(fd).close());
      descriptors.delete(fd);
    },
    statSync: (path: string, options?: { readonly throwIfNoEntry?: boolean }) =>
      options?.throwIfNoEntry === false && !existsSync(path)
        ? undefined
        : runSync(host, operations.stat(path)),
    readFileSync: byEither('readFile', 'readFile'),
    writeFileSync: byEither('writeFile', 'writeAndFlush'),
    appendFileSync: byEither('appendFile', 'writeAndFlush'),
    truncateSync: byPath('truncate'),
    renameSync: byPath('rename'),
    unlinkSync: byPath('unlink'),
    mkdirSync: byPath('mkdir'),
    readdirSync: byPath('readdir'),
    accessSync: byPath('access'),
    readSync: byFd('read'),
    writeSync: byFd('write'),
    ftruncateSync: byFd('truncate'),
    fsyncSync: byFd('sync'),
    fdatasyncSync: byFd('sync'),
    fstatSync: byFd('stat'),
  };
}

async function runAsync<Result>(host: Host, operation: Operation<Result>): Promise<Result> {
  let step = operation.next();
  while (step.done !== true) {
    const call = step.value;
    const complete = host.diskErrors.trackCall();
    const outcome = await new Promise<Outcome>((resolve) => {
      host.afterFileDelay(getKind(call), () => {
        const attempted = attempt(call);
        host.loop.post(() => resolve(attempted));
      });
    });
    step = resume(host, operation, { call, outcome, complete });
  }
  return step.value;
}

function runSync<Result>(host: Host, operation: Operation<Result>): Result {
  let step = operation.next();
  while (step.done !== true) {
    const call = step.value;
    host.enterBlockingCall(getKind(call));
    const complete = host.diskErrors.trackCall();
    step = resume(host, operation, { call, outcome: attempt(call), complete });
  }
  return step.value;
}

function getKind({ syscall }: SystemCall): 'call' | 'sync' {
  return syscall === 'fsync' ? 'sync' : 'call';
}

function attempt({ run }: SystemCall): Outcome {
  try {
    return { result: run() };
  } catch (error) {
    return { error: error as Error };
  }
}

interface FinishedCall {
  readonly call: SystemCall;
  readonly outcome: Outcome;
  readonly complete: (error?: Error) => void;
}

/** Continues an operation with the result of a call, or with its error in the form of Node.js. */
function resume<Result>(
  { getModule }: Host,
  operation: Operation<Result>,
  { call, outcome, complete }: FinishedCall,
): IteratorResult<SystemCall, Result> {
  if ('result' in outcome) {
    complete();
    return operation.next(outcome.result);
  }
  const { code = '' } = outcome.error as NodeJS.ErrnoException;
  const errno = -Number(Reflect.get(getModule('os').constants.errno, code));
  if (Number.isNaN(errno)) return operation.throw(outcome.error);
  const { run: _, ...details } = call;
  const paths = [call.path, call.dest].flatMap((path) => (path === undefined ? [] : ` '${path}'`));
  const description = getModule('util').getSystemErrorMessage(errno);
  const message = `${code}: ${description}, ${call.syscall}${paths.join(' ->')}`;
  complete(Object.assign(outcome.error, { message }));
  return operation.throw(Object.assign(new Error(message), { errno, code, ...details }));
}
