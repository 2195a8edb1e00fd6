/** The terms or views of the log entries on a node's disk. */
export class StoredLog {
  #baseIndex = 0;
  #baseTerm = 0;
  #terms: number[] = [];

  /** Replaces the log with a snapshot. */
  reset(index: number, term: number): void {
    this.#baseIndex = index;
    this.#baseTerm = term;
    this.#terms = [];
  }

  /** Replaces the entries from `index` on. */
  write(index: number, terms: readonly number[]): void {
    const at = index - this.#baseIndex - 1;
    if (at < this.#terms.length) this.#terms.length = Math.max(0, at);
    for (const term of at < 0 ? terms.slice(-at) : terms) this.#terms.push(term);
  }

  lastIndex(): number {
    return this.#baseIndex + this.#terms.length;
  }

  /** Returns undefined outside the log, and for entries before the last one of the snapshot. */
  termAt(index: number): number | undefined {
    return index === this.#baseIndex ? this.#baseTerm : this.#terms[index - this.#baseIndex - 1];
  }
}
