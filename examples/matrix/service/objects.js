// The semantics of each object, independent of how it is stored. An operation maps the state and
// the request to `{ result, change }`, and `apply` maps the state and that change to the next state.

const replace = (_state, change) => change;

/** Changes commute unless they concern the same element, so that peers can merge them. */
const collection = {
  initial: [],
  apply: (elements, { added, removed }) =>
    added === undefined ? elements.filter((each) => each !== removed) : [...elements, added],
};

const register = {
  initial: null,
  apply: replace,
  operations: {
    read: (current) => ({ result: current }),
    write: (_current, { value }) => ({ change: value }),
    cas: (current, { from, to }) => (current === from ? { change: to } : { result: false }),
  },
};

const set = {
  ...collection,
  operations: {
    read: (elements) => ({ result: elements }),
    add: (_elements, { value }) => ({ change: { added: value } }),
  },
};

const counter = {
  initial: 0,
  apply: (sum, change) => sum + change,
  operations: {
    read: (sum) => ({ result: sum }),
    increment: (sum) => ({ result: sum + 1, change: 1 }),
  },
};

const queue = {
  ...collection,
  operations: {
    enqueue: (_elements, { value }) => ({ change: { added: value } }),
    dequeue: ([first]) =>
      first === undefined ? { result: null } : { result: first, change: { removed: first } },
  },
};

const holds = (lock, token) => lock.token === token && Date.now() < lock.expiresAt;

const lock = {
  initial: { token: 0, expiresAt: 0 },
  apply: replace,
  operations: {
    acquire({ token, expiresAt }, { leaseMs }) {
      if (Date.now() < expiresAt) return { result: false };
      return { result: token + 1, change: { token: token + 1, expiresAt: Date.now() + leaseMs } };
    },
    release: (state, { token }) =>
      holds(state, token) ? { change: { token, expiresAt: 0 } } : { result: false },
    guardedWrite: (state, { token }) => ({ result: holds(state, token) }),
  },
};

/** The lease of an election. Each new holder begins a term. */
const lease = {
  initial: { holder: null, term: 0, expiresAt: 0 },
  apply: replace,
  operations: {
    claim(state, { node, leaseMs }) {
      if (state.holder !== node && Date.now() < state.expiresAt) return { result: state };
      const term = state.holder === node ? state.term : state.term + 1;
      const next = { holder: node, term, expiresAt: Date.now() + leaseMs };
      return { result: next, change: next };
    },
  },
};

const allSeats = [1, 2, 3];

/** The seats of a show that are taken. */
const seats = {
  ...collection,
  operations: {
    left: (taken) => ({ result: allSeats.length - taken.length }),
    book(taken) {
      const seat = allSeats.find((each) => !taken.includes(each));
      return seat === undefined ? { result: null } : { result: seat, change: { added: seat } };
    },
    cancel: (_taken, { value }) => ({ change: { removed: value } }),
  },
};

/** The best score of a game. */
const score = {
  initial: 0,
  apply: Math.max,
  operations: {
    read: (best) => ({ result: best }),
    submit: (_best, { value }) => ({ change: value }),
  },
};

export const objects = { register, set, counter, queue, lock, lease, seats, score };

/** Returns the result of an operation and the state after it, which is `state` itself after a read. */
export function evaluate(object, state, operation) {
  const { result, change } = operation(state);
  return { result, next: change === undefined ? state : object.apply(state, change) };
}
