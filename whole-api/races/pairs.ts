// Lists the pairs of an episode that are worth a race: a request against itself, two that name a common object,
// and a request against its mirror. Pairs that commute are among them, because two settings of one object
// commute and can still overwrite each other.
import type { Race, RaceRequest } from '../../core/api/script.ts';
import { isDeletion } from '../requests/requests.ts';
import type { Episode } from './episode.ts';
import { type Name, isFresh, isSameRequest, listNames, mapLeaves, redirect } from './names.ts';
import { listReads } from './reads.ts';

export interface Candidate {
  /** Equal for pairs that would test the same. */
  readonly kind: string;
  readonly operations: readonly [string, string];
  /** From 0 to 1. It is lower if such pairs have found more bugs. */
  readonly rank: number;
  /** Lists forms of the race with ever longer prefixes. The service may refuse the pair after a short one. */
  listRaces(): Race[];
}

/** The IDs of the second request, and of the copies for a mirror, follow those of the episode. */
const secondId = 10_000;
const copyOffset = 20_000;
const mirroredName = { $fresh: 'm' };

export function listCandidates(episode: Episode): Candidate[] {
  const writes = episode.steps.filter(({ kind }) => kind === 'write');
  return writes.flatMap((first) => [
    ...writes.flatMap((second) => pairWith(first, second, episode) ?? []),
    ...listMirrors(first, episode),
    ...listReads(episode, { prefix: [], pair: [first, first] })
      .filter(({ args }) => listNames({ args }).length > 0)
      .flatMap((read) => pairWith(first, read, episode) ?? []),
  ]);
}

function pairWith(first: RaceRequest, other: RaceRequest, episode: Episode): Candidate | undefined {
  const { steps } = episode;
  const second = { ...other, id: secondId };
  if (addSources([second], steps).has(first.id)) return undefined;
  const [ofFirst, ofSecond] = [listNames(first), listNames(second)];
  const isDirect = first === other || sharesName(ofFirst, ofSecond);
  // The deletion of a parent also concerns a request that names only its child.
  const listWithParents = (names: readonly Name[]): Name[] => [
    ...names,
    ...steps.filter(({ id }) => names.some(({ sourceId }) => sourceId === id)).flatMap(listNames),
  ];
  if (!isDirect && !sharesName(listWithParents(ofFirst), listWithParents(ofSecond)))
    return undefined;
  const differing = ofFirst.filter((one) => conflicts(one, ofSecond)).map(({ slot }) => slot);
  if (differing.length > 1) return undefined;
  const operations = [first.operation, second.operation] as const;
  const isSame = isSameRequest(first, second);
  // Nearly every write first checks that its object or its parent exists.
  const hasDeletion = operations.some((name) => isDeletion({ name }));
  const ofRelation =
    (isSame || hasDeletion ? 0 : 0.2) + (isDirect ? 0 : 0.3) + 0.3 * differing.length;
  return {
    kind: JSON.stringify([operations.toSorted(), differing, isSame]),
    operations,
    rank: second.kind === 'lookup' ? 1 : ofRelation,
    listRaces: () =>
      listPrefixes([first, second], steps).map((prefix) =>
        toRace(prefix, [first, second], episode),
      ),
  };
}

/**
 * A mirror is a request on a second object, which a copy of the prefix creates. It competes with its original for
 * all other names, as two renames to one name do. No episode has that pair, because it refuses the second.
 */
function listMirrors(first: RaceRequest, episode: Episode): Candidate[] {
  const names = listNames(first).filter(({ slot }) => slot !== undefined);
  return names.map((name) => ({
    kind: JSON.stringify([[first.operation], name.slot]),
    operations: [first.operation, first.operation],
    rank: names.length > 1 ? 0.3 : 0.8,
    listRaces: () =>
      listPrefixes([first, first], episode.steps).map((prefix) => {
        const copies = copyObject(name, [...prefix, first]);
        const second = { ...(copies.pop() ?? first), id: secondId };
        return toRace([...prefix, ...copies], [first, second], episode);
      }),
  }));
}

/** Copies the requests that create or use the object with a name. */
function copyObject({ key, slot, sourceId }: Name, steps: readonly RaceRequest[]): RaceRequest[] {
  const ids = new Map<number, number>();
  return steps.flatMap((step) => {
    const hasSlots = listNames(step).some((each) => each.slot !== undefined);
    const args = mapLeaves(redirect(step.args, ids), (leaf, [part, own]) => {
      const isInPlace = !hasSlots || (part === 'params' && own === slot);
      return isInPlace && isFresh(leaf) && JSON.stringify(leaf) === key ? mirroredName : leaf;
    });
    if (step.id !== sourceId && JSON.stringify(args) === JSON.stringify(step.args)) return [];
    ids.set(step.id, step.id + copyOffset);
    return { ...step, id: step.id + copyOffset, args };
  });
}

function toRace(prefix: Race['prefix'], pair: Race['pair'], episode: Episode): Race {
  return { prefix, pair, reads: listReads(episode, { prefix, pair }) };
}

/**
 * The first prefix only creates the objects, because an earlier write like one of the pair would hide the loss of
 * that one. The second leaves their creation to the pair itself. The third has all writes of those objects, and the
 * last is the whole episode so far.
 */
function listPrefixes(pair: Race['pair'], steps: readonly RaceRequest[]): RaceRequest[][] {
  const before = steps.slice(0, steps.indexOf(pair[0]));
  const needed = addSources(pair, steps);
  const names = [...pair, ...steps.filter(({ id }) => needed.has(id))].flatMap(listNames);
  const related = before.filter((step) => {
    const own = listNames(step);
    const fits = sharesName(own, names) && !own.some((each) => conflicts(each, names));
    return fits && step.kind === 'write' && !isDeletion({ name: step.operation });
  });
  const creators = names
    .filter(({ sourceId }) => sourceId === undefined)
    .flatMap((name) => related.find((step) => sharesName(listNames(step), [name])) ?? []);
  const writes = before.filter(({ kind }) => kind === 'write');
  const prefixes = [creators, [], related, writes].map((chosen) => {
    const kept = addSources([...chosen, ...pair], steps);
    return steps.filter((step) => chosen.includes(step) || kept.has(step.id));
  });
  return prefixes.filter(
    (prefix, at) =>
      prefixes.findIndex(({ length }) => length === prefix.length) === at &&
      !prefix.includes(pair[0]),
  );
}

/** Returns the IDs of the steps to whose answers some requests refer, also through other steps. */
function addSources(requests: readonly RaceRequest[], steps: readonly RaceRequest[]): Set<number> {
  const listSources = (request: RaceRequest): number[] =>
    listNames(request).flatMap(({ sourceId }) => sourceId ?? []);
  const ids = new Set(requests.flatMap(listSources));
  for (const step of steps.toReversed())
    if (ids.has(step.id)) for (const id of listSources(step)) ids.add(id);
  return ids;
}

/** The bucket `a` and the key `a` are different objects, but a name in a body may be either. */
function sharesName(names: readonly Name[], others: readonly Name[]): boolean {
  return names.some((one) =>
    others.some(
      ({ key, slot, sourceId }) =>
        key === one.key &&
        (sourceId !== undefined ||
          slot === one.slot ||
          slot === undefined ||
          one.slot === undefined),
    ),
  );
}

/** Whether the others have a name's placeholder, but only with other names. */
function conflicts({ key, slot }: Name, others: readonly Name[]): boolean {
  const rivals = others.filter((each) => slot !== undefined && each.slot === slot);
  return rivals.length > 0 && rivals.every((each) => each.key !== key);
}
