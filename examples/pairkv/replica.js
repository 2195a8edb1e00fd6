// Elects a primary and replicates its log, as Raft does. A view is Raft's term.
const heartbeatMs = 100;
const minElectionTimeoutMs = 700;
const maxBatch = 500;

export class Replica {
  /** The name of the current primary, or null. */
  primary = null;
  #id;
  #peers;
  #storage;
  #send;
  #apply;
  #committed = 0;
  #electionAt = 0;
  /** On the primary: how much of the log each peer has. */
  #progress = new Map();
  /** On the primary: the callback of each uncommitted entry, by its index. */
  #waiting = new Map();

  /** `send(peer, type, message)` resolves with the reply. `apply(entry)` executes a committed entry. */
  constructor({ id, peers, storage, send, apply }) {
    this.#id = id;
    this.#peers = peers;
    this.#storage = storage;
    this.#send = send;
    this.#apply = apply;
    this.#postponeElection();
    setInterval(() => {
      if (this.isPrimary) this.#replicate();
      else if (performance.now() > this.#electionAt) this.#startElection();
    }, heartbeatMs);
  }

  get isPrimary() {
    return this.primary === this.#id;
  }

  /** Resolves with the result once a majority has the command, or with null if the view ends first. */
  submit(command) {
    const { log, view } = this.#storage;
    const index = log.length;
    this.#storage.saveEntry(index, { view, ...command });
    const result = new Promise((resolve) => this.#waiting.set(index, resolve));
    this.#replicate();
    this.#commitReplicated();
    return result;
  }

  handleVote({ view, candidate, length, lastView }) {
    this.#observeView(view);
    const storage = this.#storage;
    const isUpToDate =
      lastView === storage.getLastView()
        ? length >= storage.log.length
        : lastView > storage.getLastView();
    const ok = view === storage.view && (storage.vote ?? candidate) === candidate && isUpToDate;
    if (ok) {
      storage.saveVote(view, candidate);
      this.#postponeElection();
    }
    return { ok, view: storage.view };
  }

  handleAppend({ view, primary, from, lastView, entries, committed }) {
    this.#observeView(view);
    const storage = this.#storage;
    const refusal = { ok: false, view: storage.view, committed: this.#committed };
    if (view < storage.view) return refusal;
    this.primary = primary;
    this.#postponeElection();
    if (from > storage.log.length || storage.getLastView(from) !== lastView) return refusal;
    for (const [offset, entry] of entries.entries()) {
      if (storage.log[from + offset]?.view !== entry.view) storage.saveEntry(from + offset, entry);
    }
    this.#commit(Math.min(committed, from + entries.length));
    return { ok: true, view };
  }

  #postponeElection() {
    this.#electionAt = performance.now() + minElectionTimeoutMs * (1 + Math.random());
  }

  #observeView(view) {
    if (view <= this.#storage.view) return;
    this.#storage.saveVote(view, null);
    this.primary = null;
    for (const resolve of this.#waiting.values()) resolve(null);
    this.#waiting.clear();
  }

  /** Resolves with a peer's reply, or with null if there is none or the view has changed. */
  async #request(peer, type, message) {
    const { view } = this.#storage;
    const reply = await this.#send(peer, type, { view, ...message }).catch(() => null);
    if (reply !== null) this.#observeView(reply.view);
    return view === this.#storage.view ? reply : null;
  }

  #startElection() {
    const storage = this.#storage;
    storage.saveVote(storage.view + 1, this.#id);
    this.primary = null;
    this.#postponeElection();
    let votes = 0;
    const countVote = () => {
      votes += 1;
      if (votes === this.#getMajority()) this.#becomePrimary();
    };
    const ballot = {
      candidate: this.#id,
      length: storage.log.length,
      lastView: storage.getLastView(),
    };
    countVote();
    for (const peer of this.#peers) {
      this.#request(peer, 'vote', ballot).then((reply) => reply?.ok && countVote());
    }
  }

  #becomePrimary() {
    const { log, view } = this.#storage;
    process.stdout.write(`${this.#id} is the primary of view ${view}\n`);
    this.primary = this.#id;
    this.#progress = new Map(
      this.#peers.map((peer) => [peer, { next: log.length, matched: 0, isBusy: false }]),
    );
    // Entries of earlier views are committed only by an entry of this one.
    this.submit({ type: 'noop' });
  }

  #replicate() {
    for (const [peer, progress] of this.#progress) this.#replicateTo(peer, progress);
  }

  async #replicateTo(peer, progress) {
    if (progress.isBusy) return;
    const from = progress.next;
    const entries = this.#storage.log.slice(from, from + maxBatch);
    progress.isBusy = true;
    const reply = await this.#request(peer, 'append', {
      primary: this.#id,
      from,
      lastView: this.#storage.getLastView(from),
      entries,
      committed: this.#committed,
    });
    progress.isBusy = false;
    if (reply === null) return;
    if (reply.ok) progress.matched = from + entries.length;
    progress.next = reply.ok ? progress.matched : reply.committed;
    this.#commitReplicated();
    if (progress.next < this.#storage.log.length) this.#replicateTo(peer, progress);
  }

  #commitReplicated() {
    const { log, view } = this.#storage;
    const lengths = [log.length, ...[...this.#progress.values()].map(({ matched }) => matched)];
    const length = lengths.sort((a, b) => b - a)[this.#getMajority() - 1];
    if (this.#storage.getLastView(length) === view) this.#commit(length);
  }

  #commit(length) {
    for (; this.#committed < length; this.#committed += 1) {
      const result = this.#apply(this.#storage.log[this.#committed]);
      this.#waiting.get(this.#committed)?.(result);
      this.#waiting.delete(this.#committed);
    }
  }

  #getMajority() {
    return Math.floor((this.#peers.length + 1) / 2) + 1;
  }
}
