import { unlock } from '../locks.ts';
import { createPart } from '../part.ts';
import { createGroups } from '../groups.ts';
import { shardMachine } from '../machine.ts';
import { type Shards, createShardedStore } from '../shards.ts';
import { type ShardsBug, onApply } from './mutate.ts';
import { dyingCoordinators, quietTransfers, slowDisks } from './repro-args.ts';

/** Bugs in the prepare phase. */
export const prepareBugs: readonly ShardsBug[] = [
  {
    name: '2pc-early-unlock',
    summary: 'A shard releases the locks of a transaction as soon as it has prepared.',
    source: 'Gray and Lamport 2004, §3',
    anomaly: 'a read sees half of a transfer',
    reproArgs: quietTransfers,
    plant: onApply((apply) => (machine, index, command) => {
      const reply = apply(machine, index, command);
      const { part } = command;
      if (part.kind === 'prepare') unlock(machine.locks, part.id, command.steps);
      return reply;
    }),
  },
  {
    name: '2pc-one-phase-first',
    summary: 'Shards other than the home shard commit immediately instead of preparing.',
    source: 'CUBRID/cubrid#7542',
    anomaly: 'half of a transfer happens',
    reproArgs: dyingCoordinators,
    plant: onApply((apply) => (machine, index, command) => {
      const { part, steps } = command;
      const reply = apply(machine, index, command);
      if (part.kind === 'prepare' && steps.length > 0 && part.others.length === 0) {
        apply(machine, index, createPart({ kind: 'end', told: [[part.id, 'commit']] }));
      }
      return reply;
    }),
  },
  {
    name: '2pc-prepare-not-durable',
    summary: 'Nodes acknowledge a prepare record before it is durable.',
    source: 'MartinKalema/horizontal-scaling-convex#101',
    anomaly: 'a prepared transaction is lost, and half of a transfer happens',
    reproArgs: slowDisks,
    plant: sendBeforeSync,
  },
];

/** Sends every message without waiting for the disk. */
function sendBeforeSync(): Shards {
  const groups = createGroups(shardMachine);
  return createShardedStore({
    ...groups,
    step(all, shard, input, context) {
      const before = context.effects.length;
      groups.step(all, shard, input, context);
      for (let at = before; at < context.effects.length; at++) {
        const effect = context.effects[at];
        if (effect?.kind === 'send') context.effects[at] = { ...effect, early: true };
      }
    },
  });
}
