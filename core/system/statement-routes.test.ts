import { expect, it } from 'vitest';
import { listStatementRoutes } from './statement-routes.ts';
import type { System } from './system.ts';

it.each([
  [['http'], ['n2']],
  [['http', 'grpc'], []],
])('a node with the ports %j calls %j through a proxy', (names, callees) => {
  const roles = ['n1', 'n2'].map((node) => ({
    name: `role-${node}`,
    kind: 'server',
    nodes: [node],
    dependsOn: [],
  }));
  const system = {
    launch: { ports: names.map((name) => ({ name })), databases: [] },
    traits: { roles },
  };
  const routes = listStatementRoutes(system as unknown as System, ['n1', 'n2']);
  expect(routes.filter(({ caller }) => caller === 'n1').map(({ callee }) => callee)).toEqual(
    callees,
  );
});
