import { type PlantedBugEntry, splitArguments } from '../../../core/protocol/bug.ts';
import type { Balancer } from './balancer.ts';
import { healthy } from './health.ts';
import type { BalancerState } from './state.ts';

/** A planted bug that wraps the correct balancer. */
export interface BalancerBug extends PlantedBugEntry {
  readonly plant: (base: Balancer) => Balancer;
}

/**
 * Planted bugs of the load balancer, each a well-known mistake. The correct implementation does not
 * depend on them.
 */
export const balancerBugs: readonly BalancerBug[] = [
  {
    name: 'lb-dead-backend',
    summary: 'Failed health checks do not remove a backend from the pool.',
    source: 'TykTechnologies/tyk#825',
    anomaly: 'requests go to a dead backend for as long as it is dead',
    reproArgs: splitArguments(
      'set -n 3 --rate 100 --time 10s --nemesis kill:one --nemesis-interval 2s',
    ),
    blackBoxReproArgs: splitArguments(
      'set -n 3 --rate 20 --time 30s --read-ratio 0 --set policy=round-robin --mode liveness --nemesis kill:one',
    ),
    plant: afterEachStep(({ pool }) => {
      for (const backend of pool.backends) backend.health = healthy;
    }),
  },
  {
    name: 'lb-retries-post',
    summary: 'An unanswered request is retried on another backend.',
    source: 'openresty/openresty#190 (nginx before 1.9.13)',
    anomaly: 'a request takes effect twice',
    reproArgs: splitArguments(
      'set -n 3 --rate 100 --time 10s --nemesis pause:one --nemesis-interval 1s',
    ),
    plant: afterEachStep(({ operations, homes }) => {
      for (const operation of operations.values()) {
        if (operation.backend === undefined) continue;
        const next = homes.at(homes.indexOf(operation.backend) - 1);
        if (next !== undefined) operation.silent = [next];
      }
    }),
  },
  {
    name: 'lb-empties-pool',
    summary: 'When all health checks fail, every request is rejected.',
    source: 'k3s-io/k3s#10240',
    anomaly: 'an outage although all backends are alive',
    blackBoxReproArgs: splitArguments(
      'set -n 3 --rate 50 --time 3s --nemesis disk:slow --nemesis-interval 1s --set checkMs=20 --set fall=1 --set rise=5000',
    ),
    reproArgs: splitArguments(
      'set -n 3 --rate 100 --time 10s --nemesis disk:slow --nemesis-interval 1s --set checkMs=20 --set fall=1',
    ),
    plant: rejectWhenAllUnhealthy,
  },
  {
    name: 'lb-sticky-lost',
    summary: 'A sticky key moves to another backend when checks fail, and moves back later.',
    source: 'open-craft/opencraft#266',
    anomaly: 'values added to a key are missing',
    reproArgs: splitArguments(
      'set -n 3 --rate 100 --time 10s --nemesis pause:one,partition:isolate-one --nemesis-interval 1s --set policy=hash',
    ),
    plant: afterEachStep((state) => {
      const up = state.pool.backends.filter(({ health }) => health.isUp);
      if (up.length > 0) state.homes = up.map(({ id }) => id);
    }),
  },
];

/** Creates a wrapper that mutates the state after each step. */
function afterEachStep(change: (state: BalancerState) => void): BalancerBug['plant'] {
  return (base) => ({
    ...base,
    step(state, input, nowMs) {
      const effects = base.step(state, input, nowMs);
      change(state);
      return effects;
    },
  });
}

function rejectWhenAllUnhealthy(base: Balancer): Balancer {
  return {
    ...base,
    step(state, input, nowMs) {
      const isOut = state.pool.backends.every(({ health }) => !health.isUp);
      if (input.kind !== 'request' || !isOut) return base.step(state, input, nowMs);
      state.counters.requestsWithoutBackend += 1;
      const reply = { kind: 'refused', reason: 'no-backend' } as const;
      return [{ kind: 'reply', id: input.id, reply, early: true }];
    },
  };
}
