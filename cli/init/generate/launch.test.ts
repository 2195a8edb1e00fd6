import { describe, expect, it } from 'vitest';
import { parseCommand } from '../../../systems/custom/commands.ts';
import type { SystemDefinition } from '../../../systems/custom/definition.ts';
import { toStartingNode } from '../../../systems/custom/nodes.ts';
import type { NodeConfig } from '../../../core/system/system.ts';
import { nodeIds } from '../../../core/cluster/node-id.ts';
import { type InitProject, fence, initProject } from './testing/init-project.ts';

const programs = Object.fromEntries(
  ['a', 'a.js', 'a.py', 'shelf.js', 'shelf.py', 'shelf.jar'].map((name) => [name, '']),
);

/**
 * Evaluates a generated file and returns the command line of each node, followed by its files. Node 2 has the host h2, the
 * ports 21 and 22, and the directory /d2.
 */
async function listCommandLines({ text, load }: InitProject): Promise<readonly string[]> {
  await load();
  const source = text.replace(/^import.*/, '').replace('export default', 'return');
  const keep = (value: unknown): unknown => value;
  // oxlint-disable-next-line typescript/no-implied-eval
  const evaluate = new Function('defineSystem', 'http', source) as (
    ...imports: unknown[]
  ) => SystemDefinition;
  const {
    command = '',
    env = {},
    files = {},
    port = 0,
    nodes = 0,
    nodePorts,
  } = evaluate(keep, keep);
  const ids = nodeIds(nodePorts?.length ?? nodes);
  const names = typeof port === 'number' ? ['port'] : Object.keys(port);
  const getAddresses = (number: number): NodeConfig['listen'] =>
    Object.fromEntries(
      names.map((name, at) => [name, { host: `h${number}`, port: number * 10 + at + 1 }]),
    );
  const peers = Object.fromEntries(ids.map((id, at) => [id, getAddresses(at + 1)]));
  return ids.map((id, at) => {
    const config = {
      id,
      nodes: ids,
      host: `h${at + 1}`,
      listen: getAddresses(at + 1),
      peers,
      dataDir: `/d${at + 1}`,
      cluster: '',
      packageRoot: '',
      nodeBinary: '',
    };
    const node = toStartingNode(config, {});
    const variables = Object.entries(typeof env === 'function' ? env(node) : env).flatMap(
      ([name, value]) => (value === undefined ? [] : [`${name}=${value}`]),
    );
    return [
      ...variables,
      ...parseCommand(typeof command === 'function' ? command(node) : command),
      ...Object.values(typeof files === 'function' ? files(node) : files),
    ].join(' ');
  });
}

describe('dtest init generalizes start commands', () => {
  it.each([
    [
      'options with a list of the other nodes',
      [
        '$ python3 shelf.py --id a --port 7001 --peers localhost:7002,localhost:7003 --timeout 5000 &',
        '$ python3 shelf.py --id b --port 7002 --peers localhost:7001,localhost:7003 --timeout 5000 &',
        '$ python3 shelf.py --id c --port 7003 --peers localhost:7001,localhost:7002 --timeout 5000 &',
        '$ python3 client.py --port 7001 put a 1',
      ],
      'python3 shelf.py --id b --port 21 --peers h1:11,h3:31 --timeout 5000',
    ],
    [
      'variables with a list of all nodes and their names',
      [1, 2, 3].map(
        (n) =>
          `NAME=s${n} ADDR=:700${n} CLUSTER=s1=http://a:7001,s2=http://a:7002,s3=http://a:7003 \\\n DATA_DIR=d${n} node shelf.js > log${n} 2>&1`,
      ),
      'NAME=s2 ADDR=h2:21 CLUSTER=s1=http://h1:11,s2=http://h2:21,s3=http://h3:31 DATA_DIR=/d2 node shelf.js',
    ],
    [
      'two ports, and a first node that the others join',
      [
        'kv -id=0 -raft=:9000 -http=:8000 -bootstrap',
        'kv -id=1 -raft=:9001 -http=:8001 -join=:8000',
        'kv -id=2 -raft=:9002 -http=:8002 -join=:8000',
      ],
      'sh -c sleep 4; exec "$@" - kv -id=1 -raft=h2:22 -http=h2:21 -join=h1:11',
    ],
    [
      'a first node with default ports',
      [
        './a --id 1',
        './a --id 2 --raft-addr :7003 --http-addr :7004 --join :7002',
        './a --id 3 --raft-addr :7005 --http-addr :7006 --join :7002',
      ],
      'sh -c sleep 4; exec "$@" - ./a --id 2 --raft-addr h2:22 --http-addr h2:21 --join h1:11',
    ],
    [
      'positional ports',
      [
        'node shelf.js 7001 7002 7003',
        'node shelf.js 7002 7001 7003',
        'node shelf.js 7003 7001 7002',
      ],
      'node shelf.js 21 11 31',
    ],
    [
      'a repeated option, after an example of one node',
      [
        'java -jar shelf.jar --port 7001',
        'java -jar shelf.jar --port 7001 --peer x:7002 --peer x:7003',
        'java -jar shelf.jar --port 7002 --peer x:7001 --peer x:7003',
        'java -jar shelf.jar --port 7003 --peer x:7001 --peer x:7002',
      ],
      'java -jar shelf.jar --port 21 --peer h1:11 --peer h3:31',
    ],
    [
      'a JSON object of all nodes',
      [1, 2, 3].map(
        (n) =>
          `node a.js --id s${n} --port 700${n} --members '{"s1":"x:7001","s2":"x:7002","s3":"x:7003"}'`,
      ),
      'node a.js --id s2 --port 21 --members {"s1":"h1:11","s2":"h2:21","s3":"h3:31"}',
    ],
    [
      'placeholders for hosts, after a block with a program without peers',
      [
        'node web.js 8001',
        'node web.js 8002',
        'node web.js 8003',
        '```',
        '```sh',
        'node a.js 7001 <b>:7002 <c>:7003',
        'node a.js 7002 <a>:7001 <c>:7003',
        'node a.js 7003 <a>:7001 <b>:7002',
      ],
      'node a.js 21 h1:11 h3:31',
    ],
    [
      'commands after a prompt',
      [1, 2, 3].map((n) => `me@box:~/shelf$ python3 a.py -i ${n} -a x:70${n}0 -e x:7010`),
      'python3 a.py -i 2 -a h2:21 -e h1:11',
    ],
    [
      'variables, sums and a loop',
      [
        'ALL="x:7001,x:7002,x:7003" BIN=${SHELF:-./a}',
        'for i in $(seq 1 3); do',
        '  export NODE_ID=s$i',
        '  "$BIN" --port $((7000 + i)) --peers "$ALL" &',
        'done',
      ],
      'NODE_ID=s2 ./a --port 21 --peers h1:11,h2:21,h3:31',
    ],
    [
      'calls of a shell function',
      [
        'launch() {',
        '  local id=$1 port="$2"',
        '  ./a --id "$id" --port "$port" --join x:7001',
        '}',
        ...[1, 2, 3].map((n) => `launch s${n} 700${n}`),
      ],
      './a --id s2 --port 21 --join h1:11',
    ],
    [
      'a cluster with a repeated name',
      [
        './a -id s1 -addr x:7001',
        './a -id s2 -addr x:7002 -join x:7001',
        './a -id s2 -addr x:7003 -join x:7001',
      ],
      'sh -c sleep 4; exec "$@" - ./a -id s2 -addr h2:21 -join h1:11',
    ],
    [
      'all commands but the first',
      [
        'python3 -m shelf --id s2 --port 7002 --peers s1=x:7001,s3=x:7003',
        'python3 -m shelf --id s3 --port 7003 --peers s1=x:7001,s2=x:7002',
      ],
      'python3 -m shelf --id s2 --port 21 --peers s1=h1:11,s3=h3:31',
    ],
    [
      'a port that only the list states',
      [0, 1, 2].map((n) => `kv --node ${n} --http :800${n} --cluster "0,:9000;1,:9001;2,:9002"`),
      'kv --node 1 --http h2:21 --cluster 0,h1:12;1,h2:22;2,h3:32',
    ],
  ])('%s', async (_, lines, second) => {
    const result = await initProject({ 'README.md': fence(...lines), ...programs });
    const commands = await listCommandLines(result);
    expect([commands.length, commands[1]]).toEqual([3, second]);
    expect(result.guessed).toEqual([]);
    expect(result.open).toEqual([expect.stringContaining('how a value is read')]);
  });

  it('and marks what it concludes from a single command as guessed', async () => {
    const result = await initProject({
      'README.md': fence(
        'python3 check_test.py --port 7001',
        'python3 shelf.py --id a --port 7001 --peers x:7002,x:7003 --data-dir d',
      ),
      Dockerfile: 'FROM python\nCMD ["python3", "shelf.py"]',
    });
    expect((await listCommandLines(result))[0]).toBe(
      'python3 shelf.py --id n1 --port 11 --peers h2:21,h3:31 --data-dir /d1',
    );
    expect(result.guessed).toContain('--peers is the other nodes');
    expect(result.text).toContain("'--id', id, // Guessed from README.md:3");
  });

  it.each([
    [{ Procfile: 'release: migrate\nweb: shelf --bind 0.0.0.0:$PORT' }, 'shelf --bind 0.0.0.0:11'],
    [
      { 'package.json': '{"scripts": {"test": "node a.js", "start": "node shelf.js"}}' },
      'PORT=11 node shelf.js',
    ],
    [
      { Dockerfile: 'FROM a\nENV HTTP_PORT 7000\nENTRYPOINT ["shelf"]\nCMD ["serve"]' },
      'HTTP_PORT=11 shelf serve',
    ],
  ])('and says so if it finds only one node: %j', async (files, command) => {
    const result = await initProject(files);
    expect(await listCommandLines(result)).toEqual([command]);
    expect(result.open.join()).toContain('one node, which does not test replication');
    expect(result.text).toContain('nodes: 1, // Open:');
  });

  it('of the program to which the examples send requests', async () => {
    const blocks = [
      fence('node web.js 8001', 'node web.js 8002'),
      fence('node shelf.js 7001', 'node shelf.js 7002', 'curl x:7002/kv/a'),
    ];
    const result = await initProject({ 'README.md': blocks.join('\n') });
    expect(await listCommandLines(result)).toEqual(['node shelf.js 11', 'node shelf.js 21']);
  });

  it.each([
    ['the commands', [8001, 8003, 8005].map((port) => `node a.js ${port}`), '8001, 8003, 8005'],
    ['the examples', ['node a.js s1', 'node a.js s2', 'curl x:3001/health'], '3001, 3002'],
  ])('and keeps the ports of %s if nothing lists the peers', async (_, lines, ports) => {
    const { text, guessed } = await initProject({ 'README.md': fence(...lines) });
    expect(text).toContain(`nodePorts: [${ports}], // Guessed`);
    expect(guessed.join()).toContain('no setting lists the peers');
  });

  it('and a request that adds a node', async () => {
    const starts = [1, 2, 3].map((n) => `shelf --id s${n} --raft-port 900${n} --http-port 800${n}`);
    const result = await initProject({
      'README.md': fence(...starts, "curl 'x:8001/join?at=x:9002&id=s2'"),
    });
    expect(result.text).toContain(
      '`GET /join?at=${peer.internal.host}:${peer.internal.ports.raft}&id=s${peer.index + 1}`',
    );
    expect(await listCommandLines(result)).toHaveLength(3);
  });

  it('but never chooses a test, or a command that says nothing about a node', async () => {
    const { text, notes } = await initProject({
      'README.md': fence('python3 acceptance.py --port 7001', 'python3 plot.py'),
      'package.json': '{"scripts": {"start": "node smoke-test.js"}}',
    });
    expect(text).toContain('your-path/program');
    expect(notes).toEqual([
      'unused candidates for the start command: python3 plot.py (README.md:3)',
    ]);
  });
});

describe('dtest init follows `cd`', () => {
  const starts = [1, 2].map((n) => `python3 shelf.py --port 700${n}`);
  it.each([
    ['into the clone and on', fence('cd shelf-kv', 'cd server', ...starts), 'server'],
    [
      'on the line of the command',
      fence(...starts.map((each) => `cd server && ${each}`)),
      'server',
    ],
    ['in an earlier block', `${fence('cd shelf-kv/server')}\n${fence(...starts)}`, 'server'],
    ['past a directory without the program', fence('cd server', 'cd ../web', ...starts), 'server'],
    [
      'but not in a block about something else',
      `${fence('cd web')}\n${fence(...starts)}`,
      undefined,
    ],
    ['but not out of the project', fence('cd ..', 'cd /usr', ...starts), undefined],
  ])('%s', async (_, readme, directory) => {
    const { text } = await initProject({ 'README.md': readme, 'server/shelf.py': '', 'web/a': '' });
    expect(/cwd: '(.*)',/.exec(text)?.[1]).toBe(directory);
  });
});

describe('dtest init generates the configuration file', () => {
  const perNode = (format: (own: number, others: number[]) => string): Record<string, string> =>
    Object.fromEntries(
      [1, 2, 3].map((n) => [
        `s${n}.yaml`,
        format(
          n,
          [1, 2, 3].filter((each) => each !== n),
        ),
      ]),
    );
  it.each([
    [
      'of each node, with the other nodes in it',
      [1, 2, 3].map((n) => `shelf --config s${n}.yaml`),
      perNode(
        (n, others) =>
          `id: s${n} # \`\${a}\` :9001\nraft: :900${n}\nhttp_port: 800${n}\ntimeout: 5000\ndata_dir: /var/shelf\npeers:\n${others.map((each) => `  - s${each}:900${each}\n`).join('')}`,
      ),
      'shelf --config /d2/config.yaml id: s2 # `${a}` :9001\nraft: :22\nhttp_port: 21\ntimeout: 5000\ndata_dir: /d2/shelf\npeers:\n  - h1:12\n  - h3:32\n',
    ],
    [
      'of each node, if the files differ in structure',
      [1, 2, 3].map((n) => `./a s${n}.yaml`),
      perNode((n) => `port: 800${n}\n${n === 1 ? '' : 'join: http://localhost:8001\n'}`),
      './a /d2/config.yaml port: 21\njoin: http://localhost:11\n',
    ],
    [
      'that all nodes share',
      [1, 2, 3].map((n) => `./a all.json ${n}`),
      { 'all.json': JSON.stringify([1, 2, 3].map((id) => ({ id, port: 8000 + id }))) },
      './a /d2/all.json 2 [{"id":1,"port":11},{"id":2,"port":21},{"id":3,"port":31}]',
    ],
    [
      'that has quoted addresses',
      [1, 2, 3].map((n) => `./a --id=${n} --config=all.json`),
      { 'all.json': '{"nodes":["127.0.0.1:8001","127.0.0.1:8002",":8003"]}' },
      './a --id=2 --config=/d2/all.json {"nodes":["127.0.0.1:11","127.0.0.1:21",":31"]}',
    ],
    [
      'that lists the ports of the commands',
      [1, 2, 3].map((n) => `shelf --port 800${n} --members all.txt`),
      { 'all.txt': 'localhost 8001\nlocalhost 8002\nlocalhost 8003' },
      'shelf --port 21 --members /d2/all.txt localhost 11\nlocalhost 21\nlocalhost 31',
    ],
  ])('%s', async (_, lines, files, second) => {
    const result = await initProject({ 'README.md': fence(...lines), a: '', ...files });
    const commands = await listCommandLines(result);
    expect([commands.length, commands[1]]).toEqual([3, second]);
    expect(result.open).toEqual([expect.stringContaining('how a value is read')]);
  });

  it('and lists an address that belongs to no node as open', async () => {
    const files = perNode((n) => `port: 800${n}\nmetrics: localhost:9100\n`);
    const starts = [1, 2, 3].map((n) => `shelf -c s${n}.yaml`);
    const { open } = await initProject({ 'README.md': fence(...starts), ...files });
    expect(open).toContainEqual(expect.stringContaining('localhost:9100 in `files` is fixed'));
  });
});

it('asks for what no file states', async () => {
  const answers = [
    'shelf --port 7001 --peers :7002',
    'shelf --port 7002 --peers :7001',
    '',
    'curl -d 5 x:7001/kv/a',
    'curl x:7001/kv/a',
  ];
  const result = await initProject({}, { ask: () => Promise.resolve(answers.shift() ?? '') });
  expect(await listCommandLines(result)).toEqual([
    'shelf --port 11 --peers h2:21',
    'shelf --port 21 --peers h1:11',
  ]);
  expect(result.text).toContain("write: 'POST /kv/{key} {value}', // From your answer.");
  expect(result.open).toEqual([]);
});
