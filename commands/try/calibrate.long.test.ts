import { expect, it } from 'vitest';
import { reservePorts } from '../../worlds/local/ports.ts';
import { tryFile } from './testing/try-file.ts';

async function tryPrimary(environment = '') {
  await using block = await reservePorts(2);
  const [first, second] = block.ports;
  const start = `${environment}${process.execPath} server.mjs`;
  const fields = `commands: ['${start} ${first}', '${start} ${second} ${first}'],
    nodePorts: [${first}, ${second}],
    startIntervalMs: 500,
    client: tcp({
      read: 'GET {key}',
      write: 'SET {key} {value}',
    }),`;
  return { ...(await tryFile('primary.js', fields)), first };
}

it('proposes the lines with which it read and wrote, and leaves the project as it was', async () => {
  const { findings, files, first } = await tryPrimary();
  expect(findings.flatMap(({ edit }) => edit?.after.trim() ?? [])).toEqual([
    String.raw`write: { request: 'SET {key} {value}', ok: { status: 0, body: /^entry \d+$/ } },`,
    String.raw`read: { request: 'GET {key} -> /holds (\\d+)/', absent: { status: 0, body: /^\d+ is empty$/ } },`,
  ]);
  const others = findings.filter(
    ({ change, result }) => change === undefined && result !== 'skipped',
  );
  expect(others.filter(({ result }) => result !== 'good')).toEqual([]);
  expect(others.map(({ came }) => came)).toContain(`n2: responded "0 NOT_LEADER ${first}"`);
  expect(files).toEqual(['dtest.system.ts', 'server.mjs']);
});

it('does not call a response a refusal if it has the value, or the write took effect', async () => {
  const { findings } = await tryPrimary('FORWARD=1 ');
  const responses = findings.map(({ came }) => came).join('\n');
  expect(responses).not.toContain('refused');
  expect(findings.find(({ did }) => did.endsWith('read through n2'))?.next).toContain(
    'contains the value',
  );
  expect(responses).toContain('the write through n2 took effect');
});

it('proposes no condition for a response that also follows a dropped write', async () => {
  const { findings } = await tryPrimary('DROP=1 ');
  const last = findings.at(-1);
  expect([last?.did, last?.change]).toEqual(['write 7341', undefined]);
  expect(last?.next).toContain("others: { kind: 'quorum', nodes: ['n2'], clients: false }");
});

it('withdraws the lines with which a silent client succeeds when no node runs', async () => {
  await using block = await reservePorts(1);
  const client = `{ exec 3<>/dev/tcp/127.0.0.1/$1 && echo "$2" >&3 && read -r r <&3; } 2>/dev/null
    [[ $r == *holds* ]] && echo "$r"; exit 0`;
  const fields = `commands: ['${process.execPath} server.mjs ${block.ports.join()}'],
    nodePorts: [${block.ports.join()}],
    client: shell({
      read: 'bash client.sh {port} "GET {key}"',
      write: 'bash client.sh {port} "SET {key} {value}"',
    }),`;
  const { findings } = await tryFile('primary.js', fields, { 'client.sh': client });
  const wrong = findings.filter(({ result }) => result === 'wrong');
  expect(wrong.flatMap(({ change }) => change ?? [])).toEqual([
    { op: 'read', answer: String.raw`/holds (\d+)/` },
  ]);
  expect(wrong.filter(({ next }) => next?.includes('after all nodes were killed'))).toHaveLength(2);
});

it('proposes the ports that respond to the client, not lower ones that hang up', async () => {
  await using block = await reservePorts(5);
  const [gossip1, gossip2, first, second, unused] = block.ports.toSorted(
    (one, other) => one - other,
  );
  const node = `import { createServer } from 'node:net';
    await import('./server.mjs');
    createServer((socket) => socket.destroy()).listen(Number(process.env.GOSSIP), '127.0.0.1');`;
  const start = `${process.execPath} node.mjs`;
  const fields = `commands: ['GOSSIP=${gossip1} ${start} ${first}', 'DROP=1 GOSSIP=${gossip2} ${start} ${second} ${first}'],
    nodePorts: [${first}, ${unused}],
    startIntervalMs: 500,
    client: tcp({ read: 'GET {key}', write: 'SET {key} {value}' }),`;
  const { findings } = await tryFile('primary.js', fields, { 'node.mjs': node });
  expect(findings[0]?.change).toEqual({ field: 'nodePorts', value: `[${first}, ${second}]` });
});

it('proposes a longer start for a node that opens its port for clients long after another', async () => {
  await using block = await reservePorts(2);
  const [gossip, port] = block.ports;
  const node = `import { createServer } from 'node:net';
    createServer((socket) => socket.destroy()).listen(${gossip}, '127.0.0.1');
    setTimeout(() => import('./server.mjs'), 20_000);`;
  const fields = `commands: ['${process.execPath} node.mjs ${port}'],
    nodePorts: [${port}],
    client: tcp({ read: 'GET {key}', write: 'SET {key} {value}' }),`;
  const { findings } = await tryFile('primary.js', fields, { 'node.mjs': node });
  expect(findings[0]?.change).toEqual({ field: 'startTimeoutMs', value: '60_000' });
});
