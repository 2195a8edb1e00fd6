import { expect, it } from 'vitest';
import { planAge } from './plan-age.ts';

const common = { dependsOn: [], hasClients: true, hasFaults: true };
const roles = [
  { ...common, name: 'db', kind: 'server', nodes: ['n1'], nodeNames: ['db'] },
  { ...common, name: 'web', kind: 'quorum', nodes: ['n2', 'n3'], nodeNames: ['web-1', 'web-2'] },
] as const;

it.each([
  [{}, true],
  [{ role: 'db' }, true],
  [{ role: 'db', nodes: ['n1'] }, true],
  [{ role: 'web' }, false],
  [{ nodes: ['n2'] }, false],
] as const)('a kill that is aimed at %j may crash the first start of n1: %s', (aim, mayCrash) => {
  const faults = [{ kind: 'kill', variant: 'one', draw: 0, atMs: 0, durationMs: 1, ...aim }];
  const { firstStartCrash } = planAge({ seed: 4, faults, nodes: 3, roles });
  expect(firstStartCrash !== undefined).toBe(mayCrash);
});
