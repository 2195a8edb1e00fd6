import { copyFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { reservePorts } from '../../worlds/local/ports.ts';

/** Loaded by Node.js itself, which resolves the package by its name. */
const require = createRequire(import.meta.url);
const { trySystem } = require('./try-system.ts') as typeof import('./try-system.ts');

async function tryPrimary(environment = '') {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-calibrate-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await using block = await reservePorts(2);
  const [first, second] = block.ports;
  copyFileSync(join(import.meta.dirname, 'testing/primary.js'), join(directory, 'primary.mjs'));
  const start = `${environment}${process.execPath} primary.mjs`;
  const system = join(directory, 'dtest.system.ts');
  writeFileSync(
    system,
    `import { defineSystem, tcp } from 'dtest';
export default defineSystem({
  name: 'primary',
  commands: ['${start} ${first}', '${start} ${second} ${first}'],
  nodePorts: [${first}, ${second}],
  startIntervalMs: 500,
  fullRestart: false,
  client: tcp({
    read: 'GET {key}',
    write: 'SET {key} {value}',
  }),
});`,
  );
  const { findings } = await trySystem({ system, world: 'local', timeout: '10s' });
  return { findings, directory, first };
}

it('proposes the lines with which it read and wrote, and leaves the project as it was', async () => {
  const { findings, directory, first } = await tryPrimary();
  expect(findings.flatMap(({ edit }) => edit?.after.trim() ?? [])).toEqual([
    String.raw`write: { request: 'SET {key} {value}', ok: { status: 0, body: /^entry \d+$/ } },`,
    String.raw`read: { request: 'GET {key} -> /holds (\\d+)/', absent: { status: 0, body: /^\d+ is empty$/ } },`,
  ]);
  const others = findings.filter(
    ({ change, result }) => change === undefined && result !== 'skipped',
  );
  expect(others.filter(({ result }) => result !== 'good')).toEqual([]);
  expect(others.map(({ came }) => came)).toContain(`n2: responded "0 NOT_LEADER ${first}"`);
  expect(readdirSync(directory)).toEqual(['dtest.system.ts', 'primary.mjs']);
});

it('does not call a response a refusal if it has the value, or the write took effect', async () => {
  const { findings } = await tryPrimary('FORWARD=1 ');
  const responses = findings.map(({ came }) => came).join('\n');
  expect(responses).not.toContain('refused');
  expect(findings.find(({ did }) => did === 'read through n2')?.next).toContain(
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

/** Tries one node through a Bash client. `report` prints its result, given the response in `$r`. */
async function tryOwnClient(report: string) {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-calibrate-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await using block = await reservePorts(1);
  copyFileSync(join(import.meta.dirname, 'testing/primary.js'), join(directory, 'primary.mjs'));
  const exchange =
    '{ exec 3<>/dev/tcp/127.0.0.1/$1 && echo "$2" >&3 && read -r r <&3; } 2>/dev/null';
  writeFileSync(join(directory, 'client.sh'), `${exchange}\n${report}\n`);
  const system = join(directory, 'dtest.system.ts');
  writeFileSync(
    system,
    `import { defineSystem, shell } from 'dtest';
export default defineSystem({
  name: 'primary',
  commands: ['${process.execPath} primary.mjs ${block.ports.join()}'],
  nodePorts: [${block.ports.join()}],
  fullRestart: false,
  client: shell({
    read: 'bash client.sh {port} "GET {key}"',
    write: 'bash client.sh {port} "SET {key} {value}"',
  }),
});`,
  );
  const { findings } = await trySystem({ system, world: 'local', timeout: '10s' });
  return findings.filter(({ result }) => result === 'wrong');
}

it('proposes lines for a client that prints its result and then exits with 1', async () => {
  const wrong = await tryOwnClient(
    'r=${r/entry/SUCCESS}; echo "${r/is empty/not found}"; echo "error: end of input"; exit 1',
  );
  expect(wrong.map(({ change }) => change)).toEqual([
    {
      op: 'read',
      answer: String.raw`/holds (\d+)/`,
      condition: String.raw`ok: { body: /holds (\d+)/m }`,
    },
    { op: 'write', condition: String.raw`ok: { status: 1, body: /^\s*SUCCESS \d+\s*$/m }` },
    { op: 'read', condition: String.raw`absent: { status: 1, body: /^\s*\d+ not found\s*$/m }` },
  ]);
});

it('withdraws the lines with which a silent client succeeds when no node runs', async () => {
  const wrong = await tryOwnClient('[[ $r == *holds* ]] && echo "$r"; exit 0');
  expect(wrong.flatMap(({ change }) => change ?? [])).toEqual([
    { op: 'read', answer: String.raw`/holds (\d+)/` },
  ]);
  expect(wrong.filter(({ next }) => next?.includes('after all nodes were killed'))).toHaveLength(2);
});
