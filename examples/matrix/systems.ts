// The system definition of each cell: the requests of an object, and the nodes of a shape.
import { type SystemDefinition, defineSystem, defineWorkload, http } from 'dtest';
import seats from '../models/seats.ts';
import { type Row, type Shape, defects } from './cells.ts';

type Request = `${'GET' | 'POST'} /${string}`;

interface Subject {
  /** A name from `service/objects.js`. */
  readonly object: string;
  readonly workloads?: SystemDefinition['workloads'];
  /** The body of each operation's request, or null for a `GET`. */
  readonly bodies: Readonly<Record<string, string | null>>;
}

const booking = defineWorkload({
  name: 'booking',
  operations: { book: null, cancel: ({ answers }) => answers.book ?? 1, left: null },
  reads: ['left'],
  model: seats,
});

const highScore = defineWorkload({
  name: 'high-score',
  operations: { submit: ({ fresh }) => fresh, read: null },
  reads: ['read'],
  checker: 'convergence',
});

const value = '{"value": {value}}';
const token = '{"token": {token}}';

const subjects: Readonly<Record<Row, Subject>> = {
  register: {
    object: 'register',
    bodies: { read: null, write: value, cas: '{"from": {from}, "to": {to}}' },
  },
  set: { object: 'set', bodies: { read: null, add: value } },
  counter: { object: 'counter', bodies: { read: null, increment: '{}' } },
  queue: { object: 'queue', bodies: { enqueue: value, dequeue: '{}' } },
  lock: {
    object: 'lock',
    bodies: { acquire: '{"leaseMs": {leaseMs}}', release: token, guardedWrite: token },
  },
  leader: { object: 'lease', bodies: {} },
  custom: {
    object: 'seats',
    workloads: [booking],
    bodies: { left: null, book: '{}', cancel: value },
  },
};

const readWrite: Subject = { object: 'register', bodies: { read: null, write: value } };

const subjectsByShape: Partial<Record<Shape, Partial<typeof subjects>>> = {
  // Peers cannot compare and set, nor book a seat only once.
  peers: {
    register: readWrite,
    custom: { object: 'score', workloads: [highScore], bodies: { read: null, submit: value } },
  },
};

const roles: SystemDefinition['roles'] = {
  db: {
    nodes: 1,
    clients: false,
    command: ({ host, port, dataDir }) =>
      `redis-server --bind ${host} --port ${port} --protected-mode no --dir ${dataDir} --appendonly yes --appendfsync no`,
  },
  web: { nodes: 2, kind: 'replicas', ready: 'GET /health' },
};

const topologies = {
  single: { store: 'disk', nodes: 1 },
  replicas: { store: 'database', roles },
  quorum: { store: 'quorum', nodes: 3 },
  standby: { store: 'shared-disk', roles: { pair: { nodes: 2, standby: true } } },
  peers: { store: 'peers', nodes: 3 },
  keyless: { store: 'disk', nodes: 1, hasKeys: false },
} as const;

function createClient({ bodies }: Subject, shape: Shape) {
  const key = shape === 'keyless' ? '' : '/{key}';
  const requests = Object.entries(bodies).map(([name, body]): [string, Request] => [
    name,
    body === null ? `GET /${name}${key} -> result` : `POST /${name}${key} ${body} -> result`,
  ]);
  return http(Object.fromEntries(requests), { fail: [503] });
}

/** Returns the system of a cell. Its service is correct unless the setting `defect` is changed. */
export function createSystem(row: Row, shape: Shape) {
  const subject = subjectsByShape[shape]?.[row] ?? subjects[row];
  const { store, ...topology } = topologies[shape];
  return defineSystem({
    name: `${row}-${shape}`,
    command: [process.execPath, 'service/server.js'],
    cwd: import.meta.dirname,
    ...topology,
    settings: { defect: ['none', ...Object.keys(defects)] },
    env: ({ id, index, host, port, dataDir, nodes, peers, settings }) => ({
      CONFIG: JSON.stringify({
        object: subject.object,
        store,
        defect: settings.defect,
        id,
        index,
        host,
        port,
        dataDir,
        sharedDir: nodes[0]?.dataDir,
        peers: peers.map(({ id, url }) => ({ id, url })),
        database: peers.find(({ role }) => role === 'db')?.address,
      }),
    }),
    ...(row === 'leader'
      ? { leader: 'GET /status -> leading, term' }
      : { client: createClient(subject, shape) }),
    checkerOptions: ({ workload }) =>
      shape === 'peers' && ['rw', 'set', 'counter'].includes(workload)
        ? { staleReads: 'allow' }
        : {},
    workloads: subject.workloads ?? [],
  });
}
