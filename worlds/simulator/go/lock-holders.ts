// Finds the goroutine that holds the lock for which another one waits. Go's locks have no owner, so
// guest/runtime/sim_lock_order.go lists each call of Lock that no Unlock has followed.
import type { ThreadStack } from '../../../core/simulation/stacks.ts';

interface LockCall {
  readonly address: string;
  readonly goroutine: string;
  readonly location: string;
}

/** Adds `lockHolder` to the stacks that wait for a lock. `output` is the dump from which they come. */
export function addLockHolders(stacks: readonly ThreadStack[], output: string): ThreadStack[] {
  const calls = Array.from(
    output.matchAll(/^lock (\w+) of goroutine (\d+) at (.+)$/gm),
    ([, address = '', goroutine = '', location = '']): LockCall => ({
      address,
      goroutine,
      location,
    }),
  );
  const pending = new Map(stacks.map((stack) => [stack, listPendingCalls(stack, calls)]));
  const waiting = new Set([...pending.values()].flat());
  const held = calls.filter((call) => !waiting.has(call));
  return stacks.map((stack) => {
    const [holder] = (pending.get(stack) ?? []).flatMap(
      ({ address }) => held.find((each) => each.address === address) ?? [],
    );
    if (holder === undefined) return stack;
    return { ...stack, lockHolder: { id: holder.goroutine, takenAt: holder.location } };
  });
}

/** A call that has not returned is still on the stack. That of an RWMutex has another one inside it. */
function listPendingCalls(
  { id, waitsForLock, frames }: ThreadStack,
  calls: readonly LockCall[],
): LockCall[] {
  if (!waitsForLock) return [];
  return frames.flatMap(
    ({ location }) =>
      calls.findLast((each) => each.goroutine === id && each.location === location) ?? [],
  );
}
