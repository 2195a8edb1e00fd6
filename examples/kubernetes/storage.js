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
    const content = readFileSync(this.#path);
    // A crash may have left an incomplete last line.
    truncateSync(this.#path, content.lastIndexOf('\n') + 1);
    for (const line of content.toString().split('\n').slice(0, -1)) this.#apply(JSON.parse(line));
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
