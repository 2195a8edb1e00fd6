import {
  type StackFrame,
  type ThreadStack,
  groupStacks,
  listProgramFrames,
  parseGoStacks,
} from '../../core/simulation/stacks.ts';
import type { LockHolder } from '../../core/verdict/finding.ts';

const ofRuntime = /^(?:runtime[./]|sync\.|internal\/|log\.|panic$)/;
/** The file of a dependency has the version of its module in its path. */
const ofDependency = /@v\d|\/vendor\//;
/** By Go's convention, a logger's methods that end the program have these names. */
const reportsFailure = /\.D?(?:Panic|Fatal)\w*$/;

/**
 * Names the place at which a Go program panicked, if the report of its crash shows that. The frames of
 * a logger do not count, because all crashes have them. If a dependency panicked, the program's own
 * caller is named too. A deferred function that panics again is above the frame `panic`, and may guard many bugs,
 * so the place is below the last such frame.
 */
export function findThrowingFunction(report: readonly string[]): string | undefined {
  const classify = (name: string, location: string): StackFrame['origin'] => {
    if (ofRuntime.test(name)) return 'runtime';
    return ofDependency.test(location) ? 'library' : 'own';
  };
  const [stack = []] = parseGoStacks(report, classify)
    .map(({ frames }) => frames.slice(frames.findLastIndex(({ name }) => name === 'panic') + 1))
    .map((frames) => frames.filter(({ origin }) => origin !== 'runtime'))
    .filter((frames) => frames.length > 0);
  const frames = stack.slice(stack.findLastIndex(({ name }) => reportsFailure.test(name)) + 1);
  // A report may be cut short within the logger.
  const [first = stack.at(-1)] = frames;
  const own = frames.find(({ origin }) => origin === 'own');
  return own === undefined || own === first ? first?.name : `${own.name}, at ${first?.name}`;
}

/**
 * Names the innermost function of the program itself in the stack of a crash. If a library of the program
 * crashed, its function is named too, because one caller can reach many bugs there.
 */
export function findCrashingFunction(stack: readonly StackFrame[]): string | undefined {
  const frames = stack.filter(({ origin }) => origin !== 'runtime');
  const ownAt = frames.findIndex(({ origin }) => origin === 'own');
  const [first, ...names] = frames.map((frame, at) =>
    nameFunctionOrLambda(frame, frames.slice(at + 1)),
  );
  return ownAt <= 0 ? first : `${names[ownAt - 1]}, at ${first}`;
}

/**
 * With GCC, every lambda can be called just `operator()`. Its caller tells it from others. If only the
 * runtime has called it, as for a new thread, its line must do, although an edit may move that.
 */
function nameFunctionOrLambda(frame: StackFrame, callers: readonly StackFrame[]): string {
  const isLambda = ({ name }: StackFrame): boolean => name.startsWith('operator()');
  if (!isLambda(frame)) return nameFunction(frame);
  const caller = callers.find((each) => !isLambda(each));
  return caller === undefined
    ? `the lambda at ${frame.location.split('/').at(-1)}`
    : `a lambda called by ${nameFunction(caller)}`;
}

/** Leaves out what changes with an unrelated edit: parameters, Rust's hash, and the suffix of a compiler's clone. */
export function nameFunction({ name }: StackFrame): string {
  return name.replace(/(?<=\w)\(.*$|::h[\da-f]{16}$|(?:\.cold|\.[a-z_]+\.\d+)+$/, '');
}

const maxPlaces = 3;

export interface Deadlock {
  /** The rest of a sentence about its node. */
  readonly text: string;
  readonly lockHolder?: LockHolder;
}

/**
 * Finds the threads that wait for a lock at the same place in two dumps of a process. It names the holder
 * of the lock first, and then the place with the fewest threads, because the others usually queue behind it.
 */
export function findDeadlock(
  earlier: readonly ThreadStack[],
  later: readonly ThreadStack[],
): Deadlock | undefined {
  const identify = (stack: ThreadStack): string => `${stack.id} ${stack.state} ${locate(stack)}`;
  const before = new Set(earlier.map(identify));
  const stuck = later.filter((each) => each.waitsForLock && before.has(identify(each)));
  if (stuck.length === 0) return undefined;
  const places = [...Map.groupBy(stuck, locate)]
    .sort(([, one], [, other]) => one.length - other.length)
    .slice(0, maxPlaces)
    .map(([place]) => place)
    .join(', and in ');
  const holder = findHolder(stuck, later);
  if (holder === undefined) return { text: `hangs at a lock in ${places}` };
  const { stack, takenAt } = holder;
  const taken = takenAt === undefined ? '' : ` took it at ${takenAt} and`;
  const state = stack === undefined ? 'has ended' : `waits in ${stack.state} in ${locate(stack)}`;
  return {
    text: `hangs at a lock whose holder${taken} ${state}; that blocks threads in ${places}`,
    lockHolder: { takenAt, state: stack?.state, stack: stack ? listProgramFrames(stack) : [] },
  };
}

interface Holder {
  /** Undefined if the thread has ended. */
  readonly stack: ThreadStack | undefined;
  readonly takenAt: string | undefined;
}

/** Follows the waits to a thread that holds a lock and waits for none, or else to one of a cycle. */
function findHolder(
  waiters: readonly ThreadStack[],
  all: readonly ThreadStack[],
): Holder | undefined {
  const visited = new Set<ThreadStack>();
  let holder: Holder | undefined;
  let waiter = waiters.find(({ lockHolder }) => lockHolder !== undefined);
  while (waiter?.lockHolder !== undefined && !visited.has(waiter)) {
    const { id, takenAt } = waiter.lockHolder;
    visited.add(waiter);
    waiter = all.find((each) => each.id === id);
    holder = { stack: waiter, takenAt };
  }
  return holder;
}

function locate(stack: ThreadStack): string {
  const [frame] = listProgramFrames(stack);
  return frame === undefined ? 'an unknown place' : `${frame.name} at ${frame.location}`;
}

const maxGroups = 10;

/**
 * Says where the nodes are blocked, with a line for each stack. Healthy nodes idle at the same places,
 * so the nodes that wait for locks are preferred, and then the stacks that few nodes have. The holder of a
 * lock comes first. If it is unknown, it may be any thread that waits for something else, so those precede
 * the ones that queue behind it.
 */
export function summarizeStacks(dumps: ReadonlyMap<string, readonly ThreadStack[]>): string[] {
  const holders = new Map(
    [...dumps].map(([node, stacks]) => [node, findHolder(stacks, stacks)?.stack]),
  );
  const ofHolders = [...holders].flatMap(([node, stack]) =>
    groupStacks(stack ? [stack] : []).map(
      ({ description }) => `${node}, holding the lock: ${description}`,
    ),
  );
  const all = [...dumps].flatMap(([node, stacks]) => {
    const isStuck = stacks.some(({ waitsForLock }) => waitsForLock);
    return groupStacks(stacks.filter((each) => each !== holders.get(node)))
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
  const rest = others.slice(0, Math.max(0, maxGroups - queued.length - ofHolders.length));
  const ordered = ofHolders.length > 0 ? [...queued, ...rest] : [...rest, ...queued];
  const lines = ordered.map(([description, same]) => {
    const nodes = same.map(({ node, count }) => (count > 1 ? `${node} ×${count}` : node));
    return `${nodes.join(', ')}: ${description}`;
  });
  return [...ofHolders, ...lines];
}
