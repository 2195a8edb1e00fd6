// Keeps what a restart erases from a node's log files.
//
// Many programs empty a log when they start, and most Antithesis SDKs do so with their file of
// assertions. The failures of all earlier processes would then vanish, and the run would pass. So the
// files are copied between two processes, and a copy is reported once no file begins with it any more.
import type { LogChunk } from '../../core/cluster/incarnation.ts';

/** Logs that are larger than this together are not copied. A program that writes so much rotates them instead. */
const maxLength = 16 << 20;
/** The line before each file, as `tail` prints it. */
const header = /^==> .* <==\n/m;

export class ErasedLogs {
  readonly #streamFiles: () => AsyncIterable<LogChunk>;
  #copies: string[] = [];

  constructor(streamFiles: () => AsyncIterable<LogChunk>) {
    this.#streamFiles = streamFiles;
  }

  /** Must be called before a new process starts. Never rejects, since the last read reports a log that is unreadable. */
  async copyFiles(): Promise<void> {
    const files = await this.#readFiles().catch(() => undefined);
    if (files !== undefined) this.#copies = [...this.#listErased(files), ...files];
  }

  /** Yields the copies that the files no longer have. */
  async *stream(): AsyncGenerator<string> {
    const files = this.#copies.length === 0 ? undefined : await this.#readFiles();
    for (const copy of files === undefined ? [] : this.#listErased(files))
      yield `==> erased by a restart <==\n${copy}\n`;
  }

  #listErased(files: readonly string[]): string[] {
    // A kill can cut a character, which the next process may seem to complete.
    return this.#copies.filter((copy) => !files.some((file) => file.startsWith(copy.slice(0, -1))));
  }

  async #readFiles(): Promise<string[] | undefined> {
    let text = '';
    for await (const chunk of this.#streamFiles()) {
      if (typeof chunk === 'string') text += chunk;
      if (text.length > maxLength) return undefined;
    }
    return text
      .split(header)
      .map((file) => file.trimEnd())
      .filter((file) => file !== '');
  }
}
