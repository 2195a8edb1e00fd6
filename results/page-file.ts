import { closeSync, readSync, writeSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { findTermination } from '../core/concurrent/termination.ts';
import type { PageStore } from '../core/history/event-pages.ts';
import { openUnnamedFile } from '../core/host/files.ts';

/** A result's history may be read for as long as anybody refers to it. */
const openFiles = new FinalizationRegistry(closeSync);

/**
 * Creates a store of pages on the file system of a directory. Its file is opened for the first page and has no name,
 * so nothing is left of it however dtest ends. The calls block, because histories are read without waiting.
 */
export function createPageFile(directory: string, onOpen?: () => void): PageStore {
  let file: { readonly descriptor: number; sizeBytes: number } | undefined;
  return {
    save<Data>(data: Data) {
      const bytes = serialize(data);
      try {
        if (file === undefined) {
          file = { descriptor: openUnnamedFile(directory), sizeBytes: 0 };
          openFiles.register(file, file.descriptor);
          onOpen?.();
        }
        for (let at = 0; at < bytes.length;)
          at += writeSync(file.descriptor, bytes, at, bytes.length - at, file.sizeBytes + at);
      } catch (cause) {
        const message = `the history could not be written to a temporary file in ${directory}; is the disk full?`;
        throw new Error(message, { cause });
      }
      const place = { file, offset: file.sizeBytes, length: bytes.length };
      file.sizeBytes += bytes.length;
      return createLoader(place) as () => Data;
    },
  };
}

/**
 * Returns a store whose pages can be read only for `graceMs` after a termination, which is then thrown. A pass over
 * millions of events blocks the thread, so no timer could abandon it.
 */
export function stopAfterTermination(
  store: PageStore,
  signal: AbortSignal | undefined,
  graceMs: number,
): PageStore {
  let deadlineMs = Infinity;
  signal?.addEventListener('abort', () => (deadlineMs = performance.now() + graceMs));
  const guard =
    <Data>(load: () => Data) =>
    (): Data => {
      const termination = performance.now() >= deadlineMs ? findTermination(signal) : undefined;
      if (termination !== undefined) throw termination;
      return load();
    };
  return { save: (data) => guard(store.save(data)) };
}

interface Place {
  readonly file: { readonly descriptor: number };
  readonly offset: number;
  readonly length: number;
}

/** A closure inside `save` would retain the page. */
function createLoader({ file, offset, length }: Place): () => unknown {
  return () => {
    const bytes = Buffer.allocUnsafe(length);
    const readBytes = readSync(file.descriptor, bytes, 0, length, offset);
    if (readBytes === length) return deserialize(bytes) as unknown;
    throw new Error(
      `expected ${length} bytes of the history in its temporary file, got ${readBytes}`,
    );
  };
}
