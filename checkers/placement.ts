import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { operationsOf } from '../core/history/history.ts';
import type { JsonObject } from '../core/json.ts';
import {
  type Tally,
  createTally,
  describeUnsupportedOps,
  successOf,
  createVerdict,
  inconclusive,
  hasViolations,
} from './violations.ts';
import { formatValue } from './models/value.ts';

/** The result of a `locate`. */
interface Location {
  readonly event: OpEvent;
  readonly key: string;
  readonly owner: string | null;
  readonly members: readonly string[];
}

/** The owners of keys among one set of members. */
interface Layout {
  readonly members: readonly string[];
  readonly byKey: ReadonlyMap<string, Location>;
}

/**
 * Checks the guarantees of consistent hashing. For a given membership, a key has one owner, which
 * is a member. No member owns far more than its fair share. When membership changes, few keys move
 * between the remaining members.
 */
export const placement: Checker = {
  name: 'placement',
  summary:
    'among the same members every key had one owner, shares were even, and few keys moved between members that stayed',
  isIrrevocable: hasViolations('owners'),
  check(history) {
    const operations = operationsOf(history);
    const problem = describeUnsupportedOps(operations, ['locate']);
    if (problem !== null) return inconclusive('placement', problem);
    const responses = operations.flatMap((operation) => successOf(operation) ?? []);
    const malformed = responses.find((event) => parseLocation(event) === null);
    if (malformed !== undefined) {
      const expected = 'expected locate to return {"owner": "n1", "members": ["n1", "n2"]}';
      return inconclusive('placement', `${expected}, got ${formatValue(malformed.value)}`);
    }
    return checkLocations(responses.flatMap((event) => parseLocation(event) ?? []));
  },
};

function parseLocation(event: OpEvent): Location | null {
  const { owner, members } = (event.value ?? {}) as JsonObject;
  if (owner !== null && typeof owner !== 'string') return null;
  if (!Array.isArray(members) || !members.every((each) => typeof each === 'string')) return null;
  return { event, key: JSON.stringify(event.key ?? ''), owner, members: members.toSorted() };
}

function checkLocations(locations: readonly Location[]): ReturnType<typeof createVerdict> {
  const owners = createTally();
  const uneven = createTally();
  const moved = createTally();
  const groups = Map.groupBy(locations, ({ members }) => JSON.stringify(members));
  const layouts = [...groups.values()]
    .map((group) => buildLayout(group, owners))
    .sort((one, other) => other.byKey.size - one.byKey.size);
  // Each layout is compared only with the one that has the most keys, which keeps the time linear.
  const [best, ...others] = layouts;
  const [peak = 0] = layouts.map((layout) => checkBalance(layout, uneven));
  const moves = best === undefined ? [] : others.map((each) => checkMoves(best, each, moved));
  const needless = moves.reduce((sum, { count }) => sum + count, 0);
  const compared = moves.reduce((sum, { of }) => sum + of, 0);
  const shares = `the fullest member had ${peak.toFixed(2)} times its share`;
  const movement =
    others.length === 0
      ? 'the members never changed'
      : `over ${layouts.length} sets of members, ${needless} of ${compared} keys moved between members that stayed`;
  return createVerdict({
    checker: 'placement',
    violations: { owners, uneven, moved },
    inconclusiveReasons: best === undefined ? ['no key was located'] : [],
    validSummary: `${best?.byKey.size ?? 0} keys had one owner each; ${shares}; ${movement}`,
    details: { layouts: layouts.length, peak, needless, compared },
  });
}

function buildLayout(group: readonly Location[], owners: Tally): Layout {
  const byKey = new Map<string, Location>();
  for (const location of group) {
    const { event, key, owner, members } = location;
    const first = byKey.get(key) ?? location;
    byKey.set(key, first);
    if (owner === first.owner && owner !== null && members.includes(owner)) continue;
    const but = owner === first.owner ? '' : `, but ${describeLocation(first)}`;
    owners.add({
      severity: 0,
      message: `among ${members.join(', ')}, ${describeLocation(location)}${but}`,
      events: [first.event, event],
      evidence: { first: first.event.index, index: event.index },
    });
  }
  return { members: group[0]?.members ?? [], byKey };
}

function describeLocation({ event: { node, process }, owner, key }: Location): string {
  return `${node ?? `process ${process}`} said that ${owner ?? 'no node'} owns key ${key}`;
}

/**
 * Returns a count that is statistically implausible given the expected count: four standard
 * deviations plus ten above it.
 */
function significanceThreshold(expected: number): number {
  return expected + 4 * Math.sqrt(expected) + 10;
}

/** Maximum load of a member, as a multiple of the mean. */
const maxLoadRatio = 1.5;

/** Checks load balance, and returns the highest load as a multiple of the mean. */
function checkBalance({ members, byKey }: Layout, uneven: Tally): number {
  const mean = byKey.size / Math.max(1, members.length);
  let maxKeys = 0;
  for (const [owner, { length }] of Map.groupBy(byKey.values(), (each) => each.owner)) {
    maxKeys = Math.max(maxKeys, length);
    if (length <= significanceThreshold(maxLoadRatio * mean)) continue;
    uneven.add({
      severity: length / mean,
      message: `${owner ?? 'no node'} owned ${length} of ${byKey.size} keys, where each of ${members.length} members should have about ${Math.round(mean)}`,
      evidence: { owner, keys: length, members },
    });
  }
  return maxKeys / mean;
}

/** Maximum fraction of keys that may move between remaining members. Bounded loads move some. */
const maxMovedRatio = 0.15;

/** Counts the keys that moved, of those whose owners are members of both layouts. */
function checkMoves(one: Layout, other: Layout, moved: Tally): { count: number; of: number } {
  const remaining: ReadonlySet<unknown> = new Set(one.members).intersection(new Set(other.members));
  const pairs = [...other.byKey.values()]
    .map(({ key, owner }) => [one.byKey.get(key)?.owner, owner])
    .filter((pair) => pair.every((owner) => remaining.has(owner)));
  const count = pairs.filter(([before, after]) => before !== after).length;
  const of = pairs.length;
  if (count > significanceThreshold(maxMovedRatio * of)) {
    moved.add({
      severity: count / of,
      message: `from the members ${one.members.join(', ')} to ${other.members.join(', ')}, ${count} of ${of} keys moved between members that stayed`,
      evidence: { before: one.members, after: other.members, moved: count, of },
    });
  }
  return { count, of };
}
