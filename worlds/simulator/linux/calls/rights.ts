// The control message that passes descriptors over a Unix socket.
import { alignUp, encodeIntegers, readLong } from '../abi.ts';
import { releaseDescription } from '../descriptor-table.ts';
import { fail, refuse } from '../errors.ts';
import type { Span } from '../guest-memory.ts';
import type { Rights } from '../network/socket.ts';
import type { CallContext } from './context.ts';

const headerBytes = 16;
/** `SOL_SOCKET` and `SCM_RIGHTS` */
const kind = encodeIntegers(1, 1);

export function loadRights({ memory, descriptors }: CallContext, control: Span): Rights {
  const bytes = memory.load(...control);
  const length = bytes.length < headerBytes ? 0 : readLong(bytes, 0);
  if (length < headerBytes || length > bytes.length) fail('EINVAL');
  if (
    !kind.equals(bytes.subarray(8, headerBytes)) ||
    bytes.length >= alignUp(length, 8) + headerBytes
  )
    refuse('a control message other than one SCM_RIGHTS');
  const descriptions = Array.from({ length: (length - headerBytes) >> 2 }, (_, index) =>
    descriptors.get(bytes.readInt32LE(headerBytes + 4 * index)),
  );
  const holder = (): void => undefined;
  for (const { holders } of descriptions) holders.add(holder);
  return {
    descriptions,
    release() {
      for (const each of descriptions)
        if (each.holders.has(holder)) releaseDescription(each, holder);
    },
  };
}

/** Gives the receiver as many of the descriptors as fit into its buffer. */
export function storeRights(
  { memory, descriptors }: CallContext,
  control: Span,
  rights: Rights | undefined,
  closesOnExec: boolean,
): { readonly length: number; readonly isComplete: boolean } {
  const sent = rights?.descriptions ?? [];
  const fds = sent
    .slice(0, Math.max(0, control[1] - headerBytes) >> 2)
    .map((description) => descriptors.duplicate(description, 0, closesOnExec));
  const length = fds.length === 0 ? 0 : headerBytes + 4 * fds.length;
  const bytes = Buffer.concat(
    [encodeIntegers(length, 0), kind, encodeIntegers(...fds)],
    alignUp(length, 8),
  );
  return { length: memory.scatter([control], bytes), isComplete: fds.length === sent.length };
}
