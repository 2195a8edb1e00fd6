import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findSystem } from '../../../plan/registry/find-system.ts';
import { configureNodes } from '../../../worlds/simulator/linux/layout.ts';
import { fence, initProject } from './testing/init-project.ts';

const curl = (port: number): string[] => [
  `curl -d 5 localhost:${port}/kv/a`,
  `curl localhost:${port}/kv/a`,
];

/** Returns the fields between `name` and `client`, on one line and without comments. */
function getLaunch(text: string): string {
  const lines = text.slice(text.indexOf('name:'), text.indexOf('  client:')).split('\n').slice(1);
  return lines.map((line) => line.replace(/ \/\/ .*/, '').trim()).join('');
}

describe('dtest init keeps the command of each node', () => {
  it.each([
    [
      'with variables, and without jobs and redirections',
      ['A=$HOME kv node_1 7001 > a.log 2>&1 & A=$HOME kv node_2 7002 &'],
      7002,
      "commands: ['A=$HOME kv node_1 7001','A=$HOME kv node_2 7002',],nodePorts: [7001, 7002],",
    ],
    [
      'with its data in the data directory',
      ['kv -id a -p 7001 -dir a ~/.kv1', 'kv -id b -p 7002 \\\n  -dir b ~/.kv2'],
      7001,
      "commands: ['kv -id a -p 7001 -dir {dataDir} {dataDir}/.kv1','kv -id b -p 7002 -dir {dataDir} {dataDir}/.kv2',],nodePorts: [7001, 7002],",
    ],
    [
      'with a data directory also for a node that would use the default',
      ['kv -p 7001 a', 'WAL_DIR=/tmp/w2 kv -p 7002 --data-dir /tmp/kv2 b'],
      7001,
      "commands: ['WAL_DIR={dataDir} kv --data-dir {dataDir} -p 7001 a','WAL_DIR={dataDir} kv -p 7002 --data-dir {dataDir} b',],nodePorts: [7001, 7002],",
    ],
    [
      'in order, if the first has no flags',
      ['kv', 'kv -addr :7002 -join :7001'],
      7001,
      "commands: ['kv','kv -addr :7002 -join :7001',],nodePorts: [7001, 7002],startIntervalMs: 3000,",
    ],
    [
      'if it computes its port',
      ['rm -rf old; for i in 0 1; do kv $i & done'],
      9000,
      "commands: ['kv 0','kv 1',],nodePorts: [9000, 9001],",
    ],
    [
      'as it is, if it has several commands',
      ['export A=1', '[ -d a ] || mk a; kv -dir a -p 7001 &', 'mk b && kv -dir b -p 7002 2>&1'],
      7001,
      "commands: ['export A=1 && [ -d a ] || mk a; kv -dir a -p 7001','export A=1 && mk b && kv -dir b -p 7002 2>&1',],nodePorts: [7001, 7002],",
    ],
    [
      'with its input',
      ['echo start | kv 7001 | tee log', '(cd . && kv 7002 < in.txt) &'],
      7001,
      "commands: ['echo start | kv 7001','cd . && kv 7002 < in.txt',],nodePorts: [7001, 7002],",
    ],
    [
      'if one command starts everything',
      ['launch --port 9000', 'curl localhost:9000/start'],
      8080,
      "commands: ['launch --port 9000',],nodePorts: [8080],setup: ['curl -sS --fail-with-body localhost:9000/start',],",
    ],
    [
      'if the last has its port built in',
      ['kv 1 8001', 'kv 2 8002', 'gateway'],
      8000,
      "commands: ['kv 1 8001','kv 2 8002','gateway',],nodePorts: [8001, 8002, 8000],startIntervalMs: 3000,roles: { front: { nodes: ['n3'] }, back: { nodes: ['n1', 'n2'], clients: false } },",
    ],
    [
      'and the requests that join them',
      ['kv --port 7001', 'kv --port 7002', 'curl localhost:7001/join?at=7002'],
      7001,
      "commands: ['kv --port 7001','kv --port 7002',],nodePorts: [7001, 7002],setup: ['curl -sS --fail-with-body localhost:7001/join?at=7002',],",
    ],
    [
      'if they run different programs',
      ['front --port 7001', 'back --port 7002'],
      7001,
      "commands: ['front --port 7001','back --port 7002',],nodePorts: [7001, 7002],startIntervalMs: 3000,roles: { front: { nodes: ['n1'] }, back: { nodes: ['n2'], clients: false } },",
    ],
  ])('%s', async (_, start, port, expected) => {
    const { text } = await initProject({}, { start, curl: curl(port), template: false });
    expect(getLaunch(text)).toBe(expected);
  });

  it('of a README, whose first node has no flags', async () => {
    const readme = fence('cd server', './kv', './kv -addr :7002', '    -join :7001', ...curl(7001));
    const { text } = await initProject(
      { 'README.md': readme, 'server/kv': '' },
      { template: false },
    );
    expect(getLaunch(text)).toContain(
      "['cd server && ./kv','cd server && ./kv -addr :7002 -join :7001',]",
    );
  });

  it('of a README, whose nodes have roles', async () => {
    const readme = fence('./kv primary 7001', './kv replica 7002', ...curl(7001));
    const { text } = await initProject({ 'README.md': readme }, { template: false });
    expect(getLaunch(text)).toContain("['./kv primary 7001','./kv replica 7002',]");
  });

  it.each([
    ['are on other hosts', ['kv --addr a.example:7001', 'kv --addr b.example:7001']],
    ['name more nodes', [1, 2].map((n) => `kv --port 700${n} --cluster :7001,:7002,:7003`)],
  ])('unless the commands %s', async (_, start) => {
    const { text } = await initProject({}, { start, template: false });
    expect(text).toContain('command: (');
  });
});

it('shows what it found on a terminal, and takes corrections', async () => {
  const answers = [
    'kv a',
    'kv b',
    '',
    'kv status',
    'kv status',
    'SET a 1',
    'GET a',
    '7001',
    '7001 7005',
  ];
  const questions: string[] = [];
  const ask = (question: string): Promise<string> => {
    questions.push(question);
    return Promise.resolve(answers.shift() ?? '');
  };
  const readme = fence('./web --port 8001', './web --port 8002', ...curl(8001));
  const { text } = await initProject({ 'README.md': readme }, { ask, template: false });
  expect(questions.join()).toMatch(
    /web --port 8002 +# README.md:3.*GET \/kv.*try again.*try again/s,
  );
  expect(getLaunch(text)).toBe("commands: ['kv a','kv b',],nodePorts: [7001, 7005],");
  expect(text).toContain("read: 'GET {key}', // From your answer.");
});

it.each([true, false])(
  'gives the nodes of a Procfile its .env (template: %s)',
  async (template) => {
    const Procfile = 'a: $KV --port 7001\nb: $KV --port 7002';
    const files = { Procfile, '.env': 'KV=./kv\nSYNC="on commit"' };
    const { text, directory } = await initProject(files, { template, curl: curl(7001) });
    expect(text).toContain('./kv');
    expect(text).not.toContain('on commit');
    const { launch } = await findSystem(join(directory, 'dtest.system.ts'));
    const [place] = configureNodes(launch, ['n1', 'n2'], {});
    expect(launch.environment?.(place!, {})).toMatchObject({ SYNC: 'on commit' });
  },
);
