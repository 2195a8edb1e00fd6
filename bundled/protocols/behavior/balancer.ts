import type { BehaviorInvariant } from '../../../core/protocol/behavior-invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { BackendRecord } from '../balancer/backend-data.ts';
import type { BalancerMessage } from '../balancer/messages.ts';
import { balancerSettings } from '../balancer/settings.ts';

const durableAcknowledgements: BehaviorInvariant<BalancerMessage> = {
  name: 'durable acknowledgements',
  summary: 'A backend acknowledges an add only if its value is on its disk.',
  watch:
    () =>
    ({ self }) => {
      const disk = new Map<string, string>();
      const requests = new Map<string, { readonly key: string; readonly value: string }>();
      return {
        stored({ snapshot, records, replacesAll }) {
          if (replacesAll) disk.clear();
          const { held = [] } = (snapshot ?? {}) as { held?: readonly [string, string][] };
          for (const [key, values] of held) disk.set(key, values);
          for (const [, , key, value = ''] of records as readonly BackendRecord[]) {
            if (key !== undefined) disk.set(key, (disk.get(key) ?? '') + value);
          }
          return null;
        },
        received(_, message) {
          if (message.kind === 'add') requests.set(`${message.life} ${message.id}`, message);
          return null;
        },
        sent(_, { kind, life, id }) {
          const add = kind === 'added' ? requests.get(`${life} ${id}`) : undefined;
          if (add === undefined || disk.get(add.key)?.includes(add.value) === true) return null;
          return `${self} acknowledged ${JSON.stringify(add.value)} of key ${add.key}, which is not on its disk`;
        },
      };
    },
};

/** The last health check that a backend passed, and how many it had passed in a row then. */
interface Passes {
  readonly round: number;
  readonly inRow: number;
}

const routing: BehaviorInvariant<BalancerMessage> = {
  name: 'routing by health',
  summary:
    'An add goes to one backend, and not to one that has failed enough checks while another passes them (HAProxy, "fall" and "rise").',
  watch:
    () =>
    ({ self, settings }) => {
      const { fall, rise } = readSettings(balancerSettings, settings);
      const passes = new Map<NodeId, Passes>();
      const backends = new Map<number, NodeId>();
      let life = '';
      let round = 0;
      const checkAdd = (id: number, to: NodeId): string | null => {
        const first = backends.get(id);
        if (first !== undefined)
          return first === to ? null : `${self} sent one add to ${first} and ${to}`;
        backends.set(id, to);
        // The current check may still be answered.
        const failed = round - 1 - (passes.get(to)?.round ?? 0);
        if (failed <= fall) return null;
        const [healthy] =
          [...passes].find(([, last]) => last.round >= round - 1 && last.inRow > rise) ?? [];
        if (healthy === undefined) return null;
        return `${self} sent an add to ${to}, which had failed the last ${failed} checks, while ${healthy} passed them`;
      };
      return {
        sent(to, message) {
          if (message.kind === 'check') ({ life, id: round } = message);
          return message.kind === 'add' ? checkAdd(message.id, to) : null;
        },
        received(from, message) {
          if (message.kind !== 'well' || message.life !== life || message.id !== round) return null;
          const last = passes.get(from);
          if (last?.round === round) return null;
          passes.set(from, { round, inRow: last?.round === round - 1 ? last.inRow + 1 : 1 });
          return null;
        },
      };
    },
};

export const balancerBehavior = [durableAcknowledgements, routing];
