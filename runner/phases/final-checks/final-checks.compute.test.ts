// @module-tag gate
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../commands/shared/evaluate/simulate.ts';
import { type PlanChoices, planCommand, simulateChanged } from '../../../commands/testing/plans.ts';
import type { BalancerState } from '../../../bundled/protocols/balancer/state.ts';
import type { QuorumState } from '../../../bundled/protocols/quorum/state.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Results } from '../../../core/run/run.ts';
import type { Driver, System } from '../../../core/system/system.ts';
import { interceptRequests, overrideProtocol, timeout } from '../../testing/changed-systems.ts';

interface Scenario extends PlanChoices {
  readonly change?: (system: System) => System;
}

function run({ change = (system) => system, ...choices }: Scenario): Promise<Results> {
  const load = { nodes: 3, concurrency: 5, rate: 50, time: '2s', nemesisInterval: '500ms' };
  return simulateChanged(change, { ...load, nemesis: 'none', seed: 1, ...choices });
}

async function expectValid(scenario: Scenario): Promise<void> {
  const { valid, reason } = await run(scenario);
  expect(valid, reason).toBe('valid');
}

async function expectInvalid(scenario: Scenario, pattern: RegExp): Promise<void> {
  const { valid, reason } = await run(scenario);
  expect(reason).toMatch(pattern);
  expect(valid).toBe('invalid');
}

const rejection: Outcome = { phase: 'fail', reason: 'refused', error: 'not now' };

/** Makes the requests that match end with an outcome, without sending them. */
function failing(matches: (node: string, op: Op) => boolean, outcome: Outcome) {
  return interceptRequests(async ({ node, op, clock, timeoutMs, send }) => {
    if (!matches(node, op)) return send();
    await clock.sleep(outcome === timeout ? timeoutMs : 1);
    return outcome;
  });
}

type Administer = NonNullable<Driver['administer']>;

function administering(wrap: (administer: Administer) => Administer) {
  return (system: System): System => {
    const administer = wrap(system.driver.administer!.bind(system.driver));
    return { ...system, driver: { ...system.driver, administer } };
  };
}

const acknowledgesOnly = administering(
  () => () => Promise.resolve({ kind: 'done', response: 'OK' }),
);

describe('on the healed cluster', () => {
  it('a node that never responds makes the run invalid', () =>
    expectInvalid(
      { change: failing((node) => node === 'n2', timeout) },
      /^on the healed cluster, n2 served no write within 30 s, although another node did/,
    ));

  it('a node that rejects every read makes the run invalid', () =>
    expectInvalid(
      { change: failing((node, { op }) => node === 'n3' && op === 'read', rejection) },
      /^on the healed cluster, n3 served no read/,
    ));

  it('followers that do not forward may reject requests', () =>
    expectValid({ set: ['forward=off', 'sessions=on'] }));

  it('a node that is not a member need not respond', () =>
    expectValid({ set: ['members=n1,n2'], change: failing((node) => node === 'n3', timeout) }));

  it('an unsupported operation must be rejected', () =>
    expectInvalid(
      { change: failing((_, { op }) => op === 'lookup', timeout) },
      /n1 did not reject an unsupported operation/,
    ));
});

describe('with a fault that is not healed', () => {
  const needsAll = { workload: 'kv', system: 'quorum', set: ['readQuorum=1', 'writeQuorum=all'] };
  const claimsTolerance = (system: System): System => {
    const { needsAllNodes: _, ...campaign } = system.simulation!.campaign!;
    return { ...system, simulation: { ...system.simulation!, campaign } };
  };

  it('a system that stops while one node is dead makes the run invalid', () =>
    expectInvalid(
      { ...needsAll, nemesis: 'kill:one', change: claimsTolerance },
      /^with n\d dead and no other fault, no node served a write within 30 s/,
    ));

  it('a system that needs all of its nodes is valid', () =>
    expectValid({ ...needsAll, nemesis: 'kill:one' }));

  it('an invariant violation names the fault, which is not in the history', () => {
    const watch = () => ({
      check: (_: string, state: unknown) =>
        (state as QuorumState).held.has('probe-10') ? 'a late key was written' : null,
    });
    const invariants = [{ name: 'no late key', summary: '', watch }];
    const change = (system: System) => ({
      ...system,
      simulation: { ...system.simulation!, invariants },
    });
    return expectInvalid(
      { workload: 'kv', system: 'quorum', nemesis: 'kill:one', change },
      /a late key was written \(in a final check, with n\d dead\)/,
    );
  });

  it.each(['primary-backup', 'chain'])('%s may first restore its redundancy', (system) =>
    // The last fault of this seed leaves the primary alone in its view.
    expectValid({
      system,
      concurrency: 10,
      rate: 100,
      time: '10s',
      timeout: '500ms',
      nemesis: 'partition:isolate-leader,pause:leader',
      nemesisInterval: '1s',
      seed: 85,
    }),
  );

  it('a run without faults gets none', () => expectValid({ ...needsAll, change: claimsTolerance }));
});

describe('administrative requests', () => {
  it('a membership change must take effect', () =>
    expectInvalid(
      { nemesis: 'membership:one', change: acknowledgesOnly },
      /^after a request to remove n\d, n\d has the members n1, n2, n3 30 s after the acknowledgement/,
    ));

  it('a leadership transfer must take effect', () =>
    expectInvalid(
      { nemesis: 'transfer:healthy', change: acknowledgesOnly },
      /^after a request to make n\d the leader, n\d leads 30 s after/,
    ));

  it('an unknown member must be rejected', () =>
    expectInvalid(
      {
        nemesis: 'membership:one',
        change: administering((administer) => async (...request) => {
          const result = await administer(...request);
          return result.response.startsWith('IMPOSSIBLE')
            ? { kind: 'done', response: 'OK' }
            : result;
        }),
      },
      /^a request to add a node that does not exist was not rejected/,
    ));

  const balancer = { workload: 'set', system: 'balancer' };

  it('a restarted node learns the last change by gossip before it is asked for the next', async () => {
    const plan = planCommand(
      'set --system balancer --nodes 3 --rate 50 --time 10s --read-ratio 0.9 --timeout 10s --nemesis ' +
        'power:one,power:all,power:after-sending,power:after-syncing,disk:slow,disk:full,flaky:loss,flaky:slow,flaky:lag,' +
        'membership:one,membership:minority,membership:swap --nemesis-interval 200ms --set resendMs=20 --seed 7400563',
    );
    const { results } = await simulate(plan);
    expect(results.valid, results.reason).toBe('valid');
  });

  it('a change must be acknowledged, and not only a repetition of it', () => {
    const dropsAcknowledgement = overrideProtocol((protocol) => ({
      step(state, input, nowMs) {
        const before = protocol.status(state).members!.join();
        const effects = protocol.step(state, input, nowMs);
        if (input.kind !== 'request' || protocol.status(state).members!.join() === before) {
          return effects;
        }
        return effects.filter(({ kind }) => kind !== 'reply');
      },
    }));
    return expectInvalid(
      { ...balancer, nemesis: 'membership:one', change: dropsAcknowledgement },
      /^2 membership changes in a row took effect, but timed out on an idle cluster/,
    );
  });

  it('a membership change must survive a restart of all nodes', async () => {
    const change = overrideProtocol((protocol) => ({
      init(options) {
        const state = protocol.init(options) as BalancerState;
        for (const backend of state.pool.backends) backend.isDraining = false;
        return state;
      },
    }));
    const reasons = [];
    for (let seed = 1; seed <= 6; seed++) {
      const nemesis = 'membership:one,kill:one';
      reasons.push((await run({ ...balancer, nemesis, seed, change })).reason);
    }
    expect(reasons).toContainEqual(expect.stringMatching(/and a restart of all nodes, n\d has/));
  });
});
