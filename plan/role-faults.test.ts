import { describe, expect, it } from 'vitest';
import { formatRoles } from '../core/system/roles.ts';
import type { Plan } from '../core/run/run.ts';
import { createCustomSystem } from '../systems/custom/create-system.ts';
import type { SystemDefinition } from '../systems/custom/definition.ts';
import { http } from '../systems/custom/clients/http-requests.ts';
import { postgres, redis } from '../systems/databases/roles.ts';
import { resolveParts } from './registry/parts.ts';
import { listRunArguments } from './command-line.ts';
import type { ScheduledFault } from './fault-schedule.ts';
import { type RunFlags, defaultRunOptions } from './options.ts';
import { createPlan } from './plan.ts';

type Fields = Partial<SystemDefinition<unknown>>;

function createSystem(fields: Fields) {
  const client = http({ read: 'GET /{key}', write: 'PUT /{key} {value}' });
  const definition = { name: 'shop', image: 'shop', command: 'shop', client, ...fields };
  return createCustomSystem(definition, { directory: '.' }, null);
}

function plan(fields: Fields, flags: RunFlags = {}, faults?: readonly ScheduledFault[]): Plan {
  const schedule = faults && { path: 'faults.json', faults };
  const options = { ...defaultRunOptions, seed: 1, ...flags, schedule };
  const parts = resolveParts('rw', createSystem(fields));
  return createPlan(parts, 'docker', options as typeof defaultRunOptions);
}

const db = { nodes: 1, clients: false };
const shop = { roles: { db, web: { nodes: 2 } } };
const store = { nodes: 3, clients: false, leader: 'GET /status -> leader' } as const;

describe('the kind and the dependencies of a role', () => {
  it.each<[NonNullable<Fields['roles']>, string]>([
    [shop.roles, 'db (server), web (2 replicas, using db)'],
    [{ db, web: { nodes: 1 } }, 'db (server), web (1 replica, using db)'],
    [{ a: { nodes: 3 }, b: { nodes: 2 } }, 'a (quorum of 3), b (quorum of 2)'],
    [{ store, web: { nodes: 2 } }, 'store (quorum of 3), web (2 replicas, using store)'],
    [
      { db, worker: { nodes: 2, clients: false }, web: { nodes: 2 } },
      'db (server), worker (2 replicas, using db), web (2 replicas, using db)',
    ],
    [{ db, peer: { nodes: 3, kind: 'quorum', dependsOn: [] } }, 'db (server), peer (quorum of 3)'],
  ])('are inferred from %j unless they are stated', (roles, expected) => {
    expect(formatRoles(plan({ roles }).roles ?? [])).toBe(expected);
  });

  it.each([
    [{ nodes: 2, kind: 'server' }, 'one node, because it is a server'],
    [{ nodes: 2, kind: 'stateless' }, 'one of quorum, replicas, server'],
    [{ nodes: 2, dependsOn: ['web'] }, 'an array of other roles (db)'],
    [{ nodes: 2, dependsOn: 'db' }, 'an array of other roles (db)'],
  ])('are rejected in %j', (web, message) => {
    expect(() => createSystem({ roles: { db, web } } as Fields)).toThrow(message);
  });
});

it('the roles of a system with one `leader` are peers, whatever their size', () => {
  const roles = { writer: { nodes: 1 }, others: { nodes: 2, clients: false } };
  const kinds = plan({ roles, leader: store.leader }).roles?.map(({ kind }) => kind);
  expect(kinds).toEqual(['quorum', 'quorum']);
});

describe('the default faults of roles', () => {
  it('follow from their kinds and dependencies', () => {
    const { nemesis, faults, fullRestart } = plan(shop);
    expect(nemesis).toEqual([
      'kill:db',
      'kill:web',
      'pause:web',
      'partition:web/db',
      'reset:web/db',
    ]);
    expect(faults.map(({ variant }) => variant)).toEqual(
      expect.arrayContaining(['frequent', 'fin']),
    );
    expect(faults.filter(({ until }) => until !== undefined)).toEqual([]);
    expect(fullRestart).toBe(true);
  });

  it('force a failover first if one role is a quorum', () => {
    const { nemesis, faults } = plan({ roles: { store, web: { nodes: 2 } } });
    expect(faults[0]).toMatchObject({ variant: 'idle-leader', role: 'store' });
    expect(faults[1]).toMatchObject({ until: 'failover', isSerial: true });
    expect(nemesis).toEqual(expect.arrayContaining(['partition:store', 'kill:store', 'kill:web']));
  });

  it('pause the leader of a quorum only if it may hold a lease in another role', () => {
    const listPauses = (roles: NonNullable<Fields['roles']>) =>
      plan({ roles })
        .faults.filter(({ kind, role }) => kind === 'pause' && role === 'store')
        .map(({ variant }) => variant);
    expect(listPauses({ db, store: { ...store, clients: true } })).toEqual(['leader']);
    expect(listPauses({ store, web: { nodes: 2 } })).toEqual([]);
  });

  it.each(['3s', '20s', '5m'])('all follow the last kill of a replica in a run of %s', (time) => {
    for (let seed = 1; seed <= 10; seed++) {
      const names = plan(shop, { time, seed }).faults.map(({ kind, role }) => `${kind}:${role}`);
      expect(
        names
          .slice(names.lastIndexOf('kill:web') + 1)
          .sort()
          .join(),
      ).toBe('kill:db,partition:web,pause:web,reset:web,reset:web');
    }
  });
});

describe('a role in a fault', () => {
  it.each<[Fields, RunFlags]>([
    [shop, {}],
    [{ ...shop, fullRestart: false }, {}],
    [shop, { nemesisInterval: '5s' }],
    [shop, { swarm: 'on' }],
    [shop, { nemesis: 'partition,crash:db,kill:one:web,latency:web/db,reset:rare:db/web' }],
    [
      { roles: { db, leader: { nodes: 2 } } },
      { nemesis: 'kill:one:leader,kill:leader:leader,kill:minority:leader' },
    ],
    [{ nodes: 2 }, {}],
  ])('is reproduced by the printed flags (%#)', (fields, flags) => {
    const first = plan(fields, flags);
    const args = listRunArguments(first, createSystem(fields));
    const read = (flag: string) => args.find((_, at) => args[at - 1] === flag);
    const again = { nemesis: read('--nemesis'), nemesisInterval: read('--nemesis-interval') };
    expect(first.faults.length).toBeGreaterThan(2);
    expect(plan(fields, again).faults).toEqual(first.faults);
  });

  it.each([
    ['kill:cache', 'or a role (db, web), got "cache"'],
    ['partition:web/cache', 'expected a role (db, web)'],
    ['partition:web/web', 'two different ones'],
    ['kill:web/db', 'expected one role after the fault "kill"'],
    ['partition:ring:web/db', 'between two roles'],
    ['partition:bridge', 'needs at least 3 nodes of one role'],
  ])('is rejected in %s', (nemesis, message) => {
    expect(() => plan(shop, { nemesis })).toThrow(message);
  });

  it.each([
    [['web-2'], ['n3']],
    [['web'], ['n2', 'n3']],
    [
      ['db', 'n2'],
      ['n1', 'n2'],
    ],
  ])('selects nodes of a schedule as %j', (nodes, expected) => {
    expect(plan(shop, {}, [{ fault: 'kill', nodes }]).faults[0]?.nodes).toEqual(expected);
  });

  it('must contain the nodes that a schedule names', () => {
    expect(() => plan(shop, {}, [{ fault: 'partition:web/db', nodes: ['db'] }])).toThrow(
      'expected "nodes" of the role web, got db',
    );
  });
});

it.each([{ nodes: 1 }, { nodes: 7 }, shop])(
  'a swarm keeps the size and timeout of %j',
  (fields) => {
    const { nodes, timeoutMs } = plan(fields);
    for (let seed = 1; seed <= 10; seed++) {
      expect(plan(fields, { swarm: 'wide', seed })).toMatchObject({ nodes, timeoutMs });
    }
  },
);

describe('a fault that names a node', () => {
  it.each([
    ['kill:web-2', shop, 'kill:web-2', 'n3'],
    ['kill:n3', shop, 'kill:web-2', 'n3'],
    ['partition:web-1/db', shop, 'partition:web-1/db', 'n2'],
    ['pause:n2', {}, 'pause:n2', 'n2'],
  ])('always hits it: %s', (nemesis, fields, name, node) => {
    const { faults, nemesis: names } = plan(fields, { nemesis });
    expect(names).toEqual([name]);
    expect(new Set(faults.map(({ nodes }) => nodes?.join()))).toEqual(new Set([node]));
  });

  it.each([
    ['kill:leader:web-2', '"kill:leader" cannot target web-2'],
    ['kill:leader:n3', 'chooses its own nodes; leave out the node, or name its role (web)'],
    ['kill:web-3', 'a node or a role (db, web), got "web-3"'],
    ['partition:web-1/web', 'two different ones'],
    ['unreachable:n1', 'needs a role that clients talk to, such as unreachable:web'],
  ])('is rejected as %s', (nemesis, message) => {
    expect(() => plan(shop, { nemesis })).toThrow(message);
  });
});

describe('statement faults', () => {
  const web = { nodes: 2 };
  const planLocally = (roles: Fields['roles'], flags: RunFlags = {}): Plan =>
    createPlan(resolveParts('rw', createSystem(roles ? { roles } : {})), 'local', {
      ...defaultRunOptions,
      seed: 1,
      ...flags,
    } as typeof defaultRunOptions);
  const listResets = ({ nemesis }: Plan) =>
    nemesis.filter((name) => /^(reset|statement)/.test(name));

  it('replace the default resets of links to a database in the local world', () => {
    const expected = ['statement:reset:web', 'statement:fin:web'];
    expect(listResets(planLocally({ db: postgres(), web }))).toEqual(expected);
    expect(listResets(planLocally({ db: redis({ url: 'redis://a' }), web }))).toEqual(expected);
    expect(listResets(planLocally(shop.roles))).toEqual(['reset:web/db']);
    expect(listResets(plan({ roles: { db: postgres(), web } }))).toEqual(['reset:web/db']);
  });

  it('accept `close` for `fin`', () => {
    const planned = planLocally({ db: postgres(), web }, { nemesis: 'statement:close:web' });
    expect(planned.nemesis).toEqual(['statement:fin:web']);
  });

  it('are not part of `all`', () => {
    const { nemesis } = planLocally({ db: postgres(), web }, { nemesis: 'all' });
    expect(nemesis.join()).not.toMatch(/statement|duplicate/);
  });

  it.each([
    [{ db: postgres(), web }, 'statement:db', 'statement:CALLER/db disturbs the statements to it'],
    [undefined, 'statement', 'it has no role that calls a database or another role'],
  ])('need a caller, case %#', (roles, nemesis, message) => {
    expect(() => planLocally(roles, { nemesis })).toThrow(message);
  });
});

it.each<[Fields, readonly string[]]>([
  [{ nodes: 3 }, ['kill', 'pause']],
  [shop, ['kill', 'partition', 'pause', 'reset']],
])('a generator of IDs with %j is restarted too', (fields, kinds) => {
  const system = createSystem({ ...fields, client: http({ generate: 'POST /id -> id' }) });
  const options = { ...defaultRunOptions, seed: 1 };
  const { faults, fullRestart } = createPlan(resolveParts('unique-ids', system), 'docker', options);
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(kinds));
  expect(fullRestart).toBe(true);
});
