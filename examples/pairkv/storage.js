import { appendFileSync, existsSync, mkdirSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

/** The state that survives a crash of the process: the view, the vote in it, and the log. */
export class Storage {
  view = 0;
  vote = null;
  log = [];
  #path;

  constructor(directory) {
    mkdirSync(directory, { recursive: true });
    this.#path = join(directory, 'log.jsonl');
    if (!existsSync(this.#path)) return;
    let length = 0;
    // A crash may have left an incomplete last line, and a power loss may have left zeros.
    for (const line of readFileSync(this.#path, 'utf8').split('\n').slice(0, -1)) {
      if (line.includes('\0')) break;
      this.#apply(JSON.parse(line));
      length += Buffer.byteLength(line) + 1;
    }
    truncateSync(this.#path, length);
  }

  saveVote(view, vote) {
    this.#save({ view, vote });
  }

  /** Stores an entry, and discards all later ones. */
  saveEntry(index, entry) {
    this.#save({ index, entry });
  }

  /** Returns the view of the last of the log's first `length` entries. */
  getLastView(length = this.log.length) {
    return this.log[length - 1]?.view ?? 0;
  }

  #save(record) {
    appendFileSync(this.#path, `${JSON.stringify(record)}\n`);
    this.#apply(record);
  }

  #apply({ view, vote, index, entry }) {
    if (entry === undefined) {
      this.view = view;
      this.vote = vote;
    } else {
      this.log.length = index;
      this.log.push(entry);
    }
  }
}
