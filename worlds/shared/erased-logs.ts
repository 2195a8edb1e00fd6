// Keeps what a restart erases from a node's log files.
//
// Many programs empty a log when they start, and most Antithesis SDKs do so with their file of
// assertions. The failures of all earlier processes would then vanish, and the run would pass. So the
// files are copied between two processes, and a copy is reported once no file begins with it any more.
//
// Files that are too large to copy get only a hash. That still shows whether they were erased, and the
// log then counts as unreadable, so that the run cannot pass without it.
import { createHash } from 'node:crypto';
import type { LogChunk } from '../../core/cluster/incarnation.ts';

/** How much text is copied at each restart. */
const defaultMaxLength = 16 << 20;
/** The line before each file, as `tail` prints it. */
const header = /^==> (.*) <==\n/m;

/** What a log file contained at one time. */
class FileCopy {
  readonly name: string;
  /** Undefined if the file is too large. */
  text: string | undefined = '';
  /** The length of the hashed text. */
  length = 0;
  /** The hashes of the file's beginnings that are as long as earlier copies. */
  readonly #prefixHashes = new Map<number, string>();
  readonly #wantedLengths: number[];
  readonly #hash = createHash('sha256');
  /** The text after the hashed part. */
  #rest = '';

  constructor(name: string, earlier: readonly FileCopy[]) {
    this.name = name;
    this.#wantedLengths = earlier.map(({ length }) => length).sort((one, other) => one - other);
  }

  append(text: string): void {
    if (this.text !== undefined) this.text += text;
    // The last character is left out. A kill can cut it, and the next process may seem to complete it.
    const pending = this.#rest + text;
    const from = this.length;
    const to = from + Math.max(0, pending.trimEnd().length - 1);
    const hashUntil = (length: number): void => {
      this.#hash.update(pending.slice(this.length - from, length - from), 'utf16le');
      this.length = length;
    };
    for (const length of this.#wantedLengths.filter((each) => each >= from && each <= to)) {
      hashUntil(length);
      this.#prefixHashes.set(length, this.#digest());
    }
    hashUntil(to);
    this.#rest = pending.slice(to - from);
  }

  isEmpty(): boolean {
    return this.length === 0 && this.#rest.trim() === '';
  }

  beginsWith(earlier: FileCopy): boolean {
    return this.#prefixHashes.get(earlier.length) === earlier.#digest();
  }

  #digest(): string {
    return this.#hash.copy().digest('hex');
  }
}

export class ErasedLogs {
  readonly #streamFiles: () => AsyncIterable<LogChunk>;
  readonly #maxLength: number;
  #copies: FileCopy[] = [];

  constructor(streamFiles: () => AsyncIterable<LogChunk>, maxLength: number = defaultMaxLength) {
    this.#streamFiles = streamFiles;
    this.#maxLength = maxLength;
  }

  /** Must be called before a new process starts. Never rejects, since the last read reports a log that is unreadable. */
  async copyFiles(): Promise<void> {
    const files = await this.#readFiles().catch(() => undefined);
    if (files !== undefined) this.#copies = [...this.#listErased(files), ...files];
  }

  /** Yields the copies that the files no longer have, and then the files. Throws at the end if an erased file has no copy. */
  async *stream(): AsyncGenerator<LogChunk> {
    const erased = this.#copies.length === 0 ? [] : this.#listErased(await this.#readFiles());
    for (const { text } of erased)
      if (text !== undefined) yield `==> erased by a restart <==\n${text.trimEnd()}\n`;
    yield* this.#streamFiles();
    const lost = erased.find(({ text }) => text === undefined);
    if (lost !== undefined)
      throw new Error(
        `${lost.name} was emptied or removed, and dtest keeps a copy of at most ${this.#maxLength >> 20} MB of log files; make the program append to its log, or log less`,
      );
  }

  #listErased(files: readonly FileCopy[]): FileCopy[] {
    return this.#copies.filter((copy) => !files.some((file) => file.beginsWith(copy)));
  }

  async #readFiles(): Promise<FileCopy[]> {
    let file = new FileCopy('a log file', this.#copies);
    const files = [file];
    let room = this.#maxLength;
    for await (const lines of joinLines(this.#streamFiles())) {
      // Texts alternate with the names in the headers.
      for (const [index, part] of lines.split(header).entries()) {
        if (index % 2 === 1) {
          file = new FileCopy(part, this.#copies);
          files.push(file);
          continue;
        }
        file.append(part);
        if (file.text === undefined) continue;
        room -= part.length;
        if (room >= 0) continue;
        // One large file must not displace the small ones after it, such as that of the assertions.
        room += file.text.length;
        file.text = undefined;
      }
    }
    return files.filter((each) => !each.isEmpty());
  }
}

/** Yields the text in pieces that end with a line, so that no header is divided. */
async function* joinLines(chunks: AsyncIterable<LogChunk>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of chunks) {
    if (typeof chunk !== 'string') continue;
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) yield rest + chunk.slice(0, end);
    rest = (end > 0 ? '' : rest) + chunk.slice(end);
  }
  yield rest;
}
