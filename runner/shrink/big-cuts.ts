import type { Plan, PlannedOperation } from '../../core/run/run.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { getPlannedOperations, withFaults, withOperations } from './plan-parts.ts';
import type { Pass, Search } from './search.ts';

/** The time, operations and keys of the run's first violation. */
export interface Clue {
  /** Infinity if it is unknown. */
  readonly atNs: number;
  /** The operations of the evidence. */
  readonly named: readonly Omit<PlannedOperation, 'atNs' | 'stage'>[];
  readonly keys: readonly string[];
}

/**
 * Creates the shrink pass that keeps only the operations up to the violation and on its keys. It
 * runs once, because later passes move the times.
 */
export function createTruncationPass({ atNs, keys }: Clue): Pass<Plan> {
  let isUsed = false;
  return {
    name: 'counterexample',
    async run(search) {
      if (isUsed) return;
      isUsed = true;
      const all = getPlannedOperations(search.best());
      const until = all.filter((each) => each.atNs <= atNs);
      const onKeys = until.filter(({ key }) => keys.includes(String(key)));
      for (const few of [until, onKeys]) {
        if (few.length === 0 || few.length >= getPlannedOperations(search.best()).length) continue;
        await search.attempt(withOperations(search.best(), few));
      }
    },
  };
}

/**
 * Creates the shrink pass that keeps only the operations of the counterexample. It follows the
 * faults pass, since two distant operations may need every fault between them.
 */
export function createEvidenceOnlyPass({ named }: Clue): Pass<Plan> {
  return {
    name: 'counterexample',
    async run(search) {
      const all = getPlannedOperations(search.best());
      const few = all.filter(({ worker, op, key, value }) =>
        named.some((it) =>
          sameData([it.worker, it.op, it.key, it.value], [worker, op, key, value]),
        ),
      );
      if (few.length === 0 || few.length === all.length) return;
      await search.attempt(withOperations(search.best(), few));
    },
  };
}

/**
 * Starts the run shortly before one of the last faults, which makes every later attempt much
 * cheaper.
 */
export const beginningPass: Pass<Plan> = { name: 'start time', run: beginLater };

/** Operations within this time before a fault are kept, so that it has data to damage. */
const leadMs = 200;

async function beginLater(search: Search<Plan>): Promise<void> {
  const plan = search.best();
  const lastMs = getPlannedOperations(plan).reduce(
    (most, { atNs }) => Math.max(most, atNs / 1e6),
    0,
  );
  const begun = plan.faults.filter(({ atMs }) => atMs <= lastMs).sort((a, b) => a.atMs - b.atMs);
  for (let count = 1; count <= begun.length; count *= 2) {
    const kept = begun.slice(-count);
    const cutMs = Math.floor((kept[0]?.atMs ?? 0) - leadMs);
    if (cutMs <= lastMs / 4) return;
    const faults = kept.map((each) => ({ ...each, atMs: each.atMs - cutMs }));
    const operations = getPlannedOperations(plan)
      .map((each) => ({ ...each, atNs: each.atNs - 1e6 * cutMs }))
      .filter(({ atNs }) => atNs >= 0);
    const shorter = withFaults({ ...plan, timeMs: plan.timeMs - cutMs }, faults);
    if (await search.attempt(withOperations(shorter, operations))) return;
  }
}

/**
 * Keeps every nth operation, for failures that need continuous traffic but no particular operation.
 */
export const thinningPass: Pass<Plan> = { name: 'operation rate', run: reduceRate };

async function reduceRate(search: Search<Plan>): Promise<void> {
  const all = getPlannedOperations(search.best());
  const writes = all.filter(({ value }, at) => value !== null || at === all.length - 1);
  for (const every of [16, 4, 2, 1]) {
    const few = writes.filter((_, at) => (writes.length - 1 - at) % every === 0);
    if (few.length < 2 || few.length > 0.75 * all.length) continue;
    if (await search.attempt(withOperations(search.best(), few))) return;
  }
}
