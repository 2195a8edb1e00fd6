// Judges scripted clusters as it judges real nodes. Each case states its verdict, and its file in
// `testing/stories/` has all that the results say about it.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { NodeStatus } from '../../core/system/system.ts';
import { expectStory } from '../../core/testing/expect-story.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import {
  type Scene,
  type Script,
  apply,
  rejected,
  runScript,
} from '../testing/scripted-cluster.ts';
import { tellResults } from '../testing/tell-results.ts';

type Case = readonly [
  name: string,
  expected: Validity,
  createScript: () => Script,
  options?: Parameters<typeof runScript>[1],
];
type Responder = (node: string, op: Op, scene: Scene) => Outcome | undefined;

const directory = join(import.meta.dirname, '../testing/stories');
const timeout: Outcome = { phase: 'info', reason: 'timeout', error: 'timed out' };

/** A correct store, apart from the requests that `intervene` answers. It has no baseline, whose keys are random. */
function createService(intervene: Responder = () => undefined, more: Partial<Script> = {}): Script {
  const data = new Map<unknown, Json>();
  return {
    respond: (node, op, scene) => intervene(node, op, scene) ?? apply(data, op),
    system: { traits: { defaultNodes: 3 } },
    ...more,
  };
}

/** n1 leads, except once it has been cut off for half a second. */
function findLeader(scene: Scene): string {
  return scene.isolatedMs('n1') > 500 ? 'n2' : 'n1';
}

function reportLeader(id: string, scene: Scene): NodeStatus {
  const leader = findLeader(scene);
  const term = 1 + 2 * scene.heals + Number(leader === 'n2');
  return { id, role: id === leader ? 'leader' : 'follower', term, leader };
}

const refuseUnlessLeader: Responder = (node, _, scene) =>
  node === findLeader(scene) ? undefined : rejected;
const refuseIfCutOff: Responder = (node, _, scene) =>
  scene.isolatedMs(node) >= 0 ? timeout : undefined;
const afterHealing =
  (outcome: Outcome, applies: (node: string, op: Op) => boolean): Responder =>
  (node, op, { heals }) =>
    heals > 0 && applies(node, op) ? outcome : undefined;

function createLaggingService(): Script {
  const data = new Map<unknown, Json>();
  const copy = new Map<unknown, Json>();
  return createService((node, op, { heals }) => {
    if (op.op === 'write' && heals === 0) apply(copy, op);
    return apply(node === 'n3' && op.op === 'read' ? copy : data, op);
  });
}

const isolation = { nemesis: 'partition:isolate-one' };

it.for<Case>([
  ['a calm run', 'valid', createService, { nemesis: 'none' }],
  [
    'a run under kills and partitions',
    'valid',
    () => createService(refuseIfCutOff),
    { nemesis: 'kill,partition', time: '12s' },
  ],
  [
    'a run that is too short for its faults',
    'unknown',
    createService,
    { nemesis: 'kill,partition', time: '1s', nemesisInterval: '1h' },
  ],
  [
    'a failover that the nodes report',
    'valid',
    () => createService(refuseUnlessLeader, { inspect: reportLeader }),
    { nemesis: 'partition:isolate-leader' },
  ],
  [
    'a failover that only the writes show',
    'valid',
    () => createService(refuseUnlessLeader),
    { ...isolation, time: '12s' },
  ],
  [
    'a leader that no node replaces',
    'valid',
    () => createService((node) => (node === 'n1' ? undefined : rejected)),
    isolation,
  ],
  ['a fault for a leader that is not known', 'unknown', createService, { nemesis: 'kill:leader' }],
  [
    'a partition that blocks no traffic',
    'unknown',
    createService,
    { ...isolation, concurrency: 1, rate: 0.5 },
  ],
  [
    'a run whose writes all fail',
    'unknown',
    () => createService((_, { op }) => (op === 'write' ? rejected : undefined)),
    { nemesis: 'none' },
  ],
  [
    'a node that never serves again',
    'unknown',
    () => createService(afterHealing(timeout, (node) => node === 'n2')),
    isolation,
  ],
  [
    'a cluster that never writes again',
    'unknown',
    () => createService(afterHealing(rejected, (_, { op }) => op === 'write')),
    isolation,
  ],
  ['a replica that stops following', 'invalid', createLaggingService, isolation],
  [
    'a report of lost data',
    'invalid',
    () =>
      createService(
        afterHealing(
          { phase: 'fail', reason: 'data-loss', error: 'gone' },
          (_, { op, key }) => op === 'read' && key === 0,
        ),
      ),
    isolation,
  ],
  [
    'a threshold that is missed',
    'valid',
    () => createService(refuseIfCutOff),
    { ...isolation, threshold: ['p99<10ms'] },
  ],
])('%s is %s', async ([name, expected, createScript, options]) => {
  const results = await runScript(createScript(), {
    time: '6s',
    rate: 30,
    nemesisInterval: '2s',
    keys: 2,
    ...options,
  });
  expectStory(
    tellResults(results, results.execution.history),
    join(directory, `${name.replaceAll(' ', '-')}.story`),
  );
  expect(results.valid, results.reason).toBe(expected);
});
