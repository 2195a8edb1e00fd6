import { expect, it } from 'vitest';
import type { Cluster } from '../../core/cluster/cluster.ts';
import type { Fault, Nemesis } from '../../core/faults/nemesis.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { completeNemesis } from '../../core/faults/complete-nemesis.ts';
import { nemeses } from '../../nemesis/index.ts';
import type { Observer } from '../observer.ts';
import { chooseFault } from './fault-choice.ts';

const disk = nemeses.disk!;
const kill = nemeses.kill!;

const fault = { kind: 'crash', variant: 'one', targets: ['n1'], summary: '', data: {} };
const nemesis = completeNemesis({ name: 'crash', choose: () => fault } as unknown as Nemesis);
const planned = { kind: 'crash', variant: 'one', atMs: 0, durationMs: 1, draw: 1 };
const cluster = {
  world: 'local',
  network: {},
  nodes: [{ id: 'n1' }, { id: 'n2' }],
} as unknown as Cluster;

it.each([
  { fullRestart: false, isReady: false, expected: 'must wait' },
  { fullRestart: false, isReady: true, expected: fault },
  { fullRestart: true, isReady: false, expected: fault },
])(
  'a fault waits for a rejoining node only if the cluster cannot restart (fullRestart: $fullRestart, ready: $isReady)',
  ({ fullRestart, isReady, expected }) => {
    const ready = { role: 'equal', term: 0 };
    const observer = {
      statusSamples: [{ timeNs: 0, statuses: { n1: ready, n2: isReady ? ready : null } }],
      leaders: () => [],
      countShards: () => 0,
      members: () => undefined,
    } as unknown as Observer;
    const context = { cluster, observer, traits: createTraits({ fullRestart }) };
    expect(chooseFault(planned, nemesis, [], context)).toEqual(expected);
  },
);

const idleObserver = {
  statusSamples: [],
  leaders: () => [],
  countShards: () => 0,
  members: () => undefined,
} as unknown as Observer;

it.each<[string[], string[]]>([
  [['n2'], ['n2']],
  [[], ['n1', 'n2']],
])('if the nodes with data files are %j, disk faults hit %j', (withFiles, expected) => {
  const simulated = {
    ...cluster,
    world: 'sim',
    beginAmbush: () => Promise.resolve(),
    describeActivity: (nodes: readonly string[]) => ({
      events: nodes.some((node) => withFiles.includes(node)) ? ['call'] : ['reply'],
      slowParts: [],
    }),
  } as Cluster;
  const roles = ['n1', 'n2'].map((node) => ({
    name: `role-of-${node}`,
    kind: 'server' as const,
    nodes: [node],
    nodeNames: [node],
    dependsOn: [],
    hasClients: true,
    hasFaults: true,
  }));
  const context = { cluster: simulated, observer: idleObserver, traits: createTraits({ roles }) };
  const targets = Array.from({ length: 20 }, (_, draw) => {
    const aim = { ...planned, kind: 'disk', variant: 'full', draw };
    return (chooseFault(aim, disk, [], context) as Fault).targets;
  });
  expect([...new Set(targets.flat())].sort()).toEqual(expected);
});

it.each([
  [[disk], false],
  [[disk, kill], true],
])(
  'a failed sync may be followed by a kill only in a run that has restarts (%#)',
  (kinds, mayKill) => {
    const used = new Map(kinds.map((each) => [each.name, each]));
    const aim = { ...planned, kind: 'disk', variant: 'sync-error' };
    const context = {
      cluster,
      observer: idleObserver,
      traits: createTraits(),
      nemeses: used,
      nodeKind: 'program' as const,
    };
    expect(chooseFault(aim, disk, [], context)).toMatchObject({ data: { trouble: { mayKill } } });
  },
);
