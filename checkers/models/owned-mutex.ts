import type { Json } from '../../core/json.ts';
import {
  findAbandonedAcquisitions,
  describeLocking,
  parseHolder,
  lockOperations,
} from './locks.ts';
import type { Model, ModelOperation } from './model.ts';
import { partitionByKey } from './value.ts';

/** The process that holds the lock, or null. */
type Holder = number | null;

/**
 * A lock for each key that only its holder can release: `acquire` and `release`. The holder cannot
 * acquire it again. `init` is the number of the process that holds it at first; by default it is
 * free.
 */
export function ownedMutexModel(init: Json | undefined, name: string): Model<Holder> {
  return {
    name,
    summary: 'each key is a lock that only the process that holds it can release',
    operations: lockOperations,
    usage: {
      exchanges: 'acquire; release, by the holder only',
      initial: 'the number of the process that holds it, free by default',
      advice: 'It detects more violations than `mutex`.',
    },
    init: init === undefined || init === null ? null : parseHolder(init),
    step,
    stateKey: (holder) => holder ?? 'free',
    partition: partitionByKey,
    effect: ({ op, process }) => `${op} ${process}`,
    unobservable: findAbandonedAcquisitions,
    describeOperation: (operation) => describeLocking(operation),
    describeState: (holder) => (holder === null ? 'free' : `held by process ${holder}`),
  };
}

function step(holder: Holder, { op, process, phase }: ModelOperation): readonly Holder[] {
  if (op === 'acquire' && holder === null) return [process];
  if (op === 'release' && holder === process) return [null];
  return phase === 'info' ? [holder] : [];
}
