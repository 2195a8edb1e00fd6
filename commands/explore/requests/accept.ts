// Names the differences of a finding, and matches them with the entries of `accept`.
import { splitRequests } from '../cases.ts';
import { replaceGenerated } from '../../../core/secrets/generated.ts';
import type { Effect } from './effects.ts';

/** One way in which an outcome differs, such as `extra ledger (kind=sale)`. */
export interface Difference {
  readonly name: string;
  /** Values that another exploration will have too. */
  readonly details: readonly string[];
}

const words = {
  extra: { insert: 'extra', update: 'wrong', delete: 'deleted' },
  missing: { insert: 'missing', update: 'unchanged', delete: 'kept' },
} as const;
const maxDetails = { words: 3, numbers: 2 };
const maxCauseLength = 100;

export function listDifferences(
  extra: readonly Effect[],
  missing: readonly Effect[],
): readonly Difference[] {
  const describe = (side: keyof typeof words, { verb, subject, details }: Effect): Difference => ({
    name: `${words[side][verb]} ${toPlain(subject)}`,
    details,
  });
  // A wrong value implies that the right one is missing.
  const isImplied = ({ verb, title, subject }: Effect): boolean =>
    verb === 'update' && extra.some((each) => each.title === title && each.subject === subject);
  return [
    ...extra.map((each) => describe('extra', each)),
    ...missing.filter((each) => !isImplied(each)).map((each) => describe('missing', each)),
  ];
}

/** Leaves out what differs between two crashes of one kind, such as a port or an ID. */
export function describeCrash(cause: string): Difference {
  const general = replaceGenerated(cause, () => '?').replaceAll(/\S*(?:\/|\d{4})\S*/g, '?');
  return { name: `crash: ${toPlain(general.slice(0, maxCauseLength))}`, details: [] };
}

/** Formats differences as an entry has them after its requests. */
export function formatDifferences(differences: readonly Difference[]): string {
  const isNumber = (detail: string): boolean => /\d$/.test(detail);
  const items = differences.map(({ name, details }) => {
    const shown = [
      ...details.filter((each) => !isNumber(each)).slice(0, maxDetails.words),
      ...details.filter(isNumber).slice(0, maxDetails.numbers),
    ];
    return shown.length === 0 ? name : `${name} (${shown.join(' ')})`;
  });
  const groups = Map.groupBy(items.sort(), String);
  return Array.from(groups, ([item, { length }]) => (length > 1 ? `${length} ${item}` : item)).join(
    ', ',
  );
}

/** Whether an entry has an item of its own for each of the differences. */
export function covers(entry: string, differences: readonly Difference[]): boolean {
  const items = listItems(entry).flatMap((item) => {
    const [, count = 1, name, details] = /^(?:(\d+) )?(.*?)(?: \((.*)\))?$/.exec(item) ?? [];
    const length = Math.min(Number(count), differences.length);
    return Array.from({ length }, () => ({ name, details: details?.split(' ') ?? [] }));
  });
  // Bipartite matching by augmenting paths, since an item with few details fits several differences.
  const owners = new Map<object, Difference>();
  const assign = (difference: Difference, visited: Set<object>): boolean => {
    const fitting = items.filter(
      ({ name, details }) =>
        name === difference.name && details.every((each) => difference.details.includes(each)),
    );
    const canFree = (item: object): boolean =>
      !visited.has(item) && assign(owners.get(item) ?? difference, visited.add(item));
    const item = fitting.find((each) => !owners.has(each)) ?? fitting.find(canFree);
    if (item !== undefined) owners.set(item, difference);
    return item !== undefined;
  };
  return differences.every((each) => assign(each, new Set()));
}

/** Selects the entries for a pair in either order, or for the faults of one request. */
export function selectEntries(
  entries: readonly string[],
  requests: readonly string[],
): readonly string[] {
  return entries.filter(
    (entry) => splitRequests(entry).requests?.toSorted().join() === requests.toSorted().join(),
  );
}

/** Lists the entries that accept a finding. Those that name only tables and columns accept any difference in them. */
export function findAccepting(
  entries: readonly string[],
  subjects: readonly string[],
  differences: readonly Difference[],
): readonly string[] {
  const naming = subjects.map((subject) =>
    entries.filter((each) => listItems(each).includes(subject)),
  );
  return [
    ...entries.filter((entry) => covers(entry, differences)),
    ...(naming.every(({ length }) => length > 0) ? naming.flat() : []),
  ];
}

function listItems(entry: string): readonly string[] {
  return splitRequests(entry).rest.split(', ');
}

/** Removes the syntax of an entry, and what single quotes cannot hold. */
function toPlain(text: string): string {
  return text.replaceAll(/[\s,()'\\\p{Cc}]+/gu, ' ').trim();
}
