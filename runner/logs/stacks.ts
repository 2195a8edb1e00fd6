import {
  type ThreadStack,
  groupStacks,
  listProgramFrames,
  parseGoStacks,
} from '../../core/simulation/stacks.ts';

const ofRuntime = /^(?:runtime[./]|sync\.|internal\/|log\.|panic$)/;

/** Names the function in which a Go program panicked, if the report of its crash shows that. */
export function findThrowingFunction(report: readonly string[]): string | undefined {
  return parseGoStacks(report, (name) => (ofRuntime.test(name) ? 'runtime' : 'own'))
    .flatMap(({ frames }) => frames)
    .find(({ origin }) => origin === 'own')?.name;
}

/**
 * Describes the places at which the same threads wait for a lock in two dumps of a process. The
 * place with the fewest comes first, because the others usually queue behind it.
 */
export function listLockWaits(
  earlier: readonly ThreadStack[],
  later: readonly ThreadStack[],
): string[] {
  const identify = (stack: ThreadStack): string => `${stack.id} ${stack.state} ${locate(stack)}`;
  const before = new Set(earlier.map(identify));
  const stuck = later.filter((each) => each.waitsForLock && before.has(identify(each)));
  return [...Map.groupBy(stuck, locate)]
    .sort(([, one], [, other]) => one.length - other.length)
    .map(([place]) => place);
}

function locate(stack: ThreadStack): string {
  const [frame] = listProgramFrames(stack);
  return frame === undefined ? 'an unknown place' : `${frame.name} at ${frame.location}`;
}

const maxGroups = 10;

/**
 * Says where the nodes are blocked, with a line for each stack. Healthy nodes idle at the same places,
 * so the nodes that wait for locks are preferred, and then the stacks that few nodes have. A thread
 * that waits for something else may hold the lock, and precedes those that queue behind it.
 */
export function summarizeStacks(dumps: ReadonlyMap<string, readonly ThreadStack[]>): string[] {
  const all = [...dumps].flatMap(([node, stacks]) => {
    const isStuck = stacks.some(({ waitsForLock }) => waitsForLock);
    return groupStacks(stacks)
      .filter(({ stack }) => stack.frames.some(({ origin }) => origin !== 'runtime'))
      .map((group) => ({ ...group, node, isStuck }));
  });
  const rank = (same: typeof all): number =>
    same.length + (same.some(({ isStuck }) => isStuck) ? 0 : dumps.size);
  const groups = [...Map.groupBy(all, ({ description }) => description)].sort(
    ([, one], [, other]) => rank(one) - rank(other),
  );
  const { atLocks = [], others = [] } = Object.groupBy(groups, ([, [first]]) =>
    first?.stack.waitsForLock === true ? 'atLocks' : 'others',
  );
  const queued = atLocks
    .sort(([, [one]], [, [other]]) => (one?.count ?? 0) - (other?.count ?? 0))
    .slice(0, maxGroups / 2);
  return [...others.slice(0, maxGroups - queued.length), ...queued].map(([description, same]) => {
    const nodes = same.map(({ node, count }) => (count > 1 ? `${node} ×${count}` : node));
    return `${nodes.join(', ')}: ${description}`;
  });
}
