import { type Anomaly, listImpliedAnomalies } from './anomaly.ts';

interface LevelEntry {
  /** The next weaker levels, which this level implies. */
  readonly above: readonly string[];
  /**
   * The anomalies that it forbids, without those that weaker levels forbid and those that imply one
   * of these.
   */
  readonly forbids: readonly Anomaly[];
  readonly source: string;
}

/**
 * The consistency levels, weakest first. All reads are of single keys, so there are no phantoms.
 * Only phantoms distinguish repeatable read from serializable, so no cycle rules out just one of
 * the two.
 *
 * A `strong-session` level also respects process order, and a `strong` level real time (Daudjee &
 * Salem 2004 and 2006; the weaker levels follow Elle, which generalizes them).
 */
const entries = {
  'read-uncommitted': {
    above: [],
    forbids: ['G0', 'garbage-read', 'duplicate-elements'],
    source:
      'PL-1 of Adya 1999, in whose histories no value is read that was never written, and none twice',
  },
  'read-committed': {
    above: ['read-uncommitted'],
    forbids: ['G1a', 'G1b', 'G1c', 'dirty-update', 'incompatible-order'],
    source: 'PL-2 of Adya 1999',
  },
  'monotonic-atomic-view': {
    above: ['read-committed'],
    forbids: ['OTV'],
    source: 'Bailis et al. 2013: an observed transaction does not vanish',
  },
  'read-atomic': {
    above: ['monotonic-atomic-view'],
    forbids: ['internal', 'fractured-read'],
    source: 'Cerone, Bernardi & Gotsman 2015 (axioms INT and EXT)',
  },
  causal: {
    above: ['read-atomic'],
    forbids: ['causality-violation'],
    source: 'Cerone, Bernardi & Gotsman 2015',
  },
  'cursor-stability': {
    above: ['read-committed'],
    forbids: ['G-cursor', 'lost-update'],
    source: 'PL-CS of Adya 1999; Bailis et al. 2013',
  },
  'consistent-view': {
    above: ['cursor-stability'],
    forbids: ['G-single'],
    source: 'PL-2+ of Adya 1999',
  },
  'repeatable-read': {
    above: ['cursor-stability', 'monotonic-atomic-view'],
    forbids: ['G2-item'],
    source: 'PL-2.99 of Adya 1999; Bailis et al. 2013',
  },
  'parallel-snapshot-isolation': {
    above: ['causal', 'consistent-view'],
    forbids: [],
    source: 'Cerone & Gotsman 2018: exactly one rw edge closes no cycle',
  },
  'snapshot-isolation': {
    above: ['parallel-snapshot-isolation'],
    forbids: ['G-nonadjacent'],
    source: 'Cerone & Gotsman 2018: every cycle has two rw edges in a row; PL-SI of Adya 1999',
  },
  serializable: {
    above: ['repeatable-read', 'snapshot-isolation'],
    forbids: ['G2-item'],
    source: 'PL-3 of Adya 1999',
  },
  'strong-session-read-uncommitted': {
    above: ['read-uncommitted'],
    forbids: ['G0-process'],
    source: 'Elle',
  },
  'strong-session-read-committed': {
    above: ['read-committed', 'strong-session-read-uncommitted'],
    forbids: ['G1c-process'],
    source: 'Elle',
  },
  'strong-session-snapshot-isolation': {
    above: ['snapshot-isolation', 'strong-session-read-committed'],
    forbids: ['G-nonadjacent-process'],
    source: 'Daudjee & Salem 2006; Cerone & Gotsman 2018',
  },
  'strong-session-serializable': {
    above: ['serializable', 'strong-session-snapshot-isolation'],
    forbids: ['G2-item-process'],
    source: 'Daudjee & Salem 2004',
  },
  'strong-read-uncommitted': {
    above: ['strong-session-read-uncommitted'],
    forbids: ['G0-realtime'],
    source: 'Elle',
  },
  'strong-read-committed': {
    above: ['strong-session-read-committed', 'strong-read-uncommitted'],
    forbids: ['G1c-realtime'],
    source: 'Elle',
  },
  'strong-snapshot-isolation': {
    above: ['strong-session-snapshot-isolation', 'strong-read-committed'],
    forbids: ['G-nonadjacent-realtime'],
    source: 'Daudjee & Salem 2006',
  },
  'strict-serializable': {
    above: ['strong-session-serializable', 'strong-snapshot-isolation'],
    forbids: ['G2-item-realtime'],
    source: 'PL-SS of Adya 1999; Herlihy & Wing 1990',
  },
} as const satisfies Readonly<Record<string, LevelEntry>>;

export type Level = keyof typeof entries;

/** All levels, each after the weaker ones. */
export const levels = Object.keys(entries) as readonly Level[];

/** Parses the name of a consistency level. Throws if it is unknown. */
export function parseLevel(name: string): Level {
  const level = levels.find((each) => each === name);
  if (level !== undefined) return level;
  throw new Error(`expected a consistency level, one of ${levels.join(', ')}, got "${name}"`);
}

/** Whether a name is that of a level that respects real time. */
export function needsRealTime(name: string): boolean {
  const level = levels.find((each) => each === name);
  return level !== undefined && listImpliedLevels(level).includes('strong-read-uncommitted');
}

/** The levels that these anomalies rule out. */
export function findRuledOutLevels(anomalies: Iterable<Anomaly>): ReadonlySet<Level> {
  const shown = new Set<Anomaly>();
  for (const anomaly of anomalies)
    for (const each of listImpliedAnomalies(anomaly)) shown.add(each);
  const out = new Set<Level>();
  for (const level of levels) {
    const { above, forbids }: LevelEntry = entries[level];
    const isOut =
      forbids.some((each) => shown.has(each)) || above.some((each) => out.has(each as Level));
    if (isOut) out.add(level);
  }
  return out;
}

/** The levels that none of these anomalies rules out. */
export function findLevelsLeft(anomalies: Iterable<Anomaly>): ReadonlySet<Level> {
  return new Set(levels).difference(findRuledOutLevels(anomalies));
}

/** A level and all levels that it implies. */
export function listImpliedLevels(level: Level): readonly Level[] {
  const all = new Set<Level>([level]);
  for (const each of all) for (const weaker of entries[each].above) all.add(weaker);
  return [...all];
}

/**
 * Returns the consistency levels in the set that have no directly weaker level in it. There can be
 * several, because levels are only partially ordered.
 */
export function findWeakestLevels(all: ReadonlySet<Level>): readonly Level[] {
  return [...all].filter((level) => !entries[level].above.some((each) => all.has(each)));
}

/**
 * Returns the consistency levels in the set that have no directly stronger level in it. There can
 * be several, because levels are only partially ordered.
 */
export function findStrongestLevels(all: ReadonlySet<Level>): readonly Level[] {
  const below = new Set([...all].flatMap((level): readonly string[] => entries[level].above));
  return [...all].filter((level) => !below.has(level));
}
