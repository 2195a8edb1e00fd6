// Finds the parts of an API that a run has missed so plainly that it must not pass.
import { type ApiOperation, isAccepted } from '../../core/api/description.ts';
import { listWrites } from '../../core/api/script.ts';
import { count, plural } from '../../reports/format.ts';
import type { Scope, Transcript } from '../observations/transcript.ts';

export interface Gap {
  /** A sentence with a remedy. */
  readonly summary: string;
  /** Whether another seed may close it. No campaign passes with any other gap. */
  readonly isByChance: boolean;
}

type Exchanges = Pick<Transcript, 'steps' | 'exchanges'>;

/** Fewer errors may come from one bad value, or from a moment without a leader. */
const minErrors = 5;
/** The statuses with which a router says that it lacks a path or a method. */
const missingStatuses = [404, 405];

/** Returns the most telling gap, if there is one. `raced` has the operations that the run's races have had accepted. */
export function findGap(
  scope: Scope,
  transcript: Exchanges,
  raced: ReadonlySet<string> = new Set(),
): Gap | undefined {
  const statuses = listStatuses(transcript);
  for (const name of raced) statuses.getOrInsert(name, []).push(200);
  const getStatuses = ({ name }: ApiOperation): readonly number[] => statuses.get(name) ?? [];
  const sent = scope.operations.filter(({ name }) => statuses.has(name));
  const gaps = [
    ...sent.flatMap((each) => findServerErrors(each, getStatuses(each)) ?? []),
    ...[...Map.groupBy(sent, ({ group }) => group).values()]
      .filter((group) => group.flatMap(getStatuses).every((each) => missingStatuses.includes(each)))
      .flatMap((group) => describeMissingGroup(group, scope) ?? []),
  ];
  return (
    gaps.find(({ isByChance }) => !isByChance) ??
    gaps[0] ??
    findMissedWrites(scope, listAcceptedOperations(transcript).union(raced))
  );
}

/** Lists the names of the write operations that were accepted at least once. */
export function listAcceptedOperations({ steps, exchanges }: Exchanges): Set<string> {
  const accepted = listWrites(steps).filter(({ id }) => isAccepted(exchanges.get(id)?.answers[0]));
  return new Set(accepted.map(({ operation }) => operation));
}

/** Lists the statuses of each operation that was answered. */
function listStatuses({ steps, exchanges }: Exchanges): Map<string, number[]> {
  const reads = steps.flatMap((step) => ('reads' in step ? step.reads : []));
  const statuses = new Map<string, number[]>();
  for (const { id, operation } of [...listWrites(steps), ...reads]) {
    for (const { status } of exchanges.get(id)?.answers ?? [])
      if (status !== 0) statuses.getOrInsert(operation, []).push(status);
  }
  return statuses;
}

function findServerErrors({ name }: ApiOperation, statuses: readonly number[]): Gap | undefined {
  if (statuses.some((status) => status < 500)) return undefined;
  return {
    summary: `${name} only ever got status ${[...new Set(statuses)].join(' or ')}; fix it, or list it in \`api.without\``,
    isByChance: statuses.length < minErrors,
  };
}

/**
 * A run owes the groups on which it concentrates, and those without writes. A 404 for a URL with an identifier
 * may only mean that the run has not created such an object.
 */
function describeMissingGroup(
  sent: readonly ApiOperation[],
  { operations, focus }: Scope,
): Gap | undefined {
  const hasWrite = operations.some(({ group, isRead }) => group === sent[0]?.group && !isRead);
  const focused = sent.find(({ name }) => focus.includes(name));
  const plain = sent.find(({ path }) => !path.some((segment) => segment.includes('{}')));
  const example = plain ?? focused;
  if (example === undefined || (hasWrite && focused === undefined)) return undefined;
  return {
    summary: `every request of the group "${example.group}", such as ${example.name}, got status 404 or 405; correct its paths, or list it in \`api.without\``,
    isByChance: plain === undefined,
  };
}

function findMissedWrites({ focus }: Scope, accepted: ReadonlySet<string>): Gap | undefined {
  const missed = focus.filter((name) => !accepted.has(name));
  if (2 * missed.length <= focus.length) return undefined;
  return {
    summary: `only ${count(focus.length - missed.length)} of ${plural(focus.length, 'write operation')} in the run's groups were accepted, and ${missed[0] ?? ''} was not; dtest try shows why`,
    isByChance: true,
  };
}
