// Each object is a CASPaxos register: https://arxiv.org/abs/1802.07000
import { setTimeout as sleep } from 'node:timers/promises';
import { openJournal } from '../journal.js';
import { nextTimestamp, send } from '../network.js';
import { evaluate } from '../objects.js';

const maxAttempts = 3;
const maxBackoffMs = 30;

export function open(object, config) {
  const journal = openJournal(config);
  const slots = new Map(journal.records);
  const unreachable = new Set();

  /** The acceptor. A message without a state is a prepare, and one with a state an accept. */
  function receive({ key, ballot, state }) {
    const slot = slots.get(key) ?? { promised: 0, accepted: 0, state: object.initial };
    if (ballot < slot.promised) return null;
    const next = {
      ...slot,
      promised: ballot,
      ...(state !== undefined && { accepted: ballot, state }),
    };
    journal.append([key, next]);
    slots.set(key, next);
    return next;
  }

  function countMajority() {
    const excluded = config.defect === 'shrinking-quorum' ? unreachable.size : 0;
    return Math.floor((config.peers.length + 1 - excluded) / 2) + 1;
  }

  async function ask(peer, message) {
    try {
      const reply = await send(peer.url, message);
      unreachable.delete(peer);
      return reply;
    } catch {
      unreachable.add(peer);
      return null;
    }
  }

  /** Resolves with the votes of a majority, or with null. */
  function collectVotes(message) {
    const { promise, resolve } = Promise.withResolvers();
    const votes = [];
    const count = (vote) => {
      if (vote !== null) votes.push(vote);
      if (votes.length >= countMajority()) resolve([...votes]);
    };
    count(receive(message));
    const replies = config.peers.map((peer) => ask(peer, message).then(count));
    Promise.all(replies).then(() => resolve(null));
    return promise;
  }

  async function propose(key, operation) {
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      if (attempt > 0) await sleep(Math.random() * maxBackoffMs);
      const ballot = nextTimestamp(config);
      const promises = await collectVotes({ key, ballot });
      if (promises === null) continue;
      const { state } = promises.reduce((a, b) => (a.accepted > b.accepted ? a : b));
      const { result, next } = evaluate(object, state, operation);
      if ((await collectVotes({ key, ballot, state: next })) !== null) return result;
      // A minority may have accepted the change, so another attempt could apply it twice.
      if (next !== state) throw new Error('the outcome is unknown');
    }
    throw Object.assign(new Error('no majority'), { status: 503 });
  }

  return { receive, execute: propose };
}
