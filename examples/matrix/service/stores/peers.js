// Every peer accepts changes, and pulls those of the others. An object is its changes in timestamp order.
import { setTimeout as sleep } from 'node:timers/promises';
import { openJournal } from '../journal.js';
import { nextTimestamp, send } from '../network.js';

const pullIntervalMs = 400;

export function open(object, config) {
  const journal = openJournal(config);
  const entries = [...journal.records];
  const listFrom = (node) => entries.filter(({ origin }) => origin === node);

  function store(entry) {
    journal.append(entry);
    entries.push(entry);
  }

  async function follow({ id, url }) {
    const resume = (offset) =>
      config.defect === 'no-catch-up' && offset !== 0 ? 'latest' : offset;
    let offset = resume(listFrom(id).length);
    for (;;) {
      try {
        const reply = await send(url, { offset });
        for (const entry of reply.entries) store(entry);
        offset = reply.end;
      } catch {
        offset = resume(offset);
      }
      await sleep(pullIntervalMs);
    }
  }

  for (const peer of config.peers) follow(peer);

  return {
    receive({ offset }) {
      const own = listFrom(config.id);
      return { entries: offset === 'latest' ? [] : own.slice(offset), end: own.length };
    },
    async execute(key, operation) {
      const state = entries
        .filter((entry) => entry.key === key)
        .sort((a, b) => a.timestamp - b.timestamp)
        .reduce((before, { change }) => object.apply(before, change), object.initial);
      const { result, change } = operation(state);
      if (change !== undefined) {
        store({ origin: config.id, timestamp: nextTimestamp(config), key, change });
      }
      return result;
    },
  };
}
