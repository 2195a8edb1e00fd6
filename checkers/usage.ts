// What a user must record and decide for each checker. `dtest list` and the manual show these texts.

export interface CheckerUsage {
  /** Paragraphs about its operations and options. */
  readonly details: readonly string[];
  /** The cases in which Jepsen's or Maelstrom's checker of the same workload decides otherwise. */
  readonly unlikeJepsen?: readonly string[];
}

/** By the section of a checker, which is usually its name. */
export const checkerUsage: Readonly<Record<string, CheckerUsage>> = {
  linearizable: {
    details: [
      'It compares each key separately with a model. For guarantees that span keys, use transactions or the model `multi-register`.',
      'In general, dtest must search for an order, and the verdict is `unknown` if the search reaches `--max-steps`, `--max-memory` or `--timeout`. To avoid the search, write each value only once.',
      '`dtest check` ignores a failed `cas`. If your system fails a `cas` only for a mismatch, pass `--failed-cas assert`.',
    ],
    unlikeJepsen: [
      'A history in which no successful read saw a write is unknown.',
      'A register starts as nil. If it has another initial value, pass `--init` or `--first-values`.',
      'A read of nil after a write is invalid. To ignore such reads, as Knossos does, pass `--nil-reads unknown`.',
      'A read that fails with `key-does-not-exist` after a write makes the history unknown. To ignore such reads, pass `--map-value error:TEXT=info`.',
    ],
  },
  sequential: {
    details: [
      'Real time is ignored, so a process may read stale values, but may not go back in time. All keys are checked together. It uses the models of `linearizable`.',
    ],
  },
  stats: { details: ['If a kind never succeeded, the verdict is `unknown`.'] },
  'unique-ids': {
    details: ['`generate` returns an identifier, which can be any value except null.'],
  },
  echo: {
    details: [
      '`echo` returns its value, or an object with the value in the field `echo`, as Maelstrom records it.',
    ],
  },
  kafka: {
    details: [
      'It checks the histories of `jepsen.tests.kafka` and of Maelstrom. Consumers must read only committed messages, and seek back after an abort.',
      '`send` takes `[["send", key, value]]`, and returns `[["send", key, [offset, value]]]`. `poll` takes `[["poll"]]`, and returns `[["poll", {key: [[offset, value], …]}]]`. A `txn` has any number of both. `assign` and `subscribe` take the keys that a consumer reads.',
      "Maelstrom's `history.edn` lacks the results of the final polls, so pass the run's directory to `dtest check` instead.",
    ],
    unlikeJepsen: [
      'If a message was never polled, and no client polled to the end of its log, the history is unknown and not invalid.',
    ],
  },
  bank: {
    details: [
      '`transfer` takes `{"from": "a", "to": "b", "amount": 3}`, and `read` returns the balances as an object or an array. A lost or duplicated transfer preserves the total, so this checker does not detect it.',
    ],
    unlikeJepsen: [
      'A read that lacks an account makes the history unknown, even if its total is right. To allow that, pass `--accounts any`.',
    ],
  },
  'counter-bounds': {
    details: [
      '`add` takes an integer, and `read` returns the sum. Each read is checked separately, so two reads that contradict only each other pass. If the history has final reads, only those are checked, unless you pass `--stale-reads forbid`.',
    ],
    unlikeJepsen: [
      'A history in which no final read succeeded is unknown.',
      'A counter without final reads is checked for linearizability, unless you name this checker.',
    ],
  },
  'set-full': {
    details: [
      '`add` takes an element, and `read` returns an array of all elements. An element is `lost` if the last read or a final read lacks it, and `stale` if it was missing but reappeared.',
    ],
    unlikeJepsen: [
      'A stale read is invalid, except for `broadcast`. To allow it, pass `--stale-reads allow`.',
      'Every final read must have every element, and not only the read that began last.',
      'A read that has an element twice is invalid. To allow that, pass `--delivery at-least-once`.',
      'A read of an element that was never added is invalid.',
    ],
  },
  'total-queue': {
    details: [
      '`enqueue` takes an element, `dequeue` returns an element or null, and `drain` returns an array of all remaining elements. Order is ignored, and the history must empty the queue at its end.',
      'A `dequeue` that timed out may have removed an element that its client never received. Such a dequeue can therefore account for one missing element, which counts as `perhapsLost` and is no violation.',
    ],
    unlikeJepsen: [
      'A duplicate delivery is invalid. To allow it, pass `--delivery at-least-once`.',
    ],
  },
  'unordered-queue': {
    details: [
      'It has the operations of `total-queue`, but the history need not empty the queue at its end.',
    ],
    unlikeJepsen: [
      'By default, dtest also checks the order of a queue. To ignore the order, name this checker.',
    ],
  },
  sessions: {
    details: [
      'It checks registers with `read` and `write`, and each value must be written only once. Each of the four session guarantees is also a checker of its own. If such a checker says `unknown`, use `sessions`.',
    ],
  },
  'list-append': {
    details: [
      'A `txn` has steps such as `["r", "x", null]` and `["append", "y", 1]`, and returns them with the lists that it read: `["r", "x", [3, 4]]`. Append each element to a key only once, and end the history with a read of every key. `--consistency` sets the isolation level.',
    ],
    unlikeJepsen: [
      'A history in which no transaction committed is unknown and not invalid.',
      'A history does not record the consistency model of its test, so name a level below strict serializability with `--consistency`.',
    ],
  },
  monotonic: { details: ['To check another operation than `read`, name it with `--reading`.'] },
  lock: {
    details: [
      '`acquire` returns a fencing token or null, `renew` or `renew-lease` extends a lease, and `release` frees the lock. A write to the protected resource is a `write` or `guarded-write` of `{"token": 7, …}` or `[7, …]`.',
      'Suppose that a holder crashes without a release, and another process then acquires the lock. That is correct only if the first lease had expired, so state its duration with `--lease`.',
    ],
  },
  watch: {
    details: [
      '`change` sets a key to a value that it never had before. `watch` takes a revision, and returns the next changes after it as `[[revision, value], …]`. Revision 0 is the start.',
      '`delete-watched` returns the revision of its deletion, or null if the key had no value. Watchers receive a deletion as `[revision, null]`. If the system has compacted the next changes away, `watch` returns `{"compactedThrough": revision}`.',
    ],
  },
  scans: {
    details: [
      'Each `key` of the history is one ordered map, whose own keys are called entries. `put-entry` takes `["a", 1]`, and `get-entry` and `delete-entry` take `"a"`. `scan` and `delete-range` take `{"first": "a", "last": "c"}`, which includes both ends. A scan returns `[["a", 1], …]`.',
      '`read-entries` returns all entries, each read by itself. `txn-with-deletes` has steps such as `["r", "a", null]`, `["w", "a", 1]` and `["d", "a", null]`. This checker does not test isolation levels.',
    ],
  },
  convergence: {
    details: [
      'It does not check that the final value was ever written. An indeterminate update may take effect between the last reads of two nodes, so a disagreement after it is `unknown` unless `--settle` rules that out.',
    ],
  },
  'convergent-register': {
    details: [
      'It checks registers with `read`, `write` and `cas` whose reads may be stale. The updates and the final reads must be linearizable. If a written key has no final read, the verdict is `unknown`.',
    ],
  },
  'convergent-counter': {
    details: [
      'It checks counters with `add`, `decrement`, `add-and-get` and `read` whose reads may be stale. It needs final reads.',
    ],
  },
  'leader-election': {
    details: [
      'The only operation is `leader`, and it must name its `node`. It returns `[]` if that node does not lead, and otherwise `[{"term": 3}]`. An element may also have a `shard`.',
    ],
  },
  placement: {
    details: [
      'It checks consistent hashing. `locate` returns `{"owner": "n3", "members": ["n1", "n2", "n3"]}`, as seen by the queried node. It takes a few hundred keys to detect an uneven share.',
    ],
  },
  dht: {
    details: [
      'The operations are `put`, `get` and `lookup`, which returns `{"owner": "n3", "hops": 2, "distance": 5, "ownDistance": 9}`. The two distances are those from the key to the owner and to the queried node.',
      'Give a `get` or a `lookup` the value `"at rest"` once the cluster is stable. A read without that mark may return nothing or a stale value.',
    ],
  },
  'log-patterns': { details: ['It needs the logs of a run, which a history file does not have.'] },
  'rw-register': {
    details: [
      'A `txn` has steps such as `["r", "x", null]` and `["w", "y", 1]`, and returns them with the values that it read. Write each value to a key only once. `--consistency` sets the isolation level.',
      'A read of a register does not reveal the order of the earlier writes, so dtest searches for an order. It finds more anomalies if `--assume` says what the store guarantees for each key.',
    ],
    unlikeJepsen: [
      'A read of a value that was never written is invalid. If that is the initial value, pass `--init`.',
    ],
  },
  'long-fork': {
    details: [
      'Each key is written once, by a `txn` of `[["w", "x", 1]]`. Keys are read in groups, as in `[["r", "x", null], ["r", "y", null]]`, and only reads of the same group are compared.',
    ],
  },
  isolation: {
    details: [
      'It decides `read-committed`, `read-atomic` and `causal` exactly, for the operations of `rw-register`. It uses the definitions of Biswas & Enea (2019), which respect the order within each process. They are therefore stricter than the levels of the same names in the other checkers.',
    ],
  },
};
