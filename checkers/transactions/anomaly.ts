import type { Cycle } from './path-finder.ts';

/**
 * Suffixes for the edges that a cycle needs besides data dependencies: none, process order, or real
 * time.
 */
export const orders = ['', '-process', '-realtime'] as const;

export type Order = (typeof orders)[number];

/** The kinds of cycles, the most severe first. */
export const cycleBases = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;

export type CycleBase = (typeof cycleBases)[number];

export type CycleAnomaly = `${CycleBase}${Order}`;

/** The anomalies that need no cycle, the most severe first. */
export const plainAnomalies = [
  'garbage-read',
  'duplicate-elements',
  'incompatible-order',
  'G1a',
  'dirty-update',
  'G1b',
  'internal',
  'future-read',
  'lost-update',
  'G-cursor',
  'OTV',
  'fractured-read',
  'causality-violation',
] as const;

export type PlainAnomaly = (typeof plainAnomalies)[number];

export type Anomaly = PlainAnomaly | CycleAnomaly;

/** What each anomaly means, for readers who do not know its name. */
const meanings: Readonly<Record<PlainAnomaly | CycleBase, string>> = {
  'garbage-read': 'a transaction read a value that was never written',
  'duplicate-elements': 'a read showed an element twice that was appended once',
  'incompatible-order':
    'a read showed elements in another order than another read, or than they were appended in',
  G1a: 'a transaction read what an aborted transaction wrote',
  'dirty-update': 'a transaction changed a value that an aborted transaction wrote',
  G1b: 'a transaction read a value that its writer then replaced in the same transaction',
  internal: 'a transaction did not see what it had read or written itself',
  'future-read': 'a transaction read a value before it wrote that value itself',
  'lost-update': 'two transactions read the same version of a key, and both replaced it',
  'G-cursor': 'another transaction changed a key between the read and the write of a transaction',
  OTV: 'a transaction saw one write of another transaction, and later missed another one',
  'fractured-read': 'a transaction saw some writes of another transaction and missed others',
  'causality-violation': 'a transaction saw a write, but missed a write that its writer had seen',
  G0: 'transactions overwrote each other in a cycle',
  G1c: 'transactions read from each other, or overwrote each other, in a cycle',
  'G-single': 'a cycle in which one transaction missed a write of the next',
  'G-nonadjacent':
    'a cycle in which transactions missed writes of the next, but never two in a row',
  'G2-item': 'a cycle in which transactions missed writes of the next',
};

const suffixMeanings: Readonly<Record<Order, string>> = {
  '': '',
  '-process': ', if process order counts',
  '-realtime': ', if real time counts',
};

/** Returns a plain-language explanation of a transaction anomaly such as `G1c-realtime`. */
export function describeAnomaly(anomaly: Anomaly): string {
  const [base, order] = splitAnomalyName(anomaly);
  return `${meanings[base]}${suffixMeanings[order]}`;
}

function splitAnomalyName(anomaly: Anomaly): readonly [PlainAnomaly | CycleBase, Order] {
  const order = orders.find((each) => each !== '' && anomaly.endsWith(each)) ?? '';
  return [anomaly.slice(0, anomaly.length - order.length) as PlainAnomaly | CycleBase, order];
}

/**
 * Maps each anomaly to the more general ones that it implies (Adya 1999; Elle; Fekete et al. 2005
 * for write skew).
 */
const generalizations: Readonly<
  Partial<Record<PlainAnomaly | CycleBase, readonly (PlainAnomaly | CycleBase)[]>>
> = {
  'future-read': ['G1c'],
  'G-cursor': ['G-single'],
  OTV: ['fractured-read'],
  'fractured-read': ['causality-violation'],
  'causality-violation': ['G-single'],
  'lost-update': ['G2-item'],
  G0: ['G1c'],
  'G-single': ['G-nonadjacent'],
  'G-nonadjacent': ['G2-item'],
};

/**
 * Returns all anomalies that one implies, including itself. A data-only cycle is also a cycle with
 * process order, and process order is part of real time.
 */
export function listImpliedAnomalies(anomaly: Anomaly): ReadonlySet<Anomaly> {
  const all = new Set<Anomaly>([anomaly]);
  for (const each of all) {
    const [base, order] = splitAnomalyName(each);
    const isCycle = (cycleBases as readonly string[]).includes(base);
    for (const wider of generalizations[base] ?? []) all.add(`${wider}${order}` as Anomaly);
    if (!isCycle) continue;
    for (const longer of orders.slice(orders.indexOf(order)))
      all.add(`${base as CycleBase}${longer}`);
  }
  return all;
}

/**
 * Returns the anomalies that a cycle exhibits besides its own class. A transaction that misses a
 * write but transitively observes its writer violates causality (Cerone, Bernardi & Gotsman 2015,
 * axiom TRANSVIS). If it observes another write of the same transaction, it has a fractured read
 * (Bailis et al. 2014).
 */
export function listExhibitedAnomalies(cycle: Cycle): readonly PlainAnomaly[] {
  const others = cycle.filter(({ kind }) => kind !== 'rw');
  if (others.length !== cycle.length - 1 || others.some(({ kind }) => kind !== 'wr')) return [];
  return [cycle.length === 2 ? 'fractured-read' : 'causality-violation'];
}

/** Classifies a cycle by its dependencies (Adya 1999, chapter 4; Elle 2020, section 6). */
export function classifyCycle(cycle: Cycle): CycleAnomaly {
  const kinds = cycle.map(({ kind }) => kind);
  const antiDependencies = kinds.filter((kind) => kind === 'rw').length;
  const areAdjacent = kinds.some((kind, at) => kind === 'rw' && kinds.at(at - 1) === 'rw');
  const order: Order = kinds.includes('realtime')
    ? '-realtime'
    : kinds.includes('process')
      ? '-process'
      : '';
  if (antiDependencies === 0) return `${kinds.includes('wr') ? 'G1c' : 'G0'}${order}`;
  if (antiDependencies === 1) return `G-single${order}`;
  return `${areAdjacent ? 'G2-item' : 'G-nonadjacent'}${order}`;
}
