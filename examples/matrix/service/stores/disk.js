// One node that keeps its objects in memory, and commits changes to a journal in groups.
import { openJournal } from '../journal.js';
import { evaluate } from '../objects.js';

const commitIntervalMs = 100;

export function open(object, config) {
  const journal = openJournal(config);
  const committed = new Map(journal.records);
  const pending = new Map();
  let commit = Promise.withResolvers();

  setInterval(() => {
    for (const [key, state] of pending) {
      journal.append([key, state]);
      committed.set(key, state);
    }
    pending.clear();
    commit.resolve();
    commit = Promise.withResolvers();
  }, commitIntervalMs);

  return {
    async execute(key, operation) {
      const uncommitted = config.defect === 'commit-race' ? undefined : pending.get(key);
      const state = uncommitted ?? committed.get(key) ?? object.initial;
      const { result, next } = evaluate(object, state, operation);
      if (next !== state) pending.set(key, next);
      if (pending.has(key)) await commit.promise;
      return result;
    },
  };
}
