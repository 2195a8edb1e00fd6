import type { Key } from '../../core/history/event.ts';
import type { Operation } from '../../core/history/history.ts';

const renewals = ['renew', 'renew-lease'];
export const lockOps: ReadonlySet<string> = new Set([
  'acquire',
  'release',
  'guarded-write',
  ...renewals,
]);

/**
 * Returns a function that finds the lock operations that must be removed, given those that are
 * kept. An `acquire` and its `release` are removed together, or the next `acquire` would look like
 * a violation. If they cannot be paired, as for renewed locks or those that any client may release,
 * the whole lock is removed. A rejected `acquire` is removed with the later holders that explain
 * it.
 */
export function findLockDependencies(
  operations: readonly Operation[],
): (kept: ReadonlySet<Operation>) => (operation: Operation) => boolean {
  const { partners, unclear } = partnersIn(operations);
  const changes = operations.filter(isChange);
  return (kept) => {
    const gone = changes.filter((each) => !kept.has(each));
    const touched = new Set(gone.map(({ invoke }) => invoke.key));
    const takenUntil = new Map<Key | undefined, number>();
    for (const { invoke, complete } of gone) {
      if (invoke.op !== 'acquire') continue;
      const end = complete?.index ?? Infinity;
      takenUntil.set(invoke.key, Math.max(takenUntil.get(invoke.key) ?? -1, end));
    }
    return (operation) => {
      const { invoke, complete } = operation;
      if (unclear.has(invoke.key) && touched.has(invoke.key)) return true;
      const partner = partners.get(operation);
      if (partner !== undefined) return !kept.has(partner);
      const isRefused = invoke.op === 'acquire' && complete?.phase === 'fail';
      return isRefused && invoke.index < (takenUntil.get(invoke.key) ?? -1);
    };
  };
}

/** Whether the operation may have acquired, renewed or released a lock. */
function isChange({ invoke, complete }: Operation): boolean {
  return ['acquire', 'release', ...renewals].includes(invoke.op) && complete?.phase !== 'fail';
}

interface Partners {
  /** Maps each successful `acquire` to its `release`, and the reverse. */
  readonly partners: ReadonlyMap<Operation, Operation>;
  /** The locks with a release that cannot be paired. */
  readonly unclear: ReadonlySet<Key | undefined>;
}

function partnersIn(operations: readonly Operation[]): Partners {
  const partners = new Map<Operation, Operation>();
  const unclear = new Set<Key | undefined>();
  const open = new Map<Key | undefined, Operation[]>();
  for (const operation of operations.filter(isChange)) {
    const { invoke, complete } = operation;
    const held = open.get(invoke.key) ?? [];
    open.set(invoke.key, held);
    if (renewals.includes(invoke.op)) {
      unclear.add(invoke.key);
      continue;
    }
    if (invoke.op === 'acquire') {
      if (complete?.phase === 'ok') held.push(operation);
      continue;
    }
    const at = held.findLastIndex((each) => endsHold(operation, each));
    const [acquire] = at < 0 ? [] : held.splice(at, 1);
    if (acquire === undefined) unclear.add(invoke.key);
    else partners.set(operation, acquire).set(acquire, operation);
  }
  return { partners, unclear };
}

/** After an indeterminate operation, a client continues as another process but keeps its token. */
function endsHold({ invoke: release }: Operation, { invoke, complete }: Operation): boolean {
  const token = complete?.value ?? null;
  return token !== null && release.value !== null
    ? token === release.value
    : invoke.process === release.process;
}
