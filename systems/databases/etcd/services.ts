import type { OpName } from '../../../core/history/event.ts';
import { oneOf, integerSetting } from '../../../core/options/setting-kinds.ts';
import type { System } from '../../../core/system/system.ts';
import { lockOperations } from '../../locks/lock-client.ts';
import { createFunctionClient } from '../../custom/clients/function-client.ts';
import { toPeer } from '../../custom/nodes.ts';
import type { Operations } from '../../custom/operations.ts';
import { locks } from './locks.ts';
import { ranges } from './ranges.ts';
import { transactions } from './transactions.ts';
import { watches } from './watches.ts';

const settings = [
  oneOf('consistency', {
    summary: 'The consistency model against which transactions are checked.',
    values: ['strict-serializable', 'serializable'],
    default: 'strict-serializable',
  }),
  oneOf('compaction', {
    summary:
      "When the history of revisions is compacted: on etcd's own schedule, or also at some deletions of the `watch` workload.",
    values: ['periodic', 'deletions'],
    default: 'periodic',
  }),
  oneOf('locks', {
    summary:
      "Whether dtest builds locks from registers, or uses etcd's lock service and its leases.",
    values: ['registers', 'service'],
    default: 'registers',
  }),
  integerSetting('lockWaitMs', {
    summary: 'How long a client waits for the lock service, in milliseconds.',
    default: 500,
  }),
  oneOf('recheck', {
    summary: 'Whether a client verifies that its lease is still valid after it is granted a lock.',
    values: ['yes', 'no'],
    default: 'yes',
  }),
  oneOf('fencing', {
    summary: 'Whether the protected resource rejects stale fencing tokens.',
    values: ['yes', 'no'],
    default: 'yes',
  }),
];

interface Service {
  readonly names: readonly OpName[];
  readonly operations: unknown;
}

const baseServices: readonly Service[] = [
  { names: ['txn', 'open-accounts', 'transfer', 'read-accounts'], operations: transactions },
  { names: ['generate', 'change', 'delete-watched', 'watch'], operations: watches },
  { names: ['scan', 'delete-range', 'txn-with-deletes'], operations: ranges },
];
const lockService: Service = { names: lockOperations, operations: locks };

/** Adds etcd's features beyond single keys: ranges, transactions, revisions, watches, leases and locks. */
export function withServices(system: System): System {
  return {
    ...system,
    traits: {
      ...system.traits,
      checkerOptions: ({ workload }) => (workload === 'kv-scan' ? { scans: 'atomic' } : {}),
    },
    driver: {
      ...system.driver,
      operations: [...system.driver.operations, ...baseServices.flatMap(({ names }) => names)],
      async connect(node, options) {
        const plain = await system.driver.connect(node, options);
        const given = { ...options, node: toPeer(node.id, node.addresses) };
        const wanted =
          options.settings.locks === 'service' ? [...baseServices, lockService] : baseServices;
        const services = wanted.map(({ names, operations }) => ({
          names,
          client: createFunctionClient(operations as Operations<unknown>, given),
        }));
        return {
          invoke: (op) =>
            (services.find(({ names }) => names.includes(op.op))?.client ?? plain).invoke(op),
          async [Symbol.asyncDispose]() {
            for (const { client } of services) await client[Symbol.asyncDispose]();
            await plain[Symbol.asyncDispose]();
          },
        };
      },
    },
    settings: [...system.settings, ...settings],
  };
}
