import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { BalancerState } from './state.ts';

type BalancerInvariant = Invariant<BalancerState>;

/** Counts the check rounds since the backend last responded. */
function countSilentRounds({ checks }: BalancerState, backend: NodeId): number {
  return checks.number - (checks.heardIn.get(backend) ?? 0);
}

const deadIsOut: BalancerInvariant = {
  name: 'a dead backend is out',
  summary:
    'No new request goes to a backend that has failed enough checks, while another passes (HAProxy, "fall").',
  watch() {
    const last = new WeakMap<BalancerState, number>();
    return {
      check(node, state) {
        const seen = last.get(state) ?? 0;
        const { operations, pool, settings } = state;
        const others = pool.backends.filter(
          ({ id, health }) => health.isUp && countSilentRounds(state, id) <= 1,
        );
        for (const { id, backend } of operations.values()) {
          if (id <= seen) continue;
          last.set(state, id);
          if (backend === undefined || others.length === 0) continue;
          const silence = countSilentRounds(state, backend);
          // One check may have been in flight when the backend died, and another is in flight now.
          if (silence <= settings.fall + 2) continue;
          return `${node} gave a request to ${backend}, which has answered none of the last ${silence} checks`;
        }
        return null;
      },
    };
  },
};

const neverEmpty: BalancerInvariant = {
  name: 'the pool is never empty',
  summary:
    'If all checks fail, requests go to all backends (AWS, health checks for Application Load Balancers).',
  watch() {
    const last = new WeakMap<BalancerState, { refused: number; isAnyUp: boolean }>();
    return {
      check(node, state) {
        const { requestsWithoutBackend: refused } = state.counters;
        const isAnyUp = state.pool.backends.some(({ health }) => health.isUp);
        const before = last.get(state) ?? { refused: 0, isAnyUp: true };
        last.set(state, { refused, isAnyUp });
        // The last backend may have been marked down after the rejection, in the same step.
        if (refused === before.refused || isAnyUp || before.isAnyUp) return null;
        return `${node} refused a request because the checks of all backends fail`;
      },
    };
  },
};

export const balancerInvariants: readonly BalancerInvariant[] = [deadIsOut, neverEmpty];
