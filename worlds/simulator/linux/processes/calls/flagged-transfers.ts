// Reads and writes of files with flags for the single call, as `pwritev2` and kernel AIO make them.
import { hasFlag, openFlags } from '../../abi.ts';
import type { CallResult } from '../../calls/context.ts';
import {
  finishDirectWrite,
  fullSyncFlag,
  getOpen,
  isReadable,
  isWritable,
  readFile,
  writeFile,
} from '../../calls/files.ts';
import { errors, fail } from '../../errors.ts';
import type { RegularFile } from '../../files/inodes.ts';
import { OpenFile } from '../../files/open-file.ts';
import { type Span, countBytes } from '../../guest-memory.ts';
import type { Call, Calls, Process } from '../state.ts';
import { streamCalls } from './streams.ts';

/** The `RWF_` flags of Linux 6.1. */
const transferFlags = { highPriority: 1, dataSync: 2, sync: 4, noWait: 8, append: 16 } as const;
const knownFlags = Object.values<number>(transferFlags).reduce((all, flag) => all | flag);

export interface FileTransfer {
  readonly fd: number;
  readonly isWrite: boolean;
  readonly spans: readonly Span[];
  /** Undefined for the position of the file. */
  readonly offset: number | undefined;
  readonly flags: number;
}

export interface PreparedTransfer {
  readonly file: RegularFile;
  /** Whether it goes to the device, at an offset that does not depend on other transfers. */
  readonly isDirect: boolean;
  /** Makes the transfer, with what the program's buffer holds then. */
  readonly perform: () => CallResult;
  /** Makes a direct write of these bytes instead, because the process is ending. Absent for a read. */
  readonly finish?: (bytes: Uint8Array) => void;
}

/** Throws the errors that Linux finds before a transfer begins. */
export function prepareTransfer(process: Process, transfer: FileTransfer): PreparedTransfer {
  const { fd, isWrite, spans, offset, flags } = transfer;
  const { memory } = process;
  const description = getOpen(process, fd, isWrite ? isWritable : isReadable);
  const { target } = description;
  const has = (name: keyof typeof transferFlags): boolean => hasFlag(flags, transferFlags[name]);
  if (hasFlag(flags, ~knownFlags)) fail('EOPNOTSUPP');
  if (!(target instanceof OpenFile) || (offset ?? 0) < 0) fail('EINVAL');
  const file = target.getFile();
  const isDirect = hasFlag(description.flags, openFlags.direct);
  if (!isWrite) {
    const read = (): Uint8Array => readFile(process, description, countBytes(spans), offset);
    return { file, isDirect, perform: () => memory.scatter(spans, read()) };
  }
  // ext4 cannot promise that a write to the page cache will not block.
  if (has('noWait') && !isDirect) fail('EOPNOTSUPP');
  const added =
    (has('dataSync') ? openFlags.dataSync : 0) |
    (has('sync') ? openFlags.dataSync | fullSyncFlag : 0) |
    (has('append') ? openFlags.append : 0);
  const flagged = { ...description, flags: description.flags | added };
  return {
    file,
    isDirect: isDirect && !hasFlag(flagged.flags, openFlags.append),
    perform: () => writeFile(process, flagged, memory.gather(spans), offset).result,
    finish: (bytes) => finishDirectWrite(process, flagged, bytes, offset ?? 0),
  };
}

function createCall(name: 'readv' | 'writev'): Call {
  return (process, args, call) => {
    const [fd, address, count, offset, , flags] = args;
    if (getOpen(process, fd).target instanceof OpenFile) {
      return prepareTransfer(process, {
        fd,
        isWrite: name === 'writev',
        spans: process.memory.loadSpans(address, count),
        offset: offset === -1 ? undefined : offset,
        flags,
      }).perform();
    }
    if (offset !== -1) return errors.ESPIPE;
    if (flags === 0) return (streamCalls[name] as Call)(process, args, call);
    process.noteGap(`p${name}2 with flags on a stream`, 'not supported');
    return errors.EOPNOTSUPP;
  };
}

export const flaggedTransferCalls: Calls = {
  preadv2: createCall('readv'),
  pwritev2: createCall('writev'),
};
