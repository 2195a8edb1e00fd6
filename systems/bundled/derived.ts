import type { Op, OpName, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Client, System } from '../../core/system/system.ts';
import { translateOperations } from '../../core/workload/translate-operations.ts';

interface DerivedOperation {
  readonly needs: readonly OpName[];
  invoke(client: Client, op: Op): Promise<Outcome>;
}

/**
 * Operations built from simpler ones: a counter serves as an ID sequence, and a list as a change
 * stream whose revisions are its positions.
 */
const derived: Readonly<Record<OpName, DerivedOperation>> = {
  generate: {
    needs: ['add-and-get'],
    invoke: (client, { key = 0 }) => client.invoke({ op: 'add-and-get', key, value: 1 }),
  },
  change: {
    needs: ['append', 'read'],
    invoke: (client, op) => client.invoke({ ...op, op: 'append' }),
  },
  watch: {
    needs: ['append', 'read'],
    async invoke(client, op) {
      const read = await client.invoke({ ...op, op: 'read', value: null });
      if (read.phase !== 'ok') return read;
      const list = read.value ?? [];
      if (!Array.isArray(list)) return read;
      const changes = list.map((value: Json, at) => [at + 1, value]);
      return { ...read, value: changes.slice(Number(op.value)) };
    },
  },
};

/**
 * Adds the wanted operations that the system lacks and that can be derived from the ones it has.
 */
export function withDerivedOperations(system: System, wanted: readonly OpName[]): System {
  const has = (op: OpName): boolean => system.driver.operations.includes(op);
  const added = new Map(
    Object.entries(derived).filter(
      ([op, { needs }]) => wanted.includes(op) && !has(op) && needs.every(has),
    ),
  );
  if (added.size === 0) return system;
  return {
    ...system,
    driver: {
      ...system.driver,
      operations: [...system.driver.operations, ...added.keys()],
      connect: translateOperations(
        system.driver,
        (client, op) => added.get(op.op)?.invoke(client, op) ?? client.invoke(op),
      ),
    },
  };
}
