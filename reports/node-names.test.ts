import { expect, it } from 'vitest';
import { listRoles } from '../core/system/roles.ts';
import { createNodeNamer, withNodeNames } from './node-names.ts';
import { sampleRun } from './testing/sample-run.ts';

const roles = listRoles({ nodes: 5 }).map((role) => ({
  ...role,
  nodeNames: ['db', 'web-1', 'web-2', 'n1', 'cache'],
}));

it.each([
  ['n2, n3 (leader) cut off from n1.', 'web-1, web-2 (leader) cut off from db.'],
  ['n1: no response; n4 and n12', 'db: no response; n1 and n12'],
  ['n2 read "on n1"', 'web-1 read "on n1"'],
  [
    'see nodes/n2/node.log, n1.log, n3:8080 and --id=n1',
    'see nodes/n2/node.log, n1.log, n3:8080 and --id=n1',
  ],
])('a message names nodes, but keeps quotations, paths and addresses: %s', (message, expected) => {
  expect(createNodeNamer({ nodes: 5, roles })(message)).toBe(expected);
});

it('a run names each node once, and keeps what clients wrote', () => {
  const sample = sampleRun({ ops: 10 });
  const event = {
    index: 0,
    timeNs: 0,
    process: 0,
    phase: 'ok',
    op: 'read',
    key: 'n4',
    value: 'n4',
  } as const;
  const run = {
    ...sample,
    plan: { ...sample.plan, nodes: 5, roles },
    history: { events: () => [{ ...event, node: 'n4' }] },
    results: { ...sample.results, reason: 'stale read on n4' },
  };
  const named = withNodeNames(withNodeNames(run));
  expect([...named.history.events()]).toEqual([{ ...event, node: 'n1' }]);
  expect(named.results.reason).toBe('stale read on n1');
});
