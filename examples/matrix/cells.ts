// The verdict matrix. Its test and its table in the manual both come from this file.

export const shapes = {
  single: 'one node',
  replicas: 'replicas with a database',
  quorum: 'a quorum',
  standby: 'primary and standby',
  peers: 'eventually consistent peers',
  keyless: 'without keys',
};

export const defects = {
  'buffered-journal': 'Acknowledges changes that are still in a write buffer, which a kill loses.',
  'cache-fallback': 'A replica that cannot reach the database works on its own cache.',
  'shrinking-quorum': 'Counts its majority among the nodes that it can reach.',
  'no-catch-up': "After a lost connection, a peer resumes at the end of the other's log.",
  'commit-race': 'Does not see the changes that wait for the same group commit.',
  'fail-open': 'A replica that cannot reach the database assumes that it leads.',
  'local-terms': 'Each node numbers its own terms.',
  'permanent-eviction': 'A node that has missed heartbeats is never readmitted.',
};

export type Shape = keyof typeof shapes;
export type Defect = keyof typeof defects;
export type Row = 'register' | 'set' | 'counter' | 'queue' | 'lock' | 'leader' | 'custom';

export interface Cell {
  readonly defect: Defect;
  /** Matches the reason why the service is invalid with the defect. */
  readonly violation: RegExp;
  /** Matches the reason why it is valid without, which names the guarantee. */
  readonly guarantee: RegExp;
}

/** A cell, or the reason why the workload does not apply to the shape. */
type Entry = Cell | string;

/** The cells of an object that has the same guarantee in every shape except peers. */
function createStrongCells(guarantee: RegExp, violation: RegExp) {
  return {
    single: { defect: 'buffered-journal', guarantee, violation },
    replicas: { defect: 'cache-fallback', guarantee, violation },
    quorum: { defect: 'shrinking-quorum', guarantee, violation },
    standby: { defect: 'buffered-journal', guarantee, violation },
    keyless: { defect: 'commit-race', guarantee, violation },
  } as const;
}

const notLinearizable = /^not linearizable/;
const atLeastOnce = /^no element was lost.*guarantee checked: at-least-once delivery/;
const lostElement = /^lost write: element \d+ .*\blost: \d+/;
const undelivered = /^lost or stuck: element \d+ .*\blost: \d+/;
const lostForGood = /\blost: \d+.*still so at the deadline/;
const convergent = /guarantee checked: convergent, stale reads allowed\); converged/;
const oneLeaderPerTerm = /^one leader remained.* had one leader/;
const twoLeadersInTerm = /^split brain: \d nodes claimed to lead in term \d+/;

export const matrix: Readonly<Record<Row, Readonly<Record<Shape, Entry>>>> = {
  register: {
    ...createStrongCells(/are linearizable as cas-register/, notLinearizable),
    peers: {
      defect: 'no-catch-up',
      guarantee: /guarantee checked: stale reads allowed, no lost writes\); converged/,
      violation: /(stale read|lost write|a later one lost).*still so at the deadline/,
    },
  },
  set: {
    ...createStrongCells(/guarantee checked: linearizable elements/, lostElement),
    peers: { defect: 'no-catch-up', guarantee: convergent, violation: lostForGood },
  },
  counter: {
    ...createStrongCells(/are linearizable as counter/, notLinearizable),
    peers: { defect: 'no-catch-up', guarantee: convergent, violation: lostForGood },
  },
  queue: {
    ...createStrongCells(atLeastOnce, undelivered),
    // A split brain loses so few elements that indeterminate dequeues may account for all of them.
    quorum: { defect: 'buffered-journal', guarantee: atLeastOnce, violation: undelivered },
    // An element that a peer has missed is still delivered by its origin.
    peers: { defect: 'buffered-journal', guarantee: atLeastOnce, violation: undelivered },
  },
  lock: {
    ...createStrongCells(
      /one holder at a time.*guarantee checked: mutual exclusion with fencing tokens/,
      /\btokens out of order: \d+/,
    ),
    peers: 'Peers that are cut off would both grant the lock, and no merge can undo that.',
  },
  leader: {
    single: 'A single node has no rival.',
    replicas: { defect: 'fail-open', guarantee: oneLeaderPerTerm, violation: twoLeadersInTerm },
    quorum: { defect: 'local-terms', guarantee: oneLeaderPerTerm, violation: twoLeadersInTerm },
    peers: {
      defect: 'permanent-eviction',
      guarantee: /^one leader remained.*reports no terms/,
      violation:
        /^split brain: (?!.*split brain).* claimed to lead (?:since .* )?after all faults were healed/,
    },
    standby: 'A standby without a port cannot be asked who leads.',
    keyless: 'An election has no keys in any shape.',
  },
  custom: {
    ...createStrongCells(/are linearizable as seats/, notLinearizable),
    peers: {
      defect: 'no-catch-up',
      guarantee: /^the last reads of \d+ keys agree on all nodes/,
      violation: /\bdiverged: \d+.*still so at the deadline/,
    },
  },
};

/** Lists every combination of a workload and a shape. */
export function listEntries(): { row: Row; shape: Shape; entry: Entry }[] {
  return (Object.keys(matrix) as Row[]).flatMap((row) =>
    (Object.keys(shapes) as Shape[]).map((shape) => ({ row, shape, entry: matrix[row][shape] })),
  );
}
